#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>

#include "actors/core/model/state_view.hpp"
#include "protocols/frontend/routing/route.hpp"

/// The route that shows what uses this node's disk.
namespace muster::admin {

struct disk_source {
  std::filesystem::path data_directory = {};
  /// Returns the bytes that each table has in files. It may block.
  std::function<std::map<table_id, std::uint64_t>()> table_sizes = {};
};

/// `source` is empty if the route is only listed.
common::product disk_use_product(disk_source source);

} // namespace muster::admin
