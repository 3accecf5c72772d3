#include "actors/support/breakers/breaker.hpp"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace muster::breakers {

namespace {

struct registry {
  std::mutex mutex;
  breaker_rules rules;
  std::set<const breaker*> live;
};

/// Never destroyed, so that a breaker may outlive `main`.
registry& process_registry() {
  static auto& one = *new registry;
  return one;
}

breaker_rules current_rules() {
  auto& all = process_registry();
  const std::lock_guard lock(all.mutex);
  return all.rules;
}

steady_time now() {
  return system_clock().steady();
}

} // namespace

breaker::breaker(std::string system, std::string target)
    : system_(std::move(system)), target_(std::move(target)),
      machine_(current_rules()) {
  auto& all = process_registry();
  const std::lock_guard lock(all.mutex);
  all.live.insert(this);
}

breaker::~breaker() {
  auto& all = process_registry();
  const std::lock_guard lock(all.mutex);
  all.live.erase(this);
}

result<void> breaker::admit() {
  const std::lock_guard lock(mutex_);
  if (machine_.admit(now()))
    return {};
  return std::unexpected(last_error_);
}

void breaker::reached() {
  const std::lock_guard lock(mutex_);
  machine_.succeeded(now());
}

void breaker::unreachable(error why) {
  const std::lock_guard lock(mutex_);
  last_error_ = std::move(why);
  machine_.failed(now());
}

void breaker::reset() {
  const std::lock_guard lock(mutex_);
  machine_.reset();
}

breaker_state breaker::state() const {
  const std::lock_guard lock(mutex_);
  return machine_.state(now());
}

milliseconds breaker::retry_in() const {
  const std::lock_guard lock(mutex_);
  const auto time = now();
  if (machine_.state(time) != breaker_state::open)
    return {};
  return std::max(machine_.retry_at() - time, milliseconds{0});
}

void configure(const breaker_rules& rules) {
  auto& all = process_registry();
  const std::lock_guard lock(all.mutex);
  all.rules = rules;
}

std::vector<status> list() {
  std::vector<status> out;
  auto& all = process_registry();
  const std::lock_guard lock(all.mutex);
  out.reserve(all.live.size());
  for (const auto* each : all.live)
    out.push_back({each->system(), each->target(), each->state()});
  // While an owner restarts, there may be two of one name.
  const auto name = [](const status& of) {
    return std::tie(of.system, of.target);
  };
  std::ranges::sort(out, {}, name);
  out.erase(std::ranges::unique(out, {}, name).begin(), out.end());
  return out;
}

std::string_view name_of(breaker_state state) {
  return state == breaker_state::closed ? "closed"
         : state == breaker_state::open ? "open"
                                        : "half-open";
}

} // namespace muster::breakers
