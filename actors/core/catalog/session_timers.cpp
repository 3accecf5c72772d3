#include "actors/core/catalog/session_timers.hpp"

#include <chrono>
#include <utility>

namespace muster::catalog {

std::vector<session_timers::overdue>
session_timers::find_overdue(const table_snapshot& now, steady_time at) {
  now.sessions().compare_with(
      seen_, [&](const session* was, const session* is) {
        const auto& id = (is ? is : was)->name;
        const bool has_ttl = is && is->record.ttl_ms() != 0;
        if (const auto found = known_.find(id); found != known_.end()) {
          if (has_ttl && found->second.renewals == is->record.renewals())
            return;
          by_time_.erase({found->second.until, id});
          known_.erase(found);
        }
        if (!has_ttl)
          return;
        const steady_time until = at + milliseconds{2 * is->record.ttl_ms()};
        known_[id] = {is->record.renewals(), until};
        by_time_.emplace(until, id);
      });
  seen_ = now.sessions();
  std::vector<overdue> out;
  while (!by_time_.empty() && by_time_.begin()->first <= at) {
    auto due = by_time_.extract(by_time_.begin());
    auto& [until, id] = due.value();
    auto& mine = known_.at(id);
    out.push_back({id, mine.renewals});
    until = mine.until = at + std::chrono::seconds{1};
    by_time_.insert(std::move(due));
  }
  return out;
}

} // namespace muster::catalog
