#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

#include "actors/core/model/domain_list.hpp"
#include "actors/core/model/memory/rules.hpp"
#include "muster/memory.pb.h"

namespace muster::model {

/// One shard: its users' values, how far Kafka was read into them, and, apart
/// from the values, a stream of entries for each topic.
struct memory_domain {
  static constexpr std::uint32_t number = memory::domain_number;
  static constexpr std::uint32_t command_set = 6;

  /// Beyond one of these a stream drops its oldest entries.
  static constexpr std::uint64_t stream_entries_max = 100'000;
  static constexpr std::uint64_t stream_bytes_max = std::uint64_t{64} << 20;
  /// Of one shard, and of one stream.
  static constexpr std::uint64_t streams_max = 1'000;
  static constexpr std::uint64_t groups_max = 1'000;
  /// A member that is silent for so long loses its turn.
  static constexpr std::uint64_t turn_ms = 10'000;
  /// A group that had no member for so long may have to make room.
  static constexpr std::uint64_t group_kept_ms = 7ULL * 24 * 3'600 * 1'000;
  /// Of one answer; it has one entry at least.
  static constexpr std::uint32_t page_entries_max = 1'000;
  static constexpr std::size_t page_bytes_max = std::size_t{1} << 20;

  /// Keyed by the encoded topic; a row changes with each entry.
  static constexpr table_id streams{132};
  static constexpr std::array told_tables{streams};
  using commands = packed_command<number, pb::memory::Change>;
  using queries = packed_query<number, pb::memory::Read, pb::memory::Found>;

  static result<void> check(const pb::memory::Change& change);
  static applied apply(const apply_step& step,
                       const pb::memory::Change& change);
  static void query(const state_reader& state, const pb::memory::Read& what,
                    pb::memory::Found& answer);

  static bool is_turn_free(const pb::memory::Group& group,
                           std::uint64_t now_ms) {
    return group.member() == 0 || now_ms >= group.seen_ms() + turn_ms;
  }
};

} // namespace muster::model
