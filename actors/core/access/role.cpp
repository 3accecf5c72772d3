#include "actors/core/access/role.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace muster::access {

namespace {

verdict says(const policy& p, action what) noexcept {
  const auto named = p.actions.contains(what);
  switch (p.how) {
  case effect::allow:
    return named ? verdict::allowed : verdict::silent;
  case effect::only:
    return named ? verdict::allowed : verdict::left_out;
  case effect::deny:
    break;
  }
  return named ? verdict::denied : verdict::silent;
}

bool is_before(const pattern& one, std::size_t exactness,
               std::string_view front) noexcept {
  return one.exactness() != exactness ? one.exactness() > exactness
                                      : one.front() < front;
}

bool is_at(const pattern& one, std::size_t exactness,
           std::string_view front) noexcept {
  return one.exactness() == exactness && one.front() == front;
}

} // namespace

role::role(std::string name, std::vector<policy> policies)
    : name_(std::move(name)) {
  std::ranges::sort(policies, [](const policy& a, const policy& b) {
    return is_before(a.on, b.on.exactness(), b.on.front());
  });
  for (auto& each : policies) {
    if (levels_.empty() || levels_.back() != each.on.exactness())
      levels_.push_back(each.on.exactness());
    policies_.push_back(std::move(each));
  }
}

shared_list<policy>::iterator
role::first_of(std::size_t exactness, std::string_view prefix) const noexcept {
  return policies_.partition_point(
      [&](const policy& one) { return is_before(one.on, exactness, prefix); });
}

finding role::find(action action, std::string_view resource) const noexcept {
  for (const auto level : levels_) {
    // The exactness of a pattern is the length of its prefix plus one.
    const auto front = resource.substr(0, level - 1);
    finding found{level, verdict::silent};
    for (auto p = first_of(level, front);
         p != policies_.end() && is_at(p->on, level, front); ++p)
      if (p->on.matches(resource))
        found.says = std::max(found.says, says(*p, action));
    if (found.says != verdict::silent)
      return found;
  }
  return {};
}

void role::add(policy policy) {
  const auto level = policy.on.exactness();
  const auto at = std::ranges::lower_bound(levels_, level, std::greater<>());
  if (at == levels_.end() || *at != level)
    levels_.insert(at, level);
  const auto index = first_of(level, policy.on.front()).index();
  policies_.insert(index, std::move(policy));
}

void role::remove(const policy& policy) {
  const auto level = policy.on.exactness();
  for (auto p = first_of(level, policy.on.front());
       p != policies_.end() && is_at(p->on, level, policy.on.front()); ++p)
    if (*p == policy) {
      policies_.erase(p.index());
      break;
    }
  const auto first = first_of(level, {});
  if (first == policies_.end() || first->on.exactness() != level)
    std::erase(levels_, level);
}

} // namespace muster::access
