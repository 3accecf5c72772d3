#pragma once

#include <algorithm>
#include <functional>
#include <memory>
#include <unordered_map>
#include <utility>
#include <vector>

#include <caf/actor_addr.hpp>

#include "actors/core/base/backoff.hpp"
#include "actors/core/model/cached_key_hash.hpp"
#include "actors/runtime/base/accept.hpp"

namespace muster::runtime {

/// A client connection's handles to service or config actors, by key. Work
/// waits in order until its actor is open. An actor that dies while needed is
/// reopened, and its state is replayed before any waiting work.
///
/// Owned by one actor. `Use` is what the owner keeps for each key; its `needed`
/// says whether something is to be redone after a loss. `Stored` is how keys
/// are kept, and converts to `Key`.
template <class Key, class Handle, class Use, class Stored = Key,
          class Hash = cached_key_hash, class Equal = key_equal>
class links {
public:
  /// The owner's callbacks. All are called on the owner's thread.
  struct hooks {
    /// Finds the actor; calls `opened` or `failed`, now or later.
    std::function<void(const Key&)> open;
    /// Optional. Whether something is needed that the `Use` does not show.
    std::function<bool(const Key&)> wanted = {};
    /// Replays the state to a replacement actor.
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
    for (const auto& [key, l] : links_)
      if (l.actor)
        self_->demonitor(l.actor.address());
  }

  /// Leaves the monitors in place, because their targets are about to end too.
  void abandon() { links_.clear(); }

  bool empty() const noexcept { return links_.empty(); }
  std::size_t size() const noexcept { return links_.size(); }

  /// Returns null if there is none. A use stays in place until it is tidied.
  Use* find_use(const Key& key) {
    const auto found = links_.find(key);
    return found == links_.end() ? nullptr : &found->second.use;
  }
  const Use* find_use(const Key& key) const {
    const auto found = links_.find(key);
    return found == links_.end() ? nullptr : &found->second.use;
  }
  /// Creates it if necessary.
  Use& use_of(const Key& key) { return entry_of(key)->second.use; }

  /// Returns nulls if the actor is not known yet.
  std::pair<Handle, Use*> find_open(const Key& key) {
    const auto found = links_.find(key);
    if (found == links_.end() || !found->second.actor)
      return {};
    return {found->second.actor, &found->second.use};
  }

  /// Calls `visit(key, use)`, which must not add or tidy any.
  template <class Visit>
  void each(const Visit& visit) {
    for (auto& [key, l] : links_)
      visit(static_cast<const Key&>(key), l.use);
  }
  template <class Visit>
  void each(const Visit& visit) const {
    for (const auto& [key, l] : links_)
      visit(static_cast<const Key&>(key), l.use);
  }

  template <class Predicate>
  bool any_use(const Predicate& fits) const {
    return std::ranges::any_of(
        links_, [&](const auto& each) { return fits(each.second.use); });
  }

  /// Replaces the stored key by this equal one.
  void replace_key(Stored key) {
    if (auto entry = links_.extract(key)) {
      entry.key() = std::move(key);
      links_.insert(std::move(entry));
    }
  }

  /// Runs `job` with the actor of `key`, or `fail` if it cannot be opened.
  template <class Work, class Failure>
  void with(const Key& key, Work job, Failure fail) {
    const auto found = entry_of(key);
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
    if (l.actor != actor) {
      release(l);
      l.actor = actor;
      self_->monitor(actor.address());
      if (by_address_)
        by_address_->insert_or_assign(actor.address(), found->first);
    }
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
    if (found == links_.end() || found->second.actor)
      return;
    auto& l = found->second;
    // It is still opening meanwhile, so that `tidy` leaves the link in place.
    while (!l.search().waiting.empty())
      for (auto& w : std::exchange(l.search().waiting, {}))
        w.fail(e);
    l.search().opening = false;
    after_loss(key);
  }

  /// Returns false if the address belongs to none of these actors.
  bool on_down(const caf::actor_addr& address) {
    if (!by_address_) {
      by_address_ = std::make_unique<address_index>();
      for (const auto& [key, l] : links_)
        if (l.actor)
          by_address_->emplace(l.actor.address(), key);
    }
    const auto known = by_address_->extract(address);
    if (!known)
      return false;
    const Key& key = known.mapped();
    links_.find(key)->second.actor = Handle{};
    after_loss(key);
    return true;
  }

  /// Treats an actor that rejected the replay as dead.
  void redo_failed(const Key& key) {
    const auto found = links_.find(key);
    if (found == links_.end() || !found->second.actor)
      return;
    release(found->second);
    after_loss(key);
  }

  void retry(const Key& key) {
    const auto found = links_.find(key);
    if (found != links_.end() && !found->second.actor)
      open(key, found->second);
  }

  /// Releases the actor if it is no longer needed.
  void tidy(const Key& key) {
    const auto found = links_.find(key);
    if (found == links_.end() || is_wanted(key, found->second))
      return;
    auto& l = found->second;
    if (!l.actor && l.searching && l.searching->opening)
      return;
    release(l);
    links_.erase(found);
  }

private:
  struct waiting_work {
    work job;
    failure fail;
  };
  struct search_state {
    bool opening = false;
    /// The actor died, so its replacement needs a replay.
    bool lost = false;
    backoff delay;
    std::vector<waiting_work> waiting;
  };
  struct link {
    Handle actor;
    /// Null for the usual link, whose first actor is still running.
    std::unique_ptr<search_state> searching;
    [[no_unique_address]] Use use;

    search_state& search() {
      if (!searching)
        searching = std::make_unique<search_state>();
      return *searching;
    }
  };

  using link_map = std::unordered_map<Stored, link, Hash, Equal>;
  using address_index = std::unordered_map<caf::actor_addr, Stored>;

  typename link_map::iterator entry_of(const Key& key) {
    const auto found = links_.find(key);
    return found != links_.end() ? found
                                 : links_.try_emplace(hooks_.store(key)).first;
  }

  bool is_wanted(const Key& key, const link& l) const {
    return l.use.needed() || (hooks_.wanted && hooks_.wanted(key));
  }

  void release(link& l) {
    if (!l.actor)
      return;
    if (by_address_)
      by_address_->erase(l.actor.address());
    self_->demonitor(l.actor.address());
    l.actor = Handle{};
  }

  void after_loss(const Key& key) {
    const auto found = links_.find(key);
    if (is_wanted(key, found->second))
      retry_later(key, found->second);
    else
      links_.erase(found);
  }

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
  link_map links_;
  /// The monitored actors. They rarely die, so the first death builds this.
  std::unique_ptr<address_index> by_address_;
};

} // namespace muster::runtime
