#pragma once

#include <unordered_set>

#include <caf/actor.hpp>
#include <caf/actor_addr.hpp>
#include <caf/actor_cast.hpp>
#include <caf/local_actor.hpp>

#include "actors/core/base/on_demand.hpp"

namespace muster::runtime {

/// Whom an actor monitors, each once. A monitor stays until its target dies or
/// the owner ends: targets come back (an actor bridge waits for one long poll
/// after the other), and ending a monitor costs a walk through all of a
/// target's.
class monitors {
public:
  explicit monitors(caf::local_actor* self) : self_(self) {}
  ~monitors() {
    for (const auto& a : *watched_)
      self_->demonitor(a);
  }
  monitors(const monitors&) = delete;

  template <class Handle>
  void add(const Handle& target) {
    const auto address = target.address();
    if (watched_.edit().insert(address).second)
      self_->monitor(address);
  }

  void remove(const caf::actor_addr& target) {
    if (gone(target))
      self_->demonitor(target);
  }

  /// Leaves the monitors in place, because their targets are about to end too.
  void abandon() { watched_.reset(); }

  /// A down message came from it. Returns whether it was monitored.
  bool gone(const caf::actor_addr& target) {
    return watched_.is_allocated() && watched_.edit().erase(target) > 0;
  }

private:
  caf::local_actor* self_;
  on_demand<std::unordered_set<caf::actor_addr>> watched_;
};

} // namespace muster::runtime
