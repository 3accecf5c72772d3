#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <vector>

#include "actors/core/model/domain_list.hpp"
#include "muster/quota.pb.h"

/// Quotas on the number of configs, which are spread over partitions.
///
/// A writer reserves a slot in its config's partition, then reads the usage and
/// the reservations of all partitions, and then writes with its ticket. `apply`
/// creates the config only while that reservation stands. Of any two writers,
/// the one that reads last therefore counts the other, either as a reservation
/// or as a config. Anyone can release any reservation, so a writer that crashes
/// leaks nothing. Clocks decide only who gets the last slots.
///
/// All functions are pure and run on any thread.
namespace muster::model {

namespace quota {

/// After this time, a reservation gives way to any other writer.
inline constexpr std::uint64_t reservation_lifetime_ms = 10'000;
inline constexpr int reservations_max = 4'096; ///< per partition

/// Widest first. Only groups of the public namespace have a quota.
enum class scope : std::uint8_t { cluster, space, group };
/// The quota of each scope that applies to a config, in the order of `scope`.
using limits = std::vector<std::uint64_t>;

/// The config can be created if neither member is set.
struct decision {
  /// The widest scope that has no free slot.
  std::optional<scope> full;
  /// Release these first, and then decide again on a new reading.
  std::vector<pb::QuotaReservation> to_release;
};

/// Decides whether a new config fits. `usage` is the sum over all partitions.
/// Older reservations get the free slots first.
decision decide(const limits& quotas, const pb::QuotaUsage& usage,
                const pb::ConfigKey& key, std::uint64_t now_ms);

/// Adds one partition's usage to `sum`.
void add_usage(pb::QuotaUsage& sum, const pb::QuotaUsage& part);

} // namespace quota

/// Reservations, and the writes that need one to create a config. Such a write
/// fails with `not_found` if the config is new and the ticket is not valid.
struct quota_domain {
  static constexpr std::uint32_t number = 15;
  static constexpr std::uint32_t command_set = 7;
  static constexpr std::array<table_id, 0> watched_tables{};
  using commands = packed_command<number, pb::QuotaChange>;
  using queries = packed_query<number, pb::QuotaQuery, pb::QuotaUsage>;

  static result<void> check(const pb::QuotaChange& command);
  static applied apply(const apply_step& step, const pb::QuotaChange& command);
  /// `config::finder` adds `in_cluster` and `in_group` from its indexes.
  static void query(const state_reader& state, const pb::QuotaQuery& request,
                    pb::QuotaUsage& output);
};

} // namespace muster::model
