#include "protocols/apis/bridge/api/inspection.hpp"

#include <algorithm>
#include <utility>

#include "actors/api/node.hpp"
#include "protocols/apis/bridge/rules/verification.hpp"
#include "protocols/apis/bridge/sync/entry_sync.hpp"
#include "protocols/base/async/time_slice.hpp"
#include "protocols/frontend/store/instance_calls.hpp"

namespace muster::bridge {

namespace {

enum class purpose : std::uint8_t { preview, verify };

async<void> report_services(const inspection& sides, std::string space,
                            purpose goal, wire::Report& report) {
  auto listing = co_await sides.remote->registry()->read_all(space);
  if (!listing)
    co_return remote_failure(listing.error());
  const auto& node = sides.context.node();
  for (const auto& slot : node.services().in_space(space))
    if (is_bridged(sides.bridge, slot->key()))
      listing->try_emplace(slot->key());
  common::time_slice slice(node.time());
  for (const auto& service : *listing) {
    if (slice.is_over())
      co_await slice.yield();
    const auto& [key, listed] = service;
    instance_list shown;
    instance_map own;
    if (const auto view = common::view_of(node, key.view())) {
      own = originals_in(*view);
      for (const auto& host : view->hosts)
        shown.push_back(*host->shown);
    }
    if (listed.empty() && shown.empty())
      continue;
    report.set_services(report.services() + 1);
    report.set_remote_providers(
        report.remote_providers()
        + static_cast<std::uint32_t>(originals_in(listed).size()));
    report.set_muster_providers(report.muster_providers()
                                + static_cast<std::uint32_t>(own.size()));
    for (const auto& finding :
         goal == purpose::verify
             ? differences_between(listed, shown, sides.bridge)
             : obstacles_to_copying(listed, own, sides.bridge))
      add_problem(report, text_of(key), finding);
  }
  co_return result<void>();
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
  add_skipped(report, sides.bridge, scope, *compared);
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
    if (goal == purpose::verify)
      add_problem(report, name, describe_difference(step));
    else if (step.action == entry_action::replace)
      add_problem(report, name,
                  "Muster's version is replaced, and kept as a conflict");
    else if (step.action == entry_action::extra)
      add_problem(report, name,
                  "it exists only in Muster, where it stays as a conflict");
  }
  co_return result<void>();
}

/// A wrong URL would otherwise show only when the servers before it fail.
async<void> report_servers(const inspection& sides, wire::Report& report) {
  for (const auto& url : sides.bridge.connection().urls()) {
    auto single = sides.bridge;
    single.mutable_connection()->clear_urls();
    single.mutable_connection()->add_urls(url);
    const auto server = sides.context.connect(single, sides.stop);
    MUSTER_CO_TRY(server);
    if (const auto version = co_await (*server)->check(); !version)
      add_problem(report, url, version.error().message);
  }
  co_return result<void>();
}

async<wire::Report> report_all(const inspection& sides, purpose goal) {
  wire::Report report;
  const auto version = co_await sides.remote->check();
  if (!version)
    co_return remote_failure(version.error());
  report.set_version(to_utf8(*version));
  if (goal == purpose::preview && sides.bridge.connection().urls_size() > 1)
    MUSTER_CO_TRY(co_await report_servers(sides, report));
  if (goal == purpose::preview && sides.remote->may_lack_permissions())
    add_problem(report, sides.bridge.connection().user(),
                "the user is not an administrator, so the bridge's writes may "
                "be refused");
  const auto spaces = service_namespaces(sides.bridge);
  for (const auto& space : spaces)
    MUSTER_CO_TRY(co_await report_services(sides, space, goal, report));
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

async<wire::Report> inspection::preview() const {
  return report_all(*this, purpose::preview);
}

async<wire::Report> inspection::verify() const {
  return report_all(*this, purpose::verify);
}

} // namespace muster::bridge
