#include "actors/core/naming/check_schedule.hpp"

#include <algorithm>

#include "actors/core/base/hash.hpp"

namespace muster::naming {

void check_schedule::set_targets(const service_key& service,
                                 std::vector<check_target> targets,
                                 steady_time now) {
  auto& known = services_[service];
  auto gone = std::exchange(known, {});
  for (auto& target : targets) {
    const tickets::key_type address{target.ip, target.port};
    const auto before = gone.extract(address);
    const auto ticket = before ? before.mapped() : ++last_ticket_;
    known.emplace(address, ticket);
    auto& one = entries_[ticket];
    if (before && one.target->revision == target.revision
        && one.target->service_revision == target.service_revision)
      continue;
    const auto& pace = pace_of(target);
    one.target = std::make_shared<const check_target>(std::move(target));
    one.contradictions = 0;
    if (before)
      continue;
    // Thousands that come at once, as after a start, spread over a whole round.
    one.pause = pace.max;
    wait(ticket, now + pace.min, pace.max);
  }
  for (const auto& [address, ticket] : gone)
    if (const auto one = entries_.extract(ticket); one.mapped().waits)
      due_.erase(one.mapped().place);
  if (known.empty())
    services_.erase(service);
}

std::vector<probe_order> check_schedule::take_due(steady_time now,
                                                  std::size_t at_most) {
  std::vector<probe_order> out;
  while (out.size() < at_most && !due_.empty() && due_.begin()->first <= now) {
    const auto ticket = due_.begin()->second;
    due_.erase(due_.begin());
    auto& one = entries_.at(ticket);
    one.waits = false;
    out.push_back({ticket, one.target});
  }
  return out;
}

bool check_schedule::found(const probe_order& order, probe_result what,
                           steady_time now) {
  const auto known = entries_.find(order.ticket);
  if (known == entries_.end())
    return false;
  auto& one = known->second;
  const auto& pace = pace_of(*one.target);
  const bool contradicts =
      one.target == order.target && what != probe_result::not_run
      && (what == probe_result::passed) != one.target->healthy;
  one.contradictions = contradicts ? one.contradictions + 1 : 0;
  const auto longer = std::chrono::ceil<milliseconds>(one.pause / pace.factor);
  one.pause = contradicts ? pace.min : std::clamp(longer, pace.min, pace.max);
  wait(order.ticket, now + one.pause - one.pause / 10, one.pause / 5);
  return contradicts
         && (what == probe_result::refused
             || one.contradictions >= rules_.times);
}

const check_pace& check_schedule::pace_of(const check_target& target) const {
  return rules_.paces.at(static_cast<std::size_t>(target.checker->kind));
}

void check_schedule::wait(std::uint64_t ticket, steady_time earliest,
                          milliseconds spread) {
  const auto jitter =
      mix(++chance_) % static_cast<std::uint64_t>(spread.count() + 1);
  auto& one = entries_.at(ticket);
  one.waits = true;
  one.place = due_.emplace(earliest + milliseconds(jitter), ticket);
}

} // namespace muster::naming
