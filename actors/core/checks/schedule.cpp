#include "actors/core/checks/schedule.hpp"

#include <algorithm>

#include "actors/core/base/hash.hpp"

namespace muster::checks {

check_id schedule::add(const policy& rules) {
  entries_.emplace(++last_id_, entry{.rules = rules});
  return last_id_;
}

void schedule::remove(check_id id) {
  stop(id);
  set_timer(id, never);
  entries_.erase(id);
}

void schedule::set_policy(check_id id, const policy& rules) {
  entries_.at(id).rules = rules;
}

void schedule::start(check_id id, steady_time earliest, milliseconds spread) {
  auto& check = entries_.at(id);
  check.is_started = true;
  if (!check.is_running)
    requeue(probes_, id, check.probe_at, earliest + random_up_to(spread));
}

void schedule::stop(check_id id) {
  reset(id);
  auto& check = entries_.at(id);
  check.is_started = false;
  requeue(probes_, id, check.probe_at, never);
}

void schedule::reset(check_id id) {
  auto& check = entries_.at(id);
  check.successes = check.failures = 0;
  check.skips_thresholds = false;
  check.is_outdated = check.is_running;
}

void schedule::skip_thresholds_once(check_id id) {
  entries_.at(id).skips_thresholds = true;
}

std::vector<check_id> schedule::take_due(steady_time now) {
  std::vector<check_id> out;
  while (is_behind(now) && running_ < limits_.running_max
         && out.size() < limits_.started_max) {
    const auto id = probes_.begin()->second;
    auto& check = entries_.at(id);
    requeue(probes_, id, check.probe_at, never);
    check.is_running = true;
    ++running_;
    out.push_back(id);
  }
  return out;
}

verdict schedule::finish(check_id id, outcome outcome, steady_time now) {
  --running_;
  const auto found = entries_.find(id);
  if (found == entries_.end())
    return verdict::none;
  auto& check = found->second;
  check.is_running = false;
  if (check.is_started)
    start(id, now + check.rules.interval - check.rules.jitter,
          2 * check.rules.jitter);
  if (std::exchange(check.is_outdated, false) || outcome == outcome::skipped)
    return verdict::none;
  return count(check, outcome);
}

verdict schedule::count(entry& check, outcome outcome) {
  const auto& rules = check.rules;
  const bool is_final = std::exchange(check.skips_thresholds, false);
  if (outcome == outcome::success) {
    check.failures = 0;
    ++check.successes;
    return is_final || check.successes >= rules.successes_to_pass
               ? verdict::passing
               : verdict::none;
  }
  check.successes = 0;
  ++check.failures;
  if (is_final || check.failures >= rules.failures_to_fail)
    return verdict::failing;
  return rules.failures_to_warn != 0 && check.failures >= rules.failures_to_warn
             ? verdict::warning
             : verdict::none;
}

void schedule::set_timer(check_id id, steady_time at) {
  requeue(timers_, id, entries_.at(id).timer_at, at);
}

std::optional<check_id> schedule::take_expired(steady_time now) {
  if (timers_.empty() || timers_.begin()->first > now)
    return std::nullopt;
  const auto id = timers_.begin()->second;
  set_timer(id, never);
  return id;
}

steady_time schedule::next_due() const {
  const auto first = [](const queue& of) {
    return of.empty() ? never : of.begin()->first;
  };
  return std::min(first(timers_),
                  running_ < limits_.running_max ? first(probes_) : never);
}

bool schedule::is_behind(steady_time now) const {
  return !probes_.empty() && probes_.begin()->first <= now;
}

void schedule::requeue(queue& in, check_id id, steady_time& place,
                       steady_time to) {
  if (place != never)
    in.erase({place, id});
  place = to;
  if (to != never)
    in.emplace(to, id);
}

milliseconds schedule::random_up_to(milliseconds most) {
  return milliseconds(mix(++random_)
                      % static_cast<std::uint64_t>(most.count() + 1));
}

} // namespace muster::checks
