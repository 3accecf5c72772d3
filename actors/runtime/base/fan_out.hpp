#pragma once

#include <algorithm>
#include <cstddef>
#include <list>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor.hpp>
#include <caf/message.hpp>
#include <caf/message_id.hpp>

#include "actors/core/watch/hub.hpp"

namespace muster::runtime {

/// Tells many targets of one thing, a chunk at a time, so that a hundred
/// thousand watchers do not hold up a scheduler thread.
///
/// `Event` is a message with `tokens`. A newer event of the same name takes the
/// place of the older one that is still being told: watchers need the last
/// state, not each. So what waits is bounded by names times watchers. Owned by
/// one actor.
template <class Event>
class fan_out {
public:
  using targets = std::vector<watch::hub<caf::actor>::fired>;

  /// `to` is everybody who watches `name` now.
  void add(std::string name, targets to, Event event) {
    if (to.empty())
      return;
    std::erase_if(jobs_, [&](const job& j) { return j.name == name; });
    jobs_.push_back({std::move(name), std::move(to), 0, std::move(event)});
  }

  /// Those who have not been notified yet get this event instead.
  void renew(const Event& event) {
    for (auto& j : jobs_) {
      j.event = event;
      j.made = {};
    }
  }

  bool empty() const noexcept { return jobs_.empty(); }

  /// These targets get the current event next, even if they have had it. Among
  /// them, those that were still waiting come first. Requires `!empty()`.
  void put_first(targets first) {
    auto& j = jobs_.front();
    std::set<caf::actor> urgent;
    for (const auto& each : first)
      urgent.insert(each.target);
    j.to.erase(j.to.begin(),
               j.to.begin() + static_cast<std::ptrdiff_t>(j.next));
    j.next = 0;
    const auto others =
        std::stable_partition(j.to.begin(), j.to.end(), [&](const auto& each) {
          return urgent.contains(each.target);
        });
    for (auto each = j.to.begin(); each != others; ++each)
      urgent.erase(each->target);
    std::erase_if(
        first, [&](const auto& each) { return !urgent.contains(each.target); });
    j.to.insert(others, first.begin(), first.end());
  }

  /// Sends at most `chunk` messages, and returns how many it sent.
  std::size_t step(std::size_t chunk) {
    std::size_t sent = 0;
    while (!jobs_.empty() && sent < chunk) {
      auto& j = jobs_.front();
      for (; j.next < j.to.size() && sent < chunk; ++j.next, ++sent)
        send(j);
      if (j.next == j.to.size())
        jobs_.pop_front();
    }
    return sent;
  }

private:
  struct job {
    std::string name;
    targets to;
    std::size_t next = 0;
    Event event;
    /// The event with `event.tokens`, shared by targets with equal tokens.
    caf::message made{};
  };

  void send(job& j) {
    auto& [target, tokens] = j.to[j.next];
    if (j.made.empty() || j.event.tokens != tokens) {
      j.event.tokens = std::move(tokens);
      j.made = caf::make_message(j.event);
    }
    target->enqueue(nullptr, caf::make_message_id(), j.made, nullptr);
  }

  std::list<job> jobs_; ///< an empty deque would take 600 bytes per service
};

} // namespace muster::runtime
