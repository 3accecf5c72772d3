#include "protocols/apis/bridge/rules/cutover.hpp"

#include <algorithm>
#include <ranges>

namespace muster::bridge {

namespace {

constexpr int scope_parts_max = 1'000;

/// Returns whether that changes the side of any key.
bool set_side(wire::Scope& scope, const std::string& prefix,
              wire::Side writable) {
  entry_comparison sides;
  sides.writable = scope.writable();
  for (const auto& part : scope.parts())
    sides.parts[part.name()] = part.writable();
  bool changes = sides.writable_for(prefix) != writable;
  std::erase_if(sides.parts, [&](const auto& part) {
    changes =
        changes || (part.first.starts_with(prefix) && part.second != writable);
    return part.first.starts_with(prefix);
  });
  if (prefix == scope.name())
    scope.set_writable(writable);
  else if (sides.writable_for(prefix) != writable)
    sides.parts[prefix] = writable;
  scope.clear_parts();
  for (const auto& [name, side] : sides.parts) {
    auto& part = *scope.add_parts();
    part.set_name(name);
    part.set_writable(side);
  }
  return changes;
}

} // namespace

std::vector<std::string> cutover_plan::names() const {
  return moves | std::views::transform(&move::name)
         | std::ranges::to<std::vector>();
}

result<cutover_plan> plan_cutover(const wire::Bridge& bridge,
                                  std::vector<std::string> names,
                                  wire::Side writable, bool has_prefixes) {
  if (names.empty())
    for (const auto& scope : bridge.scopes())
      names.push_back(scope.name());
  cutover_plan plan;
  for (const auto& name : names) {
    const auto contains = [&](const wire::Scope& scope) {
      return has_prefixes ? name.starts_with(scope.name())
                          : name == scope.name();
    };
    const auto stored = std::ranges::find_if(bridge.scopes(), contains);
    if (stored == bridge.scopes().end())
      return fail(errc::not_found, "the bridge has no scope \"" + name + '"');
    const auto planned = std::ranges::find_if(plan.scopes, contains);
    auto& scope = planned == plan.scopes.end()
                      ? plan.scopes.emplace_back(*stored)
                      : *planned;
    if (set_side(scope, name, writable))
      plan.moves.push_back({scope.name(), name});
    if (scope.parts_size() > scope_parts_max)
      return fail(errc::out_of_range,
                  "a scope can be split into at most 1000 prefixes; cut over a "
                  "shorter one");
  }
  return plan;
}

} // namespace muster::bridge
