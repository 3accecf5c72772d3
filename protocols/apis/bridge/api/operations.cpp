#include "protocols/apis/bridge/api/operations.hpp"

#include <algorithm>
#include <limits>
#include <tuple>
#include <utility>

#include "actors/core/base/http_url.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/model/bridge/domain.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/apis/bridge/api/monitoring.hpp"
#include "protocols/apis/bridge/rules/cutover.hpp"
#include "protocols/apis/bridge/sync/blockers.hpp"
#include "protocols/apis/bridge/sync/verification.hpp"
#include "protocols/base/async/delay.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::bridge {

namespace {

constexpr std::size_t name_bytes_max = 128;
constexpr int shared_groups_max = 100;
constexpr milliseconds confirmation_timeout{15'000};

std::unexpected<error> invalid(std::string message) {
  return fail(errc::invalid_argument, std::move(message));
}

void complete_urls(wire::Bridge& bridge) {
  auto* urls = bridge.mutable_connection()->mutable_urls();
  for (auto& text : *urls) {
    text = std::string(common::trim(text));
    if (!text.contains("://"))
      text.insert(0, "http://");
    text.erase(text.find_last_not_of('/') + 1);
    if (const auto url = parse_http_url(text);
        bridge.system() == wire::NACOS && url && url->path == "/")
      text += "/nacos";
  }
}

/// Names the first few of them.
std::string list_some(std::vector<std::string> names) {
  constexpr std::size_t names_max = 10;
  if (names.size() > names_max) {
    names.resize(names_max);
    names.emplace_back("and others");
  }
  return join(names, ", ");
}

result<void> add_scope(const node_context& context, wire::Bridge& bridge,
                       const std::string& requested) {
  const auto& kind = kind_of(bridge.system());
  const auto name = kind.normalize_scope(requested);
  if (kind.check_scope != nullptr)
    MUSTER_TRY(kind.check_scope(name, context.environments));
  if (model::bridge_domain::covers(bridge, name))
    return invalid('"' + name + "\" overlaps another scope of this bridge");
  if (bridge.scopes_size() == model::bridge_domain::scopes_max)
    return invalid("a bridge can have at most 1000 namespaces or prefixes");
  bridge.add_scopes()->set_name(name);
  return {};
}

/// Validates what the caller has sent, and sets the other fields.
result<void> prepare(const node_context& context, wire::Bridge& bridge) {
  MUSTER_TRY(check_system(bridge.system()));
  bridge.clear_phase();
  bridge.clear_identity();
  bridge.set_id(bridge.name() + '-'
                + accounts::random_letters("0123456789abcdef", 6));
  bridge.set_discovers_scopes(bridge.system() == wire::NACOS
                              && bridge.scopes().empty());
  if (!kind_of(bridge.system()).has_services)
    bridge.set_skips_services(true);
  complete_urls(bridge);
  auto change = change_of(bridge);
  *change.mutable_add() = bridge;
  MUSTER_TRY(model::bridge_domain::check(change));
  if (bridge.skips_services() && bridge.skips_configs())
    return invalid("the bridge would copy neither services nor configs");
  if (bridge.system() == wire::CONSUL
      && !(context.serves_consul
           && (context.shares_services || bridge.skips_services())))
    return invalid("a bridge to Consul needs the settings consul.enabled and "
                   "consul.share-services");
  if (bridge.shared_groups_size()
      > (bridge.system() == wire::NACOS ? shared_groups_max : 0))
    return invalid("only a bridge to Nacos has shared groups, at most 100");
  for (const auto& group : bridge.shared_groups())
    if (group.empty() || group.size() > name_bytes_max || group.contains('/'))
      return invalid('"' + group + "\" is not the name of a group");
  bridge.clear_scopes();
  for (const auto& scope : change.add().scopes())
    MUSTER_TRY(add_scope(context, bridge, scope.name()));
  return {};
}

/// Adds the remote side's scopes if none is named. Returns what to warn of.
async<wire::Report> complete_scopes(inspection& sides) {
  auto& bridge = sides.bridge;
  const auto listed = co_await sides.remote->list_scopes();
  if (!listed)
    co_return remote_failure(listed.error());
  wire::Report findings;
  // Services can be in a namespace that was never created.
  if (bridge.system() == wire::NACOS)
    for (const auto& scope : bridge.scopes())
      if (std::ranges::count(*listed, scope.name()) == 0)
        add_problem(findings, scope.name(),
                    "Nacos lists no namespace with this ID");
  if (bridge.scopes().empty())
    for (const auto& name : *listed)
      if (const auto added = add_scope(sides.context, bridge, name); !added)
        add_problem(findings, name, added.error().message);
  if (bridge.scopes().empty())
    co_return invalid(findings.problems().empty()
                          ? "the old system has nothing to copy"
                          : findings.problems(0).message());
  co_return findings;
}

result<void> check_active(const wire::Bridge& bridge) {
  if (bridge.phase() != wire::Bridge::ACTIVE)
    return fail(errc::failed_precondition, "the bridge is being removed");
  return {};
}

std::unexpected<error> not_equal(const wire::Bridge& bridge,
                                 const std::string& subject,
                                 const std::string& difference) {
  return fail(errc::failed_precondition,
              "the two sides are not equal, so nothing was changed. " + subject
                  + ": " + difference + ". See `musterctl bridge verify "
                  + bridge.name() + '`');
}

/// An operator who has named one of several systems by mistake must notice.
async<void> require_one_system(inspection& sides) {
  MUSTER_CO_TRY(co_await sides.choose_servers());
  for (int at = 0; const auto& verdict : sides.servers.judge().verdicts())
    if (const auto& url = sides.bridge.connection().urls(at++);
        verdict.standing == server_standing::foreign)
      co_return fail(errc::failed_precondition, url + ": " + verdict.reason);
  co_return result<void>();
}

/// Also stores the bases, or the first write after the cutover could take a
/// version that was just copied for a conflict.
async<void> check_equal(const inspection& sides,
                        const cutover_plan::move& moved) {
  const auto compared = co_await sides.compare(moved.scope);
  MUSTER_CO_TRY(compared);
  auto change = change_of(sides.bridge);
  change.mutable_bases()->set_scope(moved.scope);
  for (const auto& step : plan_entries(*compared)) {
    if (moved.name != moved.scope && !step.key.starts_with(moved.name))
      continue;
    if (step.action != entry_action::record)
      co_return not_equal(sides.bridge,
                          entry_name(sides.bridge, moved.scope, step.key),
                          describe_difference(step));
    if (change.bases().digests_size() == 1'000)
      continue;
    auto& base = *change.mutable_bases()->add_digests();
    base.set_key(step.key);
    base.set_digest(step.source_digest);
  }
  if (change.bases().digests().empty())
    co_return result<void>();
  co_return co_await sides.stored.write(change);
}

async<void> check_cutover(inspection& sides, const cutover_plan& plan) {
  MUSTER_CO_TRY(co_await sides.choose_servers());
  // It can take a while, so it comes before the entries are compared.
  verification_request request;
  request.scopes = plan.names();
  wire::Report report;
  MUSTER_CO_TRY(co_await verify_bridge(sides.context, sides.bridge, sides.stop,
                                       request, report));
  if (!report.problems().empty())
    co_return not_equal(sides.bridge, report.problems(0).subject(),
                        report.problems(0).message());
  for (const auto& moved : plan.moves)
    MUSTER_CO_TRY(co_await check_equal(sides, moved));
  co_return result<void>();
}

async<wire::BridgeStatus> status_of(supervisor& bridges,
                                    const wire::Bridge& bridge) {
  const std::string no_filter;
  const auto all = co_await read_status(bridges, no_filter);
  MUSTER_CO_TRY(all);
  for (const auto& status : all->bridges())
    if (status.id() == bridge.id())
      co_return status;
  co_return fail(errc::not_found, "the bridge has been removed");
}

/// A confirmation is not stored, so it has succeeded only once it has had its
/// effect. This waits for as long as the bridge makes progress.
async<void> await_confirmed(supervisor& bridges, const wire::Bridge& bridge,
                            std::string run_id) {
  const auto& context = bridges.context();
  auto left = std::numeric_limits<std::uint32_t>::max();
  for (auto until = context.now() + confirmation_timeout;
       context.now() < until;) {
    const auto status = co_await status_of(bridges, bridge);
    if (!status || status->run_id() != run_id)
      break;
    if (status->unfinished_confirmations() == 0)
      co_return result<void>();
    if (status->unfinished_confirmations() < left)
      until = context.now() + confirmation_timeout;
    left = status->unfinished_confirmations();
    co_await common::delay_until(context.now() + milliseconds{200});
  }
  co_return fail(errc::deadline_exceeded,
                 "the confirmed changes may not all have been carried out. "
                 "The bridge keeps trying, but a new leader holds them again; "
                 "see `musterctl bridge status "
                     + bridge.name() + '`');
}

} // namespace

async<wire::Report> add_bridge(const supervisor& bridges, wire::Bridge bridge,
                               bool is_dry_run) {
  MUSTER_CO_TRY(prepare(bridges.context(), bridge));
  if (!frontend::is_upgrade_complete(bridges.context().node(),
                                     model::bridge_domain::command_set))
    co_return fail(errc::failed_precondition,
                   "upgrade all members before you add a bridge");
  auto sides = inspection::open(bridges, std::move(bridge));
  MUSTER_CO_TRY(sides);
  MUSTER_CO_TRY(co_await require_one_system(*sides));
  const auto& added = sides->bridge;
  const auto findings = co_await complete_scopes(*sides);
  MUSTER_CO_TRY(findings);
  const wire::Read all;
  const auto existing = co_await sides->stored.read(all);
  MUSTER_CO_TRY(existing);
  for (const auto& other : existing->bridges())
    MUSTER_CO_TRY(model::bridge_domain::check_coexistence(added, other));
  auto report = co_await sides->preview();
  MUSTER_CO_TRY(report);
  for (const auto& finding : findings->problems())
    add_problem(*report, finding.subject(), finding.message());
  if (is_dry_run)
    co_return report;
  if (added.system() == wire::NACOS)
    for (const auto& scope : added.scopes())
      MUSTER_CO_TRY(co_await sides->stored.create_namespace(scope.name()));
  auto change = change_of(added);
  *change.mutable_add() = added;
  MUSTER_CO_TRY(co_await sides->stored.write(change));
  // If this fails, the bridge records what it finds when it starts.
  system_identity none;
  std::ignore =
      co_await sides->servers.store_identity(sides->stored, added, none);
  co_return report;
}

async<wire::Report> update_connection(const supervisor& bridges,
                                      wire::Bridge bridge,
                                      update_request request) {
  auto& wanted = request.connection;
  if (const auto& known = bridge.connection(); wanted.urls().empty()) {
    *wanted.mutable_urls() = known.urls();
    if (wanted.ca().empty())
      wanted.set_ca(known.ca());
    if (wanted.certificate().empty() && wanted.key().empty()) {
      wanted.set_certificate(known.certificate());
      wanted.set_key(known.key());
    }
    if (wanted.user().empty())
      wanted.set_user(known.user());
    if (wanted.secret().empty())
      wanted.set_secret(known.secret());
  }
  *bridge.mutable_connection() = std::move(wanted);
  complete_urls(bridge);
  system_identity stored(bridge.identity().begin(), bridge.identity().end());
  if (request.is_new_system)
    bridge.clear_identity();
  auto sides = inspection::open(bridges, bridge);
  MUSTER_CO_TRY(sides);
  MUSTER_CO_TRY(co_await require_one_system(*sides));
  // A list of namespaces would not show missing permissions.
  auto report = co_await sides->preview();
  if (!report || request.is_dry_run)
    co_return report;
  MUSTER_CO_TRY(
      co_await sides->servers.store_identity(sides->stored, bridge, stored));
  auto change = change_of(bridge);
  *change.mutable_connection() = bridge.connection();
  MUSTER_CO_TRY(co_await sides->stored.write(change));
  co_return report;
}

async<std::string> cut_over(const supervisor& bridges, wire::Bridge bridge,
                            cutover_request request) {
  MUSTER_CO_TRY(check_system(bridge.system()));
  MUSTER_CO_TRY(check_active(bridge));
  if (bridge.skips_configs())
    co_return invalid("the bridge copies only services, which need no cutover");
  const auto& kind = kind_of(bridge.system());
  for (auto& name : request.scopes)
    name = kind.normalize_scope(name);
  const auto plan =
      plan_cutover(bridge, request.scopes, request.writable, kind.has_prefixes);
  MUSTER_CO_TRY(plan);
  auto change = change_of(bridge);
  change.mutable_cut_over()->mutable_scopes()->Add(plan->scopes.begin(),
                                                   plan->scopes.end());
  auto reversed = plan->names();
  if (!request.is_forced && !reversed.empty()) {
    auto sides = inspection::open(bridges, bridge);
    MUSTER_CO_TRY(sides);
    MUSTER_CO_TRY(co_await check_cutover(*sides, *plan));
  }
  const records stored(bridges.context().node());
  MUSTER_CO_TRY(co_await stored.write(change));
  // The leader does this too, but the caller may publish right away.
  if (protects_namespaces(bridge))
    for (const auto& scope : change.cut_over().scopes())
      MUSTER_CO_TRY(co_await stored.update_protection(bridge, scope.name()));
  const std::string side =
      request.writable == wire::MUSTER ? "Muster" : "the old system";
  if (reversed.empty())
    co_return side + " is already the writable side, so nothing was changed";
  std::ranges::replace(reversed, std::string(), std::string("all keys"));
  co_return side + " is now the writable side of " + list_some(reversed);
}

async<std::string> confirm_changes(supervisor& bridges, wire::Bridge bridge,
                                   std::string subject) {
  const auto status = co_await status_of(bridges, bridge);
  MUSTER_CO_TRY(status);
  // A bridge that is starting knows only some of its holds.
  result<wire::BridgeStatus> released;
  if (status->held_removals() > 0 && status->state() != "starting")
    released = co_await release_holds(bridges, bridge.id(), subject);
  MUSTER_CO_TRY(released);
  if (released->held_removals() > 0) {
    MUSTER_CO_TRY(
        co_await await_confirmed(bridges, bridge, released->run_id()));
    co_return "changes confirmed: " + std::to_string(released->held_removals())
        + " (" + list_some({released->held().begin(), released->held().end()})
        + ')';
  }
  if (status->state() != "running")
    co_return fail(errc::failed_precondition,
                   "the bridge is " + status->state()
                       + ", so it does not know what needs a confirmation");
  if (!subject.empty())
    co_return fail(errc::not_found,
                   "no change of \"" + subject
                       + "\" waits for confirmation; see `musterctl bridge "
                         "status "
                       + bridge.name() + '`');
  co_return "no change waits for confirmation, so nothing was changed";
}

async<void> start_removal(supervisor& bridges, wire::Bridge bridge,
                          removal_request request) {
  if (bridges.context().is_suspended() && !request.abandons_remote)
    co_return fail(errc::failed_precondition,
                   "bridges are suspended. Use --abandon to leave the old "
                   "system as it is, or run `musterctl resume bridges`");
  if (!request.is_forced) {
    const auto status = co_await status_of(bridges, bridge);
    MUSTER_CO_TRY(status);
    // An operator abandons a system that is dead or belongs to another
    // cluster. That is no reason to skip the checks of one that works.
    if (!request.abandons_remote
        || (status->state() != "failing" && status->state() != "suspended"))
      MUSTER_CO_TRY(check_removal(*status, request.have_consumers_moved));
  }
  auto change = change_of(bridge);
  change.set_phase(request.abandons_remote ? wire::Bridge::DETACHED
                                           : wire::Bridge::REMOVING);
  const records stored(bridges.context().node());
  co_return co_await stored.write(change);
}

} // namespace muster::bridge
