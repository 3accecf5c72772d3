#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/actor.hpp>

#include "actors/api/messages.hpp"
#include "actors/core/watch/hub.hpp"
#include "actors/core/watch/push_pace.hpp"
#include "actors/runtime/base/fan_out.hpp"

namespace muster::runtime {

/// The watchers of one service, and the push that is in progress. The service's
/// actor owns it and provides the timers.
class service_watchers {
public:
  explicit service_watchers(std::size_t watches_max) : hub_(watches_max) {}

  /// A new watch is followed by a push of its own, because the Java SDK does
  /// not read the response when it subscribes again after a break.
  result<void> add(const api::watcher& who) {
    static const std::vector<std::string> only_name{std::string{}};
    const auto before = hub_.size();
    auto added = hub_.watch({who.target, who.token}, only_name);
    if (hub_.size() > before)
      newcomers_.push_back({who.target, {who.token}});
    return added;
  }
  void remove(const api::watcher& who) {
    hub_.unwatch({who.target, who.token}, {});
  }
  void drop(const caf::actor& target) { hub_.drop(target); }
  std::size_t size() const noexcept { return hub_.size(); }
  bool empty() const noexcept { return hub_.empty(); }

  /// Makes the next push go to all watchers.
  void outdate() {
    newcomers_.clear();
    is_outdated_ = true;
  }
  bool needs_push() const noexcept {
    return !hub_.empty() && (is_outdated_ || !newcomers_.empty());
  }
  bool is_paced() const noexcept { return pace_.has_value(); }

  /// Returns true if the caller has to start calling `step`. A paced push is
  /// never restarted, or constant changes would starve its last watchers. They
  /// get the newer view, and the others get it with the next push.
  bool push(api::service_fired event) {
    if (pace_) {
      sending_.renew(event);
      return false;
    }
    const bool was_idle = sending_.empty();
    const bool is_for_all = std::exchange(is_outdated_, false);
    auto targets = std::exchange(newcomers_, {});
    if (is_for_all)
      targets = hub_.fire({});
    pace_ = watch::pace_of(event.view->hosts.size() + event.view->remote.size(),
                           targets.size());
    sending_.add(is_for_all ? "" : "newcomers", std::move(targets),
                 std::move(event));
    return was_idle;
  }

  /// Notifies at most `chunk` watchers. Returns the pause before the next step,
  /// or nothing if the push is complete.
  std::optional<milliseconds> step(std::size_t chunk) {
    sending_.step(pace_ ? std::min(chunk, pace_->subscribers) : chunk);
    if (!sending_.empty())
      return pace_ ? pace_->pause : milliseconds{0};
    pace_.reset();
    return std::nullopt;
  }

private:
  watch::hub<caf::actor> hub_;
  fan_out<api::service_fired> sending_;
  std::optional<watch::push_pace> pace_;
  /// The watches that began after the last push.
  std::vector<watch::hub<caf::actor>::fired> newcomers_;
  bool is_outdated_ = false;
};

} // namespace muster::runtime
