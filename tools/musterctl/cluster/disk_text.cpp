#include "tools/musterctl/cluster/disk_text.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/base/fields/lenient_fields.hpp"
#include "tools/musterctl/io/shown_text.hpp"

namespace muster::ctl {

namespace {
namespace disk_parts {

constexpr std::pair<std::string_view, std::string_view> folder_contents[] = {
    {"db", "the Raft log"},
    {"tables", "the tables below"},
    {"audit", "the audit log"},
    {"ephemeral", "the journal of ephemeral instances"}};

std::string mebibytes(std::int64_t bytes) {
  constexpr std::int64_t mebibyte = 1'048'576;
  const auto tenths = ((bytes * 10) + (mebibyte / 2)) / mebibyte;
  return std::to_string(tenths / 10) + '.' + std::to_string(tenths % 10)
         + " MiB";
}

std::string contents_of(std::string_view folder) {
  for (const auto& [name, contents] : folder_contents)
    if (name == folder)
      return std::string(contents);
  return "-";
}

} // namespace disk_parts
} // namespace

std::string disk_text(const boost::json::value& report) {
  using disk_parts::mebibytes;
  text_table folders{.names = {"folder", "size", "contents"}, .rows = {}};
  for (const auto& folder : items_at(report, "folders"))
    folders.rows.push_back({string_at(folder, "name"),
                            mebibytes(number_at(folder, "bytes")),
                            disk_parts::contents_of(text_at(folder, "name"))});
  text_table tables{.names = {"table", "size", "removed by"}, .rows = {}};
  for (const auto& table : items_at(report, "tables"))
    tables.rows.push_back({string_at(table, "name"),
                           mebibytes(number_at(table, "bytes")),
                           string_at(table, "ends")});
  return "Free disk:      " + mebibytes(number_at(report, "freeBytes")) + "\n\n"
         + as_table(folders) + '\n'
         + (tables.rows.empty() ? "No table has 64 KiB in files yet.\n"
                                : as_table(tables)
                                      + "\nDeleted rows count until later "
                                        "writes have caused a compaction.\n");
}

} // namespace muster::ctl
