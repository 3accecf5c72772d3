#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "actors/core/model/memquorum/rules.hpp"
#include "muster/memory.pb.h"

namespace muster::model {

/// One shard of MemQuorum, the key-value and stream API: its users' values, the
/// Kafka offsets consumed into them and, separately, one stream of entries per
/// topic.
struct memory_domain {
  static constexpr std::uint32_t number = memory::domain_number;
  static constexpr std::uint32_t command_set = 6;
  static constexpr std::uint32_t drop_command_set = 10;

  /// A stream drops its oldest entries when it exceeds either limit.
  static constexpr std::uint64_t stream_entries_max = 100'000;
  static constexpr std::uint64_t stream_bytes_max = std::uint64_t{64} << 20;
  /// The most streams per shard, and the most groups per stream.
  static constexpr std::uint64_t streams_max = 1'000;
  static constexpr std::uint64_t groups_max = 1'000;
  /// A group member that is inactive for this long loses its lease.
  static constexpr std::uint64_t group_lease_ms = 10'000;
  /// A group without a member for this long may be evicted.
  static constexpr std::uint64_t group_kept_ms = 7ULL * 24 * 3'600 * 1'000;
  /// The most entries that one command deletes.
  static constexpr std::uint64_t dropped_at_once_max = 5'000;
  /// Limits per response. One entry is always allowed, whatever its size.
  static constexpr std::uint32_t page_entries_max = 1'000;
  static constexpr std::size_t page_bytes_max = std::size_t{1} << 20;

  /// Keyed by the encoded topic; a row changes with each entry.
  static constexpr table_id streams{132};
  static constexpr std::array watched_tables{streams};
  using commands = packed_command<number, pb::memory::Change>;
  using queries = packed_query<number, pb::memory::Read, pb::memory::Found>;

  static std::uint32_t command_set_of(const pb::memory::Change& change) {
    return change.has_drop() || change.has_drop_positions() ? drop_command_set
                                                            : command_set;
  }
  static result<void> check(const pb::memory::Change& change);
  static applied apply(const apply_step& step,
                       const pb::memory::Change& change);
  static void query(const state_reader& state, const pb::memory::Read& request,
                    pb::memory::Found& output);

  static bool is_lease_free(const pb::memory::Group& group,
                            std::uint64_t now_ms) {
    return group.member() == 0 || now_ms >= group.seen_ms() + group_lease_ms;
  }
};

} // namespace muster::model
