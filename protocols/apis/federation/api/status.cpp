#include "protocols/apis/federation/api/status.hpp"

#include <utility>
#include <vector>

#include <prometheus/collectable.h>

#include "actors/core/base/utc_text.hpp"
#include "actors/core/federation/peers.hpp"
#include "protocols/base/metrics/metric_list.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::federation {

namespace {
namespace reporting {

using common::json_out;

std::string_view state_of(const site& here, const wire::Link& link) {
  if (link.is_removed())
    return "removing";
  if (here.is_suspended())
    return "suspended";
  if (link.progress().is_stale())
    return "stale";
  return here.is_connected(link.progress()) ? "connected" : "disconnected";
}

void write_link(json_out& out, const site& here, const wire::Link& link) {
  const auto& progress = link.progress();
  out.object()
      .member("name", link.name())
      .member("state", state_of(here, link))
      .member("lagMs", here.lag_ms(progress))
      .member("roundTripMs", progress.round_trip_ms())
      .member("takesRequests", progress.forwards_requests())
      .member("entries", progress.entries())
      .member("comparisons", progress.comparisons())
      .member("error", progress.error());
  out.key("addresses").values(link.addresses());
  out.key("problems").values(progress.problems());
  out.end();
}

// Each member reports the warnings, and equal texts are shown once. So a text
// must depend only on stored records.
using warning_list = std::vector<common::warning>;

std::string command(const std::string& words) {
  return "`musterctl federation " + words + '`';
}

common::warning outage_warning(const site& here, const wire::Link& link) {
  const auto& progress = link.progress();
  const auto age = std::string(", and its data is ")
                   + (progress.is_stale() ? "stale, " : "") + "from "
                   + rfc3339_millis(progress.synced_ms());
  if (here.is_connected(progress))
    return {"federation_link_down",
            "the link to " + link.name() + " is catching up" + age};
  return {"federation_link_down",
          "the link to " + link.name() + " is down" + age
              + (progress.error().empty() ? "" : ": " + progress.error())
              + ". If that datacenter is gone for good, run "
              + command("remove " + link.name())};
}

common::warning newcomer_warning(const wire::Link& link,
                                 const wire::Peer& newcomer) {
  const auto& name = link.name();
  const auto start = "a cluster at " + address_list(newcomer.addresses())
                     + " claims to be " + name;
  if (newcomer.identity() != link.identity())
    return {"federation_identity_changed",
            start
                + ", but has another identity, as after a restore or a "
                  "recovery. Nothing is exchanged with it. Stop it, or if it "
                  "replaces the original, run "
                + command("confirm " + name)};
  return {"federation_address_changed",
          start + ", which is known at " + address_list(link.addresses())
              + ". Stop it if it is a clone, and give all members of " + name
              + " the same federation.advertise. If it has moved, run "
              + command("confirm " + name)};
}

common::warning held_warning(const wire::Link& link,
                             const wire::HeldRemoval& held) {
  const auto& space = held.space();
  return {"federation_removal_held",
          link.name() + " lacks " + std::to_string(held.removals()) + " of the "
              + std::to_string(held.configs()) + " configs of " + space
              + ", and they are still served here. To keep them, run "
              + command("promote " + space + " --force")
              + ". To remove them, run "
              + command("follow " + space + " --home " + link.name())};
}

void add_link_warnings(const site& here, const wire::State& state,
                       const wire::Link& link, warning_list& out) {
  const auto& progress = link.progress();
  if (progress.is_stale() || !here.is_connected(progress))
    out.push_back(outage_warning(here, link));
  if (const auto* newcomer = recent_newcomer(link, here.now_ms()))
    out.push_back(newcomer_warning(link, *newcomer));
  for (const auto& held : progress.held())
    if (const auto* home = find_home(state, held.space());
        home != nullptr && home->datacenter() == link.name())
      out.push_back(held_warning(link, held));
  for (const auto& problem : progress.problems())
    out.push_back({"federation_not_copied", problem});
}

void add_home_warnings(const wire::State& state, const wire::Home& home,
                       warning_list& out) {
  const auto& space = home.space();
  const auto promote = command("promote " + space + " --force");
  if (!home.heir().empty())
    out.push_back({"federation_home_moving",
                   "the namespace " + space
                       + " takes no writes while it moves to " + home.heir()
                       + ". To cancel the move, run " + promote});
  else if (!home.datacenter().empty()
           && find_link(state, home.datacenter()) == nullptr)
    out.push_back(
        {"federation_home_unlinked",
         "the namespace " + space + " is a copy from " + home.datacenter()
             + ", which is not linked. To write it here, run " + promote});
}

warning_list warnings_of(const site& here, const wire::State& state,
                         std::size_t conflicts) {
  warning_list out;
  if (const auto named = here.check_name(state);
      !named && !state.links().empty())
    out.push_back({"federation_name_mismatch",
                   named.error().message + ". Restart it with "
                       + "--muster.datacenter=" + state.site().name()});
  for (const auto& link : state.links())
    if (!link.is_removed() && !here.is_suspended())
      add_link_warnings(here, state, link, out);
  for (const auto& home : state.homes())
    add_home_warnings(state, home, out);
  if (conflicts != 0)
    out.push_back({"federation_conflicts",
                   "the home of a namespace has replaced versions of configs "
                   "that it had not seen. List them with "
                       + command("conflicts") + ", and then run "
                       + command("conflicts apply ID") + " or "
                       + command("conflicts --discard ID")});
  return out;
}

void collect_metrics(const site& here, common::metric_list& out) {
  const auto number = [](auto value) { return static_cast<double>(value); };
  out.gauge("muster_federation_conflicts",
            "Replaced local writes that are kept for the operator",
            number(here.conflicts.load()));
  const auto state = here.state.load();
  for (const auto& link : state->links()) {
    if (link.is_removed())
      continue;
    const common::metric_labels of{{"datacenter", link.name()}};
    const auto& has = link.progress();
    out.gauge("muster_federation_connected",
              "1 while this cluster follows the datacenter",
              number(here.is_connected(has)), of);
    out.gauge("muster_federation_stale",
              "1 while the datacenter's data is marked as stale",
              number(has.is_stale()), of);
    out.gauge("muster_federation_lag_seconds",
              "Time since the copy was last known to be complete",
              number(here.lag_ms(has)) / 1000, of);
    out.gauge("muster_federation_problems",
              "Namespaces and entries that cannot be copied",
              number(has.problems_size()), of);
    out.counter("muster_federation_entries_total",
                "Services and configs that this cluster has received",
                number(has.entries()), of);
    out.counter("muster_federation_comparisons_total",
                "Comparisons of the copy with its home",
                number(has.comparisons()), of);
  }
}

} // namespace reporting
} // namespace

