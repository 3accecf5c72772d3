#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <optional>
#include <unordered_map>
#include <utility>
#include <vector>

#include <caf/actor_addr.hpp>

#include "actors/core/base/backoff.hpp"
#include "actors/core/model/cached_key_hash.hpp"
#include "actors/runtime/base/accept.hpp"

namespace muster::runtime {

/// The actors a connection leans on, by what they serve. Work for one whose
/// handle is not known yet waits, in order, until it is opened; one that dies is
/// opened anew as long as something is wanted of it, and told all of that first.
///
/// Owned by one actor. `Stored` is how keys are kept, and converts to `Key`.
template <class Key, class Handle, class Stored = Key,
          class Hash = cached_key_hash, class Equal = key_equal>
class links {
public:
  /// What the owner does. All are called on the owner's thread.
  struct hooks {
    /// Finds the actor; calls `opened` or `failed`, now or later.
    std::function<void(const Key&)> open;
    /// Whether something is to be redone after a loss.
    std::function<bool(const Key&)> wanted;
    /// Tells a new actor what the old one knew.
    std::function<void(const Key&, const Handle&)> redo;
    /// Calls `retry` after a while.
    std::function<void(const Key&, milliseconds)> later;
    std::function<steady_time()> now;
    std::function<Stored(const Key&)> store;
  };
  using work = std::function<void(const Handle&)>;
  using failure = std::function<void(const error&)>;

  links(caf::local_actor* self, hooks h) : self_(self), hooks_(std::move(h)) {}
  links(const links&) = delete;
  ~links() {
    for (const auto& [address, key] : by_address_)
      self_->demonitor(address);
  }

  /// Leaves the monitors in place, because their targets are about to end too.
  void abandon() { by_address_.clear(); }

  /// Returns null if the actor is not known yet.
  Handle find(const Key& key) const {
    const auto found = links_.find(key);
    return found == links_.end() ? Handle{} : found->second.actor;
  }

  /// Runs `job` with the actor of `key`, or `fail` if that cannot be had.
  template <class Work, class Failure>
  void with(const Key& key, Work job, Failure fail) {
    auto found = links_.find(key);
    if (found == links_.end())
      found = links_.try_emplace(hooks_.store(key)).first;
    auto& l = found->second;
    if (l.actor) {
      // A copy: what the job does may end this link.
      const auto actor = l.actor;
      job(actor);
      return;
    }
    l.search().waiting.push_back({std::move(job), std::move(fail)});
    open(key, l);
  }

  void opened(const Key& key, const Handle& actor) {
    if (!actor) {
      failed(key, {errc::unavailable,
                   "a component of the node is restarting; try again"});
      return;
    }
    const auto found = links_.find(key);
    if (found == links_.end())
      return;
    auto& l = found->second;
    l.actor = actor;
    if (by_address_.insert_or_assign(actor.address(), found->first).second)
      self_->monitor(actor.address());
    auto waiting = std::exchange(l.search().waiting, {});
    l.search().opening = false;
    if (std::exchange(l.search().lost, false))
      hooks_.redo(key, actor);
    else
      l.searching.reset();
    for (auto& w : waiting)
      w.job(actor);
    tidy(key);
  }

  void failed(const Key& key, const error& e) {
    const auto found = links_.find(key);
    if (found == links_.end())
      return;
    auto& l = found->second;
    l.search().opening = false;
    for (auto& w : std::exchange(l.search().waiting, {}))
      w.fail(e);
    if (hooks_.wanted(key))
      retry_later(key, l);
    else
      links_.erase(found);
  }

  /// A down message came; false if it was about nobody of here.
  bool on_down(const caf::actor_addr& address) {
    const auto known = by_address_.find(address);
    if (known == by_address_.end())
      return false;
    const Key key = known->second;
    by_address_.erase(known);
    const auto found = links_.find(key);
    if (found == links_.end() || found->second.actor.address() != address)
      return true;
    found->second.actor = Handle{};
    if (hooks_.wanted(key))
      retry_later(key, found->second);
    else
      links_.erase(found);
    return true;
  }

  /// The actor did not take what it was told: as if it had died.
  void redo_failed(const Key& key) {
    const auto found = links_.find(key);
    if (found == links_.end() || !found->second.actor)
      return;
    const auto address = found->second.actor.address();
    self_->demonitor(address);
    on_down(address);
  }

  void retry(const Key& key) {
    const auto found = links_.find(key);
    if (found != links_.end() && !found->second.actor)
      open(key, found->second);
  }

  /// Lets go of an actor nothing is wanted of any more.
  void tidy(const Key& key) {
    const auto found = links_.find(key);
    if (found == links_.end() || !found->second.actor || hooks_.wanted(key))
      return;
    const auto address = found->second.actor.address();
    by_address_.erase(address);
    self_->demonitor(address);
    links_.erase(found);
  }

private:
  struct waiting_work {
    work job;
    failure fail;
  };
  struct search_state {
    bool opening = false;
    /// Its actor went: the next one has to be told everything.
    bool lost = false;
    backoff delay;
    std::vector<waiting_work> waiting;
  };
  struct link {
    Handle actor;
    /// Null for the usual link, whose first actor is still running.
    std::unique_ptr<search_state> searching;

    search_state& search() {
      if (!searching)
        searching = std::make_unique<search_state>();
      return *searching;
    }
  };

  void open(const Key& key, link& l) {
    if (std::exchange(l.search().opening, true))
      return;
    l.search().delay.started(hooks_.now());
    hooks_.open(Key{key});
  }

  void retry_later(const Key& key, link& l) {
    l.search().lost = true;
    // The one that died is replaced at once, but not before its supervisor
    // knows of its end too.
    const auto wait = l.search().delay.died(hooks_.now());
    hooks_.later(key, std::max(wait, milliseconds{1}));
  }

  caf::local_actor* self_;
  hooks hooks_;
  std::unordered_map<Stored, link, Hash, Equal> links_;
  /// The actors that are monitored.
  std::unordered_map<caf::actor_addr, Stored> by_address_;
};

} // namespace muster::runtime
