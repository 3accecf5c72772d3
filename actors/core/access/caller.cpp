#include "actors/core/access/caller.hpp"

#include <algorithm>

namespace muster::access {

namespace {

bool grants(const principal& one, action what,
            std::string_view resource) noexcept {
  if (one.unbounded)
    return true;
  finding found;
  for (const auto& each : one.roles)
    found = std::max(found, each->find(what, resource));
  return found.says == verdict::allowed;
}

} // namespace

principal_ptr anybody() noexcept {
  static const principal all{
      .name = {}, .unbounded = true, .roles = {}, .within = {}};
  return {principal_ptr{}, &all};
}

bool caller::may(action action, std::string_view resource) const noexcept {
  return access::may(*this, action, resource);
}

bool may(const caller& caller, action action,
         std::string_view resource) noexcept {
  if (action == action::none)
    return true;
  for (const auto* one = caller.who.get(); one != nullptr;
       one = one->within.get())
    if (!grants(*one, action, resource))
      return false;
  return caller.who != nullptr;
}

bool may_everything(const caller& caller) noexcept {
  return caller.who && caller.who->unbounded && !caller.who->within;
}

} // namespace muster::access