std::string status_json(const site& here, const wire::State& state,
                        std::optional<std::size_t> conflicts) {
  using namespace reporting;
  std::string json;
  json_out out(json);
  out.object().member("datacenter", here.name);
  out.member("suspended", here.is_suspended());
  out.key("addresses").values(here.addresses());
  out.key("services").values(state.site().services());
  out.member("takesRequests", state.site().forwards_requests());
  out.key("links").array();
  for (const auto& link : state.links())
    write_link(out, here, link);
  out.end().key("namespaces").array();
  for (const auto& home : state.homes())
    if (!home.is_released())
      out.object()
          .member("namespace", home.space())
          .member("home",
                  home.datacenter().empty() ? here.name : home.datacenter())
          .member("movingTo", home.heir())
          .end();
  out.end();
  if (conflicts)
    out.member("conflicts", *conflicts);
  out.key("warnings").array();
  // The node's own warnings have this one for all integrations.
  if (here.is_suspended())
    out.value("the links are suspended, because this cluster was restored or "
              "recovered. If the original is gone, run `musterctl resume "
              "federation`");
  for (const auto& one : warnings_of(here, state, conflicts.value_or(0)))
    out.value(one.message);
  out.end().end();
  return json;
}

std::shared_ptr<prometheus::Collectable> make_metrics(site_ptr here) {
  return common::make_collector(
      [source = std::move(here)](common::metric_list& out) {
        reporting::collect_metrics(*source, out);
      });
}

common::warning_source make_warnings(const site_ptr& here) {
  return [weak = std::weak_ptr(here)](reporting::warning_list& to) {
    const auto alive = weak.lock();
    if (!alive || alive->stopping.stop_requested())
      return;
    const auto state = alive->state.load();
    for (auto& one : reporting::warnings_of(*alive, *state, alive->conflicts))
      to.push_back(std::move(one));
  };
}

} // namespace muster::federation
