#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "muster/memory.pb.h"
#include "protocols/memquorum/kafka/record.hpp"

namespace muster::memquorum::kafka {

struct shard_change {
  std::uint32_t shard = 0;
  pb::memory::Change what;
};

/// How far one partition of the topic was read into the shards. Pure.
///
/// Reading begins behind what all shards have, and no batch is proposed before
/// the last is applied. So whatever reaches a shard, however late and from
/// whichever node, leaves no gap, and the shard only has to pass over what it
/// has.
class progress {
public:
  using position = pb::memory::Position;

  /// After so long without a record the topic may be another one: a fetch that
  /// fails is not repeated sooner.
  static constexpr milliseconds silence{500};
  /// Another topic need not bring a record that looks new.
  static constexpr milliseconds check_every{15'000};

  struct plan {
    std::vector<shard_change> changes;
    std::vector<std::string> refusals; ///< of records that are passed over
    position through;
  };

  /// `stored`: what each shard answered to `positions_of`.
  progress(const std::string& topic, std::int32_t partition,
           std::span<const pb::memory::Found> stored);

  /// All shards have all before this offset.
  std::int64_t next() const { return done_.offset() + 1; }
  /// The furthest that any shard has.
  const position& newest() const { return newest_; }

  /// Whether `newest` has to be compared with the broker's before a batch that
  /// begins at this offset is applied.
  bool doubts(std::int64_t offset, steady_time now) const;
  bool is_check_due(steady_time now) const;
  void checked(steady_time now, bool is_answered);
  /// The broker has another topic: all of it is new.
  void begin_anew();

  /// Of records in their order; not empty.
  plan plan_for(std::span<const record> records) const;
  /// Moves on the shards that had no records lately, so that who takes over
  /// does not begin far back.
  plan plan_to_level() const;
  /// All its changes were.
  void applied(const plan& what);
  void heard(steady_time now) { checked(now, true); }

private:
  position done_, newest_;
  std::vector<std::int64_t> shards_; ///< the offset of each; -1: none
  steady_time sure_until_{}, check_at_{};
};

} // namespace muster::memquorum::kafka
