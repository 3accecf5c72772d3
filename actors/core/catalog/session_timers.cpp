#include "actors/core/catalog/session_timers.hpp"

#include <chrono>

namespace muster::catalog {

std::vector<session_timers::overdue> session_timers::look(const book& now,
                                                          steady_time at) {
  std::vector<overdue> out;
  for (auto& [id, each] : known_)
    each.is_there = false;
  now.sessions().visit({}, [&](const session& one) {
    const auto& record = one.record;
    if (record.ttl_ms() == 0)
      return true;
    const auto [found, is_new] = known_.try_emplace(one.name);
    auto& mine = found->second;
    mine.is_there = true;
    if (is_new || mine.renewals != record.renewals()) {
      mine.renewals = record.renewals();
      mine.until = at + milliseconds{2 * record.ttl_ms()};
    } else if (at >= mine.until) {
      out.push_back({one.name, mine.renewals});
      mine.until = at + std::chrono::seconds{1};
    }
    return true;
  });
  std::erase_if(known_, [](const auto& each) { return !each.second.is_there; });
  return out;
}

} // namespace muster::catalog
