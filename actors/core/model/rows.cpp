#include "actors/core/model/rows.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

namespace muster::model {

namespace {

/// A page is never empty, so paging always terminates.
constexpr std::size_t rows_max = 1'000;
constexpr std::size_t page_bytes_max = 4U << 20U;

void add_row(pb::Rows& answer, std::uint32_t table, std::string_view key,
             std::optional<std::string> record) {
  auto& row = *answer.add_rows();
  row.mutable_key()->set_table(table);
  row.mutable_key()->set_key(std::string(key));
  if (record)
    row.set_record(std::move(*record));
}

} // namespace

bool has_rows(const state_reader& state, table_id table,
              std::string_view prefix) {
  bool found = false;
  scan_prefix(state, table, prefix, [&](std::string_view, std::string_view) {
    found = true;
    return false;
  });
  return found;
}

std::vector<std::string> keys_below(const state_reader& state, table_id table,
                                    std::string_view prefix) {
  std::vector<std::string> out;
  scan_prefix(state, table, prefix,
              [&](std::string_view key, std::string_view) {
                out.emplace_back(key);
                return true;
              });
  return out;
}

std::vector<std::string> values_below(const state_reader& state, table_id table,
                                      std::string_view prefix) {
  std::vector<std::string> out;
  scan_prefix(state, table, prefix,
              [&](std::string_view, std::string_view value) {
                out.emplace_back(value);
                return true;
              });
  return out;
}

void read_rows(const state_reader& state, std::span<const table_id> tables,
               const pb::RowsRead& query, pb::Rows& output) {
  for (const auto& key : query.keys())
    for (const auto table : tables)
      if (static_cast<std::uint32_t>(table) == key.table())
        add_row(output, key.table(), key.key(), state.get(table, key.key()));
  if (!query.keys().empty())
    return;
  auto rows_left = std::clamp<std::size_t>(query.limit(), 1, rows_max);
  std::size_t bytes = 0;
  for (const auto table : tables) {
    const auto number = static_cast<std::uint32_t>(table);
    if (number < query.from().table())
      continue;
    const auto from =
        number == query.from().table() ? query.from().key() : std::string{};
    state.scan(table, from, [&](std::string_view key, std::string_view value) {
      if (rows_left == 0 || bytes > page_bytes_max) {
        output.mutable_next()->set_table(number);
        output.mutable_next()->set_key(std::string(key));
        return false;
      }
      add_row(output, number, key, std::string(value));
      --rows_left;
      bytes += key.size() + value.size();
      return true;
    });
    if (output.has_next())
      return;
  }
}

} // namespace muster::model
