#pragma once

#include <cstddef>
#include <deque>
#include <optional>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"

namespace muster::fitness {

/// Measures in time how far a replica's tables are behind its group's commits.
class apply_lag {
public:
  /// The group had committed up to `commit` at the time `confirmed`, which is
  /// the last contact with the leader.
  void observe(log_index commit, log_index applied, steady_time confirmed) {
    // After a change of the history, higher indexes may never be reached.
    while (!pending_.empty() && pending_.back().commit > commit)
      pending_.pop_back();
    if (pending_.empty() || pending_.back().commit < commit) {
      if (pending_.size() < samples_max
          && (pending_.empty()
              || confirmed - pending_.back().confirmed >= sample_interval))
        pending_.push_back({commit, confirmed});
    }
    for (; !pending_.empty() && pending_.front().commit <= applied;
         pending_.pop_front())
      current_at_ = pending_.front().confirmed;
    if (commit <= applied)
      current_at_ = confirmed;
    else if (pending_.empty())
      pending_.push_back({commit, confirmed});
  }

  /// When the oldest commit that is not applied became known.
  std::optional<steady_time> behind_since() const {
    return pending_.empty() ? std::nullopt
                            : std::optional{pending_.front().confirmed};
  }
  /// The tables have everything that was committed at this time.
  steady_time current_at() const { return current_at_; }

private:
  static constexpr std::size_t samples_max = 1'000;
  static constexpr milliseconds sample_interval{100};

  struct sample {
    log_index commit;
    steady_time confirmed;
  };
  std::deque<sample> pending_;
  steady_time current_at_{};
};

} // namespace muster::fitness
