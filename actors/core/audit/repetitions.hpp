#pragma once

#include <cstddef>
#include <deque>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/text.hpp"
#include "muster/audit.pb.h"

namespace muster::audit {

struct repetition_limits {
  /// The interval at which repetitions of one kind are recorded.
  milliseconds every{60'000};
  /// The most kinds tracked separately. All others share one additional kind.
  std::size_t kinds_max = 1'000;
};

/// Aggregates repeated denials and failures, so that forbidden requests cannot
/// fill the disk.
///
/// Requests are of one kind if they have the same user, address, route and
/// code. The first is recorded immediately. Those that follow within the
/// interval become one record: the last of them, with their count. Successful
/// requests are never aggregated. The class does no I/O and is not thread-safe.
class repetitions {
public:
  explicit repetitions(const repetition_limits& limits = {})
      : limits_(limits) {}

  /// Returns true if the record must be stored, false if it was only counted.
  bool is_new(const pb::AuditRecord& record, steady_time now);
  /// Returns the aggregates whose interval has ended by `now`.
  std::vector<pb::AuditRecord> take(steady_time now);
  /// Returns all aggregates, even if their interval has not ended.
  std::vector<pb::AuditRecord> take_all();
  bool empty() const noexcept { return kinds_.empty(); }

private:
  struct kind {
    pb::AuditRecord last;
    std::uint32_t more = 0;
  };
  struct deadline {
    steady_time at;
    std::string key;
  };

  const repetition_limits limits_;
  text_map<kind> kinds_;
  std::deque<deadline> ends_; ///< one per kind, earliest first
};

} // namespace muster::audit
