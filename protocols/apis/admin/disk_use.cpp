#include "protocols/apis/admin/disk_use.hpp"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>
#include <vector>

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/stored_kinds.hpp"
#include "protocols/apis/admin/routes.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/routing/json_handler.hpp"

namespace muster::admin {

namespace {
namespace disk_use {

namespace fs = std::filesystem;

/// Sizes are known to a block of a file, so smaller ones mean nothing.
constexpr std::uint64_t shown_bytes_min = std::uint64_t{64} << 10U;

struct dependencies final : common::product_dependencies {
  disk_source source;
};

/// A file that a compaction deletes meanwhile counts as empty.
std::uint64_t bytes_below(const fs::path& folder) {
  std::uint64_t total = 0;
  std::error_code failure;
  for (fs::recursive_directory_iterator entry(folder, failure);
       !failure && entry != fs::recursive_directory_iterator();
       entry.increment(failure)) {
    std::error_code is_no_file;
    if (const auto bytes = entry->file_size(is_no_file); !is_no_file)
      total += bytes;
  }
  return total;
}

void write_folders(common::json_out& out, const fs::path& directory) {
  std::vector<std::pair<std::uint64_t, std::string>> folders;
  std::error_code failure;
  for (fs::directory_iterator entry(directory, failure);
       !failure && entry != fs::directory_iterator(); entry.increment(failure))
    if (std::error_code ignored; entry->is_directory(ignored))
      folders.emplace_back(bytes_below(entry->path()),
                           to_utf8(entry->path().filename().string()));
  std::ranges::sort(folders, std::ranges::greater());
  out.key("folders").array();
  for (const auto& [bytes, name] : folders)
    out.object().member("name", name).member("bytes", bytes).end();
  out.end();
}

std::string end_of(const model::stored_kind& kind) {
  switch (kind.ends) {
  case model::ending::with_owner:
    return "with the " + std::string(kind.how);
  case model::ending::retention:
    return "retention: " + std::string(kind.how);
  case model::ending::command:
    return std::string(kind.how);
  case model::ending::bounded:
    break;
  }
  return "limited in size";
}

void write_tables(common::json_out& out,
                  const std::map<table_id, std::uint64_t>& sizes) {
  std::vector<std::pair<std::uint64_t, const model::stored_kind*>> kinds;
  for (const auto& kind : model::stored_kinds()) {
    std::uint64_t bytes = 0;
    for (const auto number : kind.tables)
      if (const auto found = sizes.find(table_id{number}); found != sizes.end())
        bytes += found->second;
    if (bytes >= shown_bytes_min)
      kinds.emplace_back(bytes, &kind);
  }
  std::ranges::sort(kinds, std::ranges::greater());
  out.key("tables").array();
  for (const auto& [bytes, kind] : kinds)
    out.object()
        .member("name", kind->name)
        .member("bytes", bytes)
        .member("ends", end_of(*kind))
        .end();
  out.end();
}

result<std::string> report(const disk_source& source) {
  std::error_code failure;
  const auto space = fs::space(source.data_directory, failure);
  if (failure)
    return fail(errc::internal,
                "cannot read the data directory: " + failure.message());
  std::string body;
  common::json_out out(body);
  out.object().member("freeBytes", std::uint64_t{space.available});
  write_folders(out, source.data_directory);
  write_tables(out, source.table_sizes());
  out.end();
  return body;
}

boost::asio::awaitable<result<std::string>> show(common::context& call) {
  return common::run_on_worker<std::string>(
      [&source = call.dependencies<dependencies>().source] {
        return report(source);
      });
}

/// Like the status, it needs the permission to read metrics.
constexpr common::route rows[] = {
    {.verb = http::method::get,
     .pattern = "/v1/cluster/disk",
     .needs = {.where = common::scope::admin,
               .what = common::action::read,
               .of = common::resource::fixed,
               .fixed_name = "nacos/metrics",
               .served = common::availability::while_lagging},
     .call = &frontend::json_handler<show>}};

} // namespace disk_use
} // namespace

common::product disk_use_product(disk_source source) {
  auto shared = std::make_shared<disk_use::dependencies>();
  shared->source = std::move(source);
  auto product = http_product();
  product.routes = disk_use::rows;
  product.parts = std::move(shared);
  return product;
}

} // namespace muster::admin
