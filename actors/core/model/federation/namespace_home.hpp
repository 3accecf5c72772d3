#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/federation/tables.hpp"

/// Finds a namespace's home, the datacenter where its configs are written, for
/// the features that publish configs in the background. Read from partition 0;
/// `home_table_id` changes with it.
namespace muster::model::federated {

struct namespace_home {
  std::string space;
  /// The home, or the datacenter that it moves to. Empty if that is this one.
  std::string other_datacenter;
  /// Rises with each change of the home.
  std::uint64_t revision = 0;
  /// All config partitions accept writes.
  bool takes_writes = false;
};

/// Returns nullopt if the namespace is neither exported nor followed.
std::optional<namespace_home> home_of(const state_reader& state,
                                      std::string_view space);
std::vector<namespace_home> all_homes(const state_reader& state);

} // namespace muster::model::federated
