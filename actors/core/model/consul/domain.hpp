#pragma once

#include <array>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "muster/consul.pb.h"

namespace muster::model {

/// Enforces the rules of Consul's records (rules.hpp) on the catalog's tables.
///
/// A write fails with `aborted` if it violates a rule. The proposer's snapshot
/// then shows why. It also fails that way until the indexes are complete
/// (catalog/lookups.hpp), but each attempt advances their build.
struct consul_domain {
  static constexpr std::uint32_t number = 16;
  static constexpr std::uint32_t command_set = 7;
  /// `apply` reports the catalog's rows itself. Listing their tables here would
  /// compare them a second time after each snapshot.
  static constexpr std::array<table_id, 0> watched_tables{};
  using commands = packed_command<number, pb::ConsulWrite>;
  using queries = kinds<>;

  static result<void> check(const pb::ConsulWrite& write);
  static applied apply(const apply_step& step, const pb::ConsulWrite& write);
};

} // namespace muster::model
