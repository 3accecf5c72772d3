#include "protocols/apis/bridge/api/inspection.hpp"

#include <algorithm>
#include <cmath>
#include <utility>
#include <vector>

#include "actors/api/node.hpp"
#include "protocols/apis/bridge/rules/obstacles.hpp"
#include "protocols/apis/bridge/sync/entry_sync.hpp"
#include "protocols/apis/bridge/sync/import_store.hpp"
#include "protocols/apis/bridge/sync/verification.hpp"
#include "protocols/base/async/run_all.hpp"
#include "protocols/base/async/time_slice.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/store/instance_calls.hpp"

namespace muster::bridge {

namespace {

enum class purpose : std::uint8_t { preview, verify };

/// What one service adds to a report.
struct service_report {
  bool has_instances = false;
  std::size_t remote_providers = 0, muster_providers = 0;
  std::vector<std::string> problems, skipped;
};

/// One refused request must not hide the rest of a report.
result<void> note_refusal(const error& cause, const char* action,
                          std::vector<std::string>& problems) {
  if (is_outage(cause))
    return remote_failure(cause);
  problems.push_back(std::string("cannot ") + action + ": " + cause.message);
  return {};
}

std::string describe_threshold(double threshold) {
  std::string number;
  common::json_out(number).value(threshold);
  return "its protection threshold is " + number + "; set that in Muster too";
}

async<void> inspect_service(const inspection& sides, const service_key& key,
                            const instance_list& listed, purpose goal,
                            service_report& out) {
  auto& registry = *sides.remote->registry();
  result<double> threshold = 0.0;
  if (!listed.empty())
    threshold = co_await registry.read_protection_threshold(key);
  if (!threshold)
    MUSTER_CO_TRY(
        note_refusal(threshold.error(), "read its settings", out.problems));
  const auto view = common::view_of(sides.context.node(), key.view());
  const auto own = local_originals(sides.context.node(), sides.bridge, key);
  out.has_instances = !listed.empty() || !own.empty();
  out.remote_providers = originals_in(listed).size();
  out.muster_providers = own.size();
  if (const auto theirs = threshold.value_or(0);
      theirs > 0
      && std::abs(theirs - (view ? view->definition.protect_threshold : 0))
             > 0.001)
    out.skipped.push_back(describe_threshold(theirs));
  if (goal == purpose::preview)
    out.problems.append_range(obstacles_to_copying(listed, own, sides.bridge));
  co_return result<void>();
}

void add_service(wire::Report& report, const service_key& key,
                 const service_report& service) {
  report.set_services(report.services() + (service.has_instances ? 1 : 0));
  report.set_remote_providers(static_cast<std::uint32_t>(
      report.remote_providers() + service.remote_providers));
  report.set_muster_providers(static_cast<std::uint32_t>(
      report.muster_providers() + service.muster_providers));
  for (const auto& finding : service.problems)
    add_problem(report, text_of(key), finding);
  for (const auto& finding : service.skipped)
    add_skipped(report, text_of(key), finding);
}

async<void> report_services(const inspection& sides, std::string space,
                            purpose goal, wire::Report& report) {
  auto listing = co_await sides.remote->registry()->read_all(space);
  if (!listing)
    co_return remote_failure(listing.error());
  const auto& node = sides.context.node();
  for (const auto& slot : node.services().in_space(space))
    if (is_bridged(sides.bridge, slot->key()))
      listing->try_emplace(slot->key());
  std::vector<const service_listing::value_type*> services;
  for (const auto& service : *listing)
    services.push_back(&service);
  std::vector<service_report> found(services.size());
  common::time_slice slice(node.time());
  const common::numbered_step inspect = [&](std::size_t at) -> async<void> {
    if (slice.is_over())
      co_await slice.yield();
    co_return co_await inspect_service(sides, services[at]->first,
                                       services[at]->second, goal, found[at]);
  };
  MUSTER_CO_TRY(co_await common::run_limited(services.size(), parallel_requests,
                                             inspect));
  for (std::size_t at = 0; at < services.size(); ++at)
    add_service(report, services[at]->first, found[at]);
  co_return result<void>();
}

/// Bridges do not copy gray releases, but clients get them.
async<void> report_grays(const inspection& sides, std::string scope,
                         const entry_comparison& compared,
                         wire::Report& report) {
  const auto grays = co_await sides.compare_grays(scope, compared.remote);
  if (!grays && is_outage(grays.error()))
    co_return std::unexpected(grays.error());
  if (!grays) {
    add_problem(report, scope, grays.error().message);
    co_return result<void>();
  }
  for (const auto* findings : {&grays->skipped, &grays->problems})
    for (const auto& [key, reason] : *findings)
      add_skipped(report, entry_name(sides.bridge, scope, key), reason);
  co_return result<void>();
}

std::string describe_effect(const entry_step& step) {
  const bool is_own = step.target == wire::MUSTER;
  if (step.action == entry_action::extra)
    return std::string("it exists only in ")
           + (is_own ? "Muster" : "the old system")
           + ", where it stays as a conflict";
  return std::string(is_own ? "Muster's" : "the old system's") + " version is "
         + (step.source_digest.empty() ? "removed" : "replaced")
         + (step.action == entry_action::replace ? ", and kept as a conflict"
                                                 : "")
         + (step.is_held ? ", after a confirmation" : "");
}

async<void> report_entries(const inspection& sides, std::string scope,
                           purpose goal, wire::Report& report) {
  const auto compared = co_await sides.compare(scope);
  MUSTER_CO_TRY(compared);
  auto& row = *report.add_scopes();
  row.set_name(scope);
  row.set_writable(compared->writable);
  const auto& source =
      compared->writable == wire::REMOTE ? compared->remote : compared->muster;
  row.set_entries(static_cast<std::uint32_t>(source.digests.size()));
  row.set_differences(0);
  add_findings(report, sides.bridge, scope, *compared);
  if (const auto first = source.digests.lower_bound("nacos/");
      goal == purpose::preview && sides.bridge.system() == wire::CONSUL
      && first != source.digests.end() && first->first.starts_with("nacos/"))
    add_problem(report, first->first,
                "keys below nacos/ hide Muster's configs from Consul clients, "
                "unless you have changed consul.config-prefix");
  for (const auto& step : plan_entries(*compared)) {
    if (step.action == entry_action::record)
      continue;
    row.set_differences(row.differences() + 1);
    const auto name = entry_name(sides.bridge, scope, step.key);
    if (goal == purpose::preview && !step.target_digest.empty())
      add_problem(report, name, describe_effect(step));
  }
  if (goal == purpose::verify)
    co_return result<void>();
  co_return co_await report_grays(sides, scope, *compared, report);
}

async<void> report_unlisted_namespaces(const inspection& sides,
                                       wire::Report& report) {
  const auto listed = co_await sides.remote->list_scopes();
  if (!listed)
    co_return remote_failure(listed.error());
  for (const auto& space :
       unlisted_namespaces(sides.context, sides.bridge, *listed))
    add_skipped(report, space, unlisted_namespace_advice);
  co_return result<void>();
}

async<wire::Report> report_all(const inspection& sides, purpose goal) {
  wire::Report report;
  const auto version = co_await sides.remote->check();
  if (!version)
    co_return remote_failure(version.error());
  report.set_version(to_utf8(*version));
  sides.servers.add_problems(report);
  if (sides.servers.judge().identity().empty())
    add_skipped(report, "servers",
                "they do not name the members of their cluster, so the bridge "
                "cannot tell them from those of another system");
  if (goal == purpose::preview && sides.remote->may_lack_permissions())
    add_problem(report, sides.bridge.connection().user(),
                "the user is not an administrator, so the bridge's writes may "
                "be refused");
  const auto spaces = service_namespaces(sides.bridge);
  for (const auto& space : spaces)
    MUSTER_CO_TRY(co_await report_services(sides, space, goal, report));
  if (sides.bridge.discovers_scopes())
    MUSTER_CO_TRY(co_await report_unlisted_namespaces(sides, report));
  if (!sides.bridge.skips_configs())
    for (const auto& scope : sides.bridge.scopes())
      MUSTER_CO_TRY(co_await report_entries(sides, scope.name(), goal, report));
  co_return report;
}

} // namespace

std::unexpected<error> remote_failure(const error& cause) {
  const bool is_refusal = cause.code == errc::permission_denied;
  return fail(
      errc::failed_precondition,
      "cannot use the old system: " + cause.message
          + (is_refusal
                 ? ". Check the bridge's credentials and their permissions"
                 : ". Check that it runs, and that the URL has the scheme, "
                   "port and path of its HTTP API"));
}

std::string describe_difference(const entry_step& step) {
  if (!step.source_digest.empty() && !step.target_digest.empty())
    return "its content differs";
  return step.source_digest.empty() == (step.target == wire::MUSTER)
             ? "it exists only in Muster"
             : "it exists only in the old system";
}

result<inspection> inspection::open(const supervisor& bridges,
                                    wire::Bridge bridge) {
  const auto& context = bridges.context();
  if (context.is_suspended())
    return fail(errc::failed_precondition,
                "bridges are suspended, because this cluster was restored or "
                "recovered. If the original is gone, run `musterctl resume "
                "bridges`");
  auto remote = context.connect(bridge, bridges.stop_token());
  MUSTER_TRY(remote);
  const records stored(context.node());
  auto local = stored.entries(bridge);
  return inspection{context,          std::move(bridge),
                    stored,           std::move(*remote),
                    std::move(local), bridges.stop_token()};
}

async<void> inspection::choose_servers() {
  const auto done = co_await servers.run(bridge, *remote);
  if (done)
    co_return done;
  if (servers.judge().verdicts().front().standing == server_standing::foreign)
    co_return fail(errc::failed_precondition, done.error().message);
  co_return remote_failure(done.error());
}

async<entry_comparison> inspection::compare(std::string scope) const {
  auto theirs = co_await remote->list(scope);
  if (!theirs)
    co_return remote_failure(theirs.error());
  auto ours = co_await local->list(scope);
  MUSTER_CO_TRY(ours);
  auto bases = co_await stored.bases(bridge, scope);
  MUSTER_CO_TRY(bases);
  entry_comparison sides;
  sides.remote = std::move(*theirs);
  sides.muster = std::move(*ours);
  sides.bases = std::move(*bases);
  set_direction(sides, bridge, scope);
  co_return sides;
}

async<entry_listing>
inspection::compare_grays(std::string scope,
                          const entry_listing& listed) const {
  std::vector<std::string> keys;
  keys.reserve(listed.digests.size());
  for (const auto& [key, digest] : listed.digests)
    keys.push_back(key);
  const auto theirs = co_await remote->list_grays(scope, keys);
  if (!theirs)
    co_return fail(errc::failed_precondition,
                   "cannot read the beta releases in the old system: "
                       + theirs.error().message);
  auto ours = co_await local->list_grays(scope, keys);
  MUSTER_CO_TRY(ours);
  ours->problems = differing_betas(theirs->digests, ours->digests);
  co_return ours;
}

async<wire::Report> inspection::preview() const {
  return report_all(*this, purpose::preview);
}

async<wire::Report> inspection::verify() const {
  auto report = co_await report_all(*this, purpose::verify);
  MUSTER_CO_TRY(report);
  const verification_request request;
  MUSTER_CO_TRY(
      co_await verify_bridge(context, bridge, stop, request, *report));
  co_return report;
}

} // namespace muster::bridge
