#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/kafka/record.hpp"
#include "muster/memory.pb.h"

namespace muster::kafka {

struct shard_change {
  std::uint32_t shard = 0;
  pb::memory::Change what;
};

/// Tracks how far one Kafka topic partition has been applied to the shards of
/// the replicated key-value store. No I/O; the Kafka thread owns and uses it.
///
/// Reading starts after the offset that all shards have, and no batch is
/// proposed before the previous one is applied. A batch therefore never leaves
/// a gap, however late it arrives and from whichever node, and a shard only has
/// to skip the records that it already has.
class progress {
public:
  using position = pb::memory::Position;

  /// After this long without a record, the topic may have been recreated. A
  /// failed fetch is not retried sooner.
  static constexpr milliseconds silence{500};
  /// Checks are periodic, as a recreated topic's records may all look old.
  static constexpr milliseconds check_every{15'000};

  struct plan {
    std::vector<shard_change> changes;
    std::vector<std::string> refusals; ///< one message per skipped record
    position through;
  };

  /// `stored` has each shard's response to `positions_of`.
  progress(const std::string& topic, std::int32_t partition,
           std::span<const pb::memory::Found> stored);

  /// All shards have every record before this offset.
  std::int64_t next() const { return done_.offset() + 1; }
  /// The highest position that any shard has.
  const position& newest() const { return newest_; }

  /// Whether `newest` must be verified with the broker before a batch that
  /// starts at this offset is applied.
  bool needs_verification(std::int64_t offset, steady_time now) const;
  bool is_check_due(steady_time now) const;
  void checked(steady_time now, bool has_response);
  /// Starts over because the topic was recreated, so all its records are new.
  void start_over();

  /// `records` must be in order and not empty.
  plan plan_for(std::span<const record> records) const;
  /// Advances the shards that had no recent records, so that a node that takes
  /// over does not start far back.
  plan plan_to_level() const;
  /// Records that all changes of the plan were applied.
  void applied(const plan& completed);
  void on_contact(steady_time now) { checked(now, true); }

private:
  position done_, newest_;
  std::vector<std::int64_t> shards_; ///< each shard's offset, or -1
  steady_time sure_until_{}, check_at_{};
};

} // namespace muster::kafka
