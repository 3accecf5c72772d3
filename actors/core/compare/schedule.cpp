#include "actors/core/compare/schedule.hpp"

#include <algorithm>
#include <utility>

namespace muster::compare {

void schedule::begun(log_index at, steady_time now,
                     std::vector<running_member> asked) {
  at_ = at;
  began_ = now;
  asked_ = std::move(asked);
}

void schedule::found_equal(running_member member) {
  if (std::ranges::find(asked_, member) != asked_.end())
    equal_[member.id] = member.boot;
}

bool schedule::is_due(const schedule_rules& rules, log_index applied,
                      const std::vector<running_member>& members,
                      steady_time now) const {
  const auto since = now - began_;
  if (rules.every == 0 || since < took_ * rules.pause_factor)
    return false;
  // A group whose log has restarted is behind the last compared index.
  const auto entries = applied > at_ ? applied.value - at_.value : 0;
  if (entries >= rules.every || (entries > 0 && since >= rules.at_latest))
    return true;
  return std::ranges::any_of(members, [&](const running_member& m) {
    const auto known = equal_.find(m.id);
    if (known != equal_.end() && known->second == m.boot)
      return false;
    return since >= rules.again_after
           || std::ranges::find(asked_, m) == asked_.end();
  });
}

} // namespace muster::compare
