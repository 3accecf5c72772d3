// How the home of a namespace changes, in partition 0.
#include "actors/core/federation/homes.hpp"

#include <algorithm>
#include <optional>

#include "actors/core/base/hash.hpp"
#include "actors/core/model/federation/namespace_home.hpp"
#include "actors/core/model/federation/rules.hpp"
#include "actors/core/model/policy/rules.hpp"

namespace muster::model::federated {

namespace {
namespace home_rules {

constexpr std::size_t homes_max = 1'000;

using stored_home = std::optional<wire::Home>;

/// Stores a change that the config partitions have yet to learn of.
applied store(const apply_step& step, wire::Home home) {
  home.set_revision(step.index.value);
  home.set_is_marked(false);
  home_table::put(step.state, home.space(), home);
  restart_streams(step);
  return step.done(0, false);
}

applied refuse_copy(const apply_step& step, const wire::Home& home) {
  return step.refuse(errc::failed_precondition, "the home of " + home.space()
                                                    + " is the datacenter "
                                                    + home.datacenter());
}

bool has_policy(const state_reader& state, const std::string& space) {
  const auto key = policies::scope_key(policies::nacos_scope(space));
  return state.get(policies::policy_table::id, key).has_value();
}

applied refuse_protected(const apply_step& step, const std::string& space) {
  return step.refuse(errc::failed_precondition,
                     "the namespace " + space
                         + " has a policy, which would not apply to the "
                           "copies. Run `musterctl policy remove --namespace "
                         + space + "` first, and set it again afterwards");
}

/// The time makes the later of two promotions win, also after a restore.
applied make_home(const apply_step& step, wire::Home home) {
  home.clear_datacenter();
  home.clear_heir();
  home.clear_was_home();
  home.clear_accepts_removals();
  home.set_epoch(std::max(home.epoch() + 1, step.time_ms));
  return store(step, std::move(home));
}

applied follow(const apply_step& step, const stored_home& was,
               const wire::HomeChange& change) {
  if (const auto link = link_table::get(step.state, change.datacenter());
      !link || link->is_removed())
    return step.refuse(errc::not_found, "there is no link to that datacenter");
  wire::Home home;
  home.set_space(change.space());
  home.set_datacenter(change.datacenter());
  home.set_origin(change.origin());
  home.set_epoch(change.epoch());
  home.set_was_home(was && (was->was_home() || was->datacenter().empty()));
  // The operator's decision covers the first claim that arrives after it.
  home.set_accepts_removals(change.accepts_removals()
                            || (was && was->accepts_removals()
                                && was->epoch() == 0
                                && was->datacenter() == change.datacenter()));
  return store(step, std::move(home));
}

applied adopt(const apply_step& step, const stored_home& was,
              const wire::HomeChange& change, std::string_view own) {
  wire::Home claim;
  claim.set_origin(change.origin());
  claim.set_epoch(change.epoch());
  if (was && !federation::supersedes(claim, change.datacenter(), *was, own))
    return step.done(0, true);
  return follow(step, was, change);
}

applied export_space(const apply_step& step, const stored_home& was,
                     const std::string& space, std::string_view own) {
  if (was)
    return was->datacenter().empty() ? step.done(0, true)
                                     : refuse_copy(step, *was);
  wire::Home home;
  home.set_space(space);
  home.set_origin(stable_hash(own, step.time_ms));
  return make_home(step, std::move(home));
}

applied unexport(const apply_step& step, const wire::Home& home) {
  if (!home.datacenter().empty())
    return refuse_copy(step, home);
  if (!home.is_marked() || !home.heir().empty())
    return step.refuse(errc::failed_precondition,
                       "the home of " + home.space() + " is being changed");
  home_table::erase(step.state, home.space());
  restart_streams(step);
  return step.done(0, true);
}

/// The row stays until all config partitions accept writes again.
applied release(const apply_step& step, const wire::Home& home) {
  if (home.datacenter().empty())
    return step.refuse(errc::failed_precondition,
                       "this datacenter is the home of " + home.space()
                           + "; to stop sharing it, run `musterctl federation "
                             "unexport --configs "
                           + home.space() + '`');
  wire::Home released;
  released.set_space(home.space());
  released.set_is_released(true);
  return store(step, std::move(released));
}

applied hand_over(const apply_step& step, wire::Home home,
                  const std::string& heir) {
  if (!home.datacenter().empty())
    return refuse_copy(step, home);
  if (home.heir() == heir)
    return step.done(0, true);
  if (!home.heir().empty())
    return step.refuse(errc::failed_precondition,
                       home.space() + " is already moving to " + home.heir());
  home.set_heir(heir);
  return store(step, std::move(home));
}

applied change_known(const apply_step& step, wire::Home home,
                     const wire::HomeChange& change) {
  const bool is_as_expected = home.epoch() == change.epoch()
                              && home.datacenter() == change.datacenter();
  switch (change.kind()) {
  case wire::HomeChange::UNEXPORT:
    return unexport(step, home);
  case wire::HomeChange::HAND_OVER:
    return hand_over(step, std::move(home), change.datacenter());
  case wire::HomeChange::PROMOTE:
    if (change.epoch() == 0 || is_as_expected)
      return make_home(step, std::move(home));
    break;
  case wire::HomeChange::RELEASE:
    if (change.epoch() == 0 || is_as_expected)
      return release(step, home);
    break;
  case wire::HomeChange::COMPARED:
    home.clear_was_home();
    home.clear_accepts_removals();
    if (is_as_expected)
      return store(step, std::move(home));
    break;
  case wire::HomeChange::MARKED:
    if (home.revision() != change.revision() || home.is_marked())
      break;
    home.set_is_marked(true);
    if (home.is_released())
      home_table::erase(step.state, home.space());
    else
      home_table::put(step.state, home.space(), home);
    if (!home.heir().empty() || home.is_released())
      restart_streams(step);
    break;
  default:
    break;
  }
  return step.done(0, true);
}

namespace_home summary_of(const wire::Home& home) {
  const auto& other =
      home.datacenter().empty() ? home.heir() : home.datacenter();
  return {.space = home.space(),
          .other_datacenter = other,
          .revision = home.revision(),
          .takes_writes = other.empty() && home.is_marked()};
}

} // namespace home_rules
} // namespace

applied change_home(const apply_step& step, const wire::HomeChange& change) {
  using namespace home_rules;
  auto was = home_table::get(step.state, change.space());
  if (was && was->is_released() && change.kind() != wire::HomeChange::MARKED)
    was.reset();
  const auto own =
      site_table::get(step.state, only_row).value_or(wire::Site{}).name();
  if (!was && count_rows(step.state, home_table_id) >= homes_max)
    return step.refuse(errc::out_of_range,
                       "at most 1000 namespaces can be exported or followed");
  if (change.kind() == wire::HomeChange::EXPORT)
    return export_space(step, was, change.space(), own);
  if (change.kind() == wire::HomeChange::ADOPT)
    return adopt(step, was, change, own);
  if (change.kind() == wire::HomeChange::FOLLOW)
    return was || !has_policy(step.state, change.space())
               ? follow(step, was, change)
               : refuse_protected(step, change.space());
  if (!was)
    return step.refuse(errc::not_found,
                       "the configs of " + change.space()
                           + " are neither exported nor followed");
  return change_known(step, *was, change);
}

std::optional<namespace_home> home_of(const state_reader& state,
                                      std::string_view space) {
  return home_table::get(state, space).transform(home_rules::summary_of);
}

std::vector<namespace_home> all_homes(const state_reader& state) {
  std::vector<namespace_home> out;
  state.scan(home_table_id, {}, [&](std::string_view, std::string_view value) {
    out.push_back(home_rules::summary_of(home_table::parse(value)));
    return true;
  });
  return out;
}

} // namespace muster::model::federated
