#include "actors/core/naming/check_schedule.hpp"

#include <algorithm>
#include <chrono>
#include <set>

namespace muster::naming {

void check_schedule::put(check_target target, steady_time now) {
  auto& ticket = tickets_[{target.service, target.ip, target.port}];
  const bool is_new = ticket == 0;
  if (is_new)
    ticket = shared_.add({});
  auto& one = entries_[ticket];
  if (!is_new && one.target->revision == target.revision
      && one.target->service_revision == target.service_revision)
    return;
  const auto& pace = pace_of(target);
  one.target = std::make_shared<const check_target>(std::move(target));
  shared_.reset(ticket);
  if (!is_new)
    return;
  one.interval = pace.max;
  shared_.start(ticket, now + pace.min, pace.max);
}

void check_schedule::remove(const instance_address& of) {
  if (const auto known = tickets_.extract(of)) {
    shared_.remove(known.mapped());
    entries_.erase(known.mapped());
  }
}

void check_schedule::set_targets(const service_key& service,
                                 std::vector<check_target> targets,
                                 steady_time now) {
  std::set<instance_address> gone;
  for (auto at = tickets_.lower_bound({service, {}, 0});
       at != tickets_.end() && at->first.service == service; ++at)
    gone.insert(gone.end(), at->first);
  for (auto& target : targets) {
    gone.erase({service, target.ip, target.port});
    put(std::move(target), now);
  }
  for (const auto& each : gone)
    remove(each);
}

std::vector<probe_order> check_schedule::take_due(steady_time now) {
  std::vector<probe_order> out;
  for (const auto ticket : shared_.take_due(now))
    out.push_back({ticket, entries_.at(ticket).target});
  return out;
}

bool check_schedule::found(const probe_order& order, probe_result outcome,
                           steady_time now) {
  const auto known = entries_.find(order.ticket);
  if (known == entries_.end()) {
    shared_.finish(order.ticket, checks::outcome::skipped, now);
    return false;
  }
  auto& one = known->second;
  const auto& pace = pace_of(*one.target);
  const bool passed = outcome == probe_result::passed;
  const bool contradicts = one.target == order.target
                           && outcome != probe_result::not_run
                           && passed != one.target->healthy;
  const auto longer =
      std::chrono::ceil<milliseconds>(one.interval / pace.factor);
  one.interval =
      contradicts ? pace.min : std::clamp(longer, pace.min, pace.max);
  shared_.set_policy(order.ticket, {.interval = one.interval,
                                    .jitter = one.interval / 10,
                                    .successes_to_pass = rules_.times,
                                    .failures_to_fail = rules_.times});
  // Only consecutive results that contradict the stored health change it.
  if (!contradicts)
    shared_.reset(order.ticket);
  else if (outcome == probe_result::refused)
    shared_.skip_thresholds_once(order.ticket);
  return shared_.finish(
             order.ticket,
             passed ? checks::outcome::success : checks::outcome::failure, now)
         != checks::verdict::none;
}

void check_schedule::set_last_probe(const probe_order& order,
                                    const last_probe& last) {
  if (const auto known = entries_.find(order.ticket); known != entries_.end())
    known->second.last = last;
}

std::optional<last_probe>
check_schedule::last_probe_of(const instance_address& of) const {
  const auto known = tickets_.find(of);
  return known == tickets_.end() ? std::nullopt
                                 : entries_.at(known->second).last;
}

const check_pace& check_schedule::pace_of(const check_target& target) const {
  return rules_.paces.at(static_cast<std::size_t>(target.checker->kind));
}

} // namespace muster::naming
