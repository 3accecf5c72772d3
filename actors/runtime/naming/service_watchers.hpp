#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include <caf/actor.hpp>

#include "actors/api/messages.hpp"
#include "actors/core/naming/removals.hpp"
#include "actors/core/watch/hub.hpp"
#include "actors/core/watch/push_pace.hpp"
#include "actors/runtime/base/fan_out.hpp"
#include "actors/runtime/naming/settings.hpp"

namespace muster::runtime {

/// The watchers of one service, and the push that is in progress. The service's
/// actor owns it and provides the timers. A service that was never watched
/// allocates nothing here.
class service_watchers {
public:
  explicit service_watchers(const naming_settings& rules) : rules_(rules) {}

  /// A new watch is followed by a push of its own, because the Java SDK does
  /// not read the response when it subscribes again after a break.
  result<void> add(const api::watch_service& watch, steady_time now);
  void remove(const api::watcher& subscriber);
  void drop(const caf::actor& target);
  std::size_t size() const noexcept { return state_ ? state_->hub.size() : 0; }
  bool empty() const noexcept { return size() == 0; }

  /// Makes the next push go to all watchers.
  void outdate();
  bool needs_push() const noexcept {
    return !empty() && (state_->is_outdated || !state_->newcomers.empty());
  }
  /// Whether the push in progress has had to wait for its budget.
  bool is_paced() const noexcept { return state_ && state_->is_paced; }

  /// Returns true if the caller has to start calling `step`. A paced push is
  /// never restarted, or constant changes would starve its last watchers. They
  /// get the newer view, and the others get it with the next push.
  ///
  /// Watchers whose lists have lost an instance go first. For the same reason,
  /// they overtake a push in progress only once.
  bool push(api::service_fired event, steady_time now);

  /// Notifies some watchers. Returns the pause before the next step, or nothing
  /// if the push is complete.
  std::optional<milliseconds> step(steady_time now);

private:
  using targets = fan_out<api::service_fired>::targets;

  struct state {
    watch::hub<caf::actor> hub;
    std::shared_ptr<watch::push_budget> budget;
    fan_out<api::service_fired> sending{};
    /// The watches that began after the last push.
    targets newcomers{};
    /// The clusters of those watchers that do not select all.
    std::map<caf::actor, std::string> filters{};
    /// The last view of a push to all watchers.
    naming::service_view_ptr announced{};
    /// Removals that some watchers may not have been notified of.
    naming::cluster_names removed_from{};
    std::size_t estimate = 0; ///< in bytes, for one watcher of this push
    bool is_outdated = false;
    bool is_paced = false;
    bool was_overtaken = false;
  };

  void note_removals(const naming::service_view_ptr& view);
  bool has_lost_instance(const caf::actor& target) const;
  void update_paced_push(const api::service_fired& event);

  const naming_settings& rules_;
  std::unique_ptr<state> state_;
};

} // namespace muster::runtime
