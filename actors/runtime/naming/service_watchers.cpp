#include "actors/runtime/naming/service_watchers.hpp"

#include <algorithm>
#include <utility>

#include "actors/api/actors.hpp"
#include "actors/api/message_code.hpp"

namespace muster::runtime {

result<void> service_watchers::add(const api::watch_service& watch,
                                   steady_time now) {
  static const std::vector<std::string> only_name{std::string{}};
  if (!state_)
    state_ = std::make_unique<state>(
        state{.hub = watch::hub<caf::actor>(rules_.watches_max),
              .budget = std::make_shared<watch::push_budget>(
                  rules_.push_bytes_per_second, now)});
  const auto& who = watch.who;
  const auto before = size();
  MUSTER_TRY(state_->hub.watch({who.target, who.token}, only_name));
  if (size() > before)
    state_->newcomers.push_back({who.target, {who.token}});
  if (naming::selects_all(watch.clusters))
    state_->filters.erase(who.target);
  else
    state_->filters[who.target] = watch.clusters;
  return {};
}

void service_watchers::remove(const api::watcher& subscriber) {
  if (!state_)
    return;
  state_->hub.unwatch({subscriber.target, subscriber.token}, {});
  if (!state_->hub.knows(subscriber.target))
    drop(subscriber.target);
}

void service_watchers::drop(const caf::actor& target) {
  if (!state_)
    return;
  state_->hub.drop(target);
  state_->filters.erase(target);
  if (state_->filters.empty())
    state_->announced = nullptr;
}

void service_watchers::outdate() {
  if (!state_)
    return;
  state_->newcomers.clear();
  state_->is_outdated = true;
}

/// Without filters, a removal concerns all watchers alike.
void service_watchers::note_removals(const naming::service_view_ptr& view) {
  if (state_->filters.empty())
    return;
  const auto before = std::exchange(state_->announced, view);
  if (before && before != view)
    state_->removed_from.merge(naming::clusters_with_removals(*before, *view));
}

bool service_watchers::has_lost_instance(const caf::actor& target) const {
  const auto filter = state_->filters.find(target);
  return std::ranges::any_of(state_->removed_from, [&](const auto& cluster) {
    return filter == state_->filters.end()
           || naming::names_cluster(filter->second, cluster);
  });
}

void service_watchers::update_paced_push(const api::service_fired& event) {
  auto& s = *state_;
  s.sending.renew(event);
  if (s.removed_from.empty() || std::exchange(s.was_overtaken, true))
    return;
  auto first = s.hub.fire({});
  std::erase_if(first, [this](const auto& one) {
    return !has_lost_instance(one.target);
  });
  s.removed_from.clear();
  s.sending.put_first(std::move(first));
}

bool service_watchers::push(api::service_fired event, steady_time now) {
  if (!state_)
    return false;
  auto& s = *state_;
  note_removals(event.view);
  if (!s.is_paced)
    s.estimate = s.budget->next_estimate(event.view->hosts.size()
                                         + event.view->remote.size());
  event.budget = s.budget;
  event.reserved = s.estimate;
  if (s.is_paced) {
    update_paced_push(event);
    return false;
  }
  const bool was_idle = s.sending.empty();
  const bool is_for_all = std::exchange(s.is_outdated, false);
  auto to = std::exchange(s.newcomers, {});
  if (is_for_all)
    to = s.hub.fire({});
  if (!s.removed_from.empty()
      && s.budget->affordable(s.estimate, now) < to.size())
    std::ranges::stable_partition(
        to, [this](const auto& one) { return has_lost_instance(one.target); });
  if (is_for_all)
    s.removed_from.clear();
  s.sending.add(is_for_all ? "" : "newcomers", std::move(to), std::move(event));
  return was_idle;
}

std::optional<milliseconds> service_watchers::step(steady_time now) {
  auto& s = *state_;
  const auto allowed =
      std::min(rules_.fan_out_chunk, s.budget->affordable(s.estimate, now));
  const auto notified = s.sending.step(allowed);
  s.budget->reserve(notified * s.estimate);
  if (s.sending.empty()) {
    s.is_paced = s.was_overtaken = false;
    return std::nullopt;
  }
  s.is_paced = s.is_paced || allowed < rules_.fan_out_chunk;
  if (s.budget->affordable(s.estimate, now) > 0)
    return milliseconds{0};
  // The watchers that were just notified may return most of their reservation.
  return milliseconds{notified > 0 ? 1 : 5};
}

} // namespace muster::runtime
