#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"

namespace muster::checks {

/// Identifies a health check on every member. Each product chooses the parts.
using check_key = std::vector<std::string>;

/// The health checks that fail from this node and pass from another member.
struct dispute_summary {
  std::size_t checks = 0;
  std::string example_target;
  node_id reached_by; ///< a member from which the example passes

  bool operator==(const dispute_summary&) const = default;
};

/// Decides when overruled health check failures point to this node, and not to
/// a target that fails now and then. Pure. Owned by `confirmation`.
class disputes {
public:
  /// How often in a row one check must be overruled, if this node got no
  /// response from its target and if it got an error response.
  static constexpr std::uint32_t unreachable_streak = 2;
  static constexpr std::uint32_t error_streak = 10;
  /// So many unreachable targets need to be overruled only once.
  static constexpr std::size_t many_targets = 5;
  /// How long the summary outlasts its cause, so that it does not flicker.
  static constexpr milliseconds hold{10'000};

  struct overruled_check {
    std::string target;
    node_id reached_by;
    std::uint32_t streak = 0;
    bool has_responded = false;
  };

  void put(const check_key& key, overruled_check check) {
    remove(key);
    if (check.has_responded && check.streak < error_streak)
      return;
    repeated_ += is_repeated(check) ? 1U : 0U;
    checks_.emplace(key, std::move(check));
  }

  void remove(const check_key& key) {
    if (const auto removed = checks_.extract(key))
      repeated_ -= is_repeated(removed.mapped()) ? 1U : 0U;
  }

  /// Must be called regularly. Returns nothing if this node is not suspected.
  const std::optional<dispute_summary>& poll(steady_time now) {
    if (repeated_ > 0 || checks_.size() >= many_targets) {
      const auto& example = checks_.begin()->second;
      summary_ = {checks_.size(), example.target, example.reached_by};
      ends_at_ = now + hold;
    } else if (now >= ends_at_) {
      summary_.reset();
    }
    return summary_;
  }

private:
  static bool is_repeated(const overruled_check& check) {
    return check.streak >= unreachable_streak;
  }

  std::map<check_key, overruled_check> checks_;
  std::size_t repeated_ = 0;
  std::optional<dispute_summary> summary_;
  steady_time ends_at_{};
};

} // namespace muster::checks
