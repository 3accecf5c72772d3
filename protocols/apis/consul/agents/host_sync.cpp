#include "protocols/apis/consul/agents/host_sync.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/host_port.hpp"
#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/consul_acl/builtin.hpp"
#include "actors/core/model/consul/builtin.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/apis/consul/v1/acl/resolution.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"
#include "protocols/apis/consul/v1/cluster/host_agents.hpp"
#include "protocols/apis/consul/v1/services/definitions.hpp"
#include "protocols/apis/consul/v1/services/records.hpp"

namespace muster::agents {

namespace {

namespace groups = model::catalog;
using v1::action;
using v1::kind;
using v1::quote;
using v1::refuse;

constexpr unsigned conflict = 409;

bool has_live_agent(const catalog::table_snapshot& in,
                    const catalog::host& node) {
  return v1::is_host_alive(node) && v1::agent_of(in, node);
}

void refuse_conflicts(const v1::call& c, const wire::Identity& agent) {
  const auto node = c.stored->find_host(agent.node());
  if (node && node->record->id() == agent.node_id()
      && node->record->address() == agent.address()
      && !node->services.contains(catalog::server_service))
    return;
  if (node && node->services.contains(catalog::server_service))
    refuse(conflict, "the node name " + quote(agent.node())
                         + " belongs to a member of the cluster; give the "
                           "agent another node_name");
  if (node && has_live_agent(*c.stored, *node))
    refuse(conflict, "the node name " + quote(agent.node())
                         + " is in use by the agent at "
                         + node->record->address()
                         + "; stop that agent, or choose another node_name");
  if (const auto* other = v1::host_with_id(*c.stored, agent.node_id());
      other != nullptr && other != node.get() && v1::is_host_alive(*other))
    refuse(conflict,
           "the node ID " + agent.node_id() + " is in use by the node "
               + quote(other->record->name())
               + "; if this host is a clone, delete the file node-id in its "
                 "data directory");
}

/// A host that is renamed after a crash still has the ID of its failed node.
void refuse_foreign_rename(const v1::call& c, const pb::HostRecord& host) {
  const auto* former = v1::host_with_id(*c.stored, host.id());
  if (former != nullptr
      && !c.may(action::write, kind::node, former->record->name()))
    refuse(conflict, "the node ID " + host.id() + " belongs to the node "
                         + quote(former->record->name())
                         + ", which the agent's token cannot rename; remove "
                           "that node with `musterctl host remove`");
}

template <class Record>
bool has_same_content(const Record& stored, Record wanted) {
  wanted.set_create_index(stored.create_index());
  wanted.set_modify_index(stored.modify_index());
  return to_bytes(stored) == to_bytes(wanted);
}

v1::json::object parse_record(const std::string& text, v1::shape fields) {
  return v1::read_object(v1::parse_body(text), fields);
}

bool has_same_target(const pb::Probe& stored, const pb::Probe& wanted) {
  return stored.alias_host() == wanted.alias_host()
         && stored.alias_service() == wanted.alias_service();
}

/// Fills in what `apply` would, so that the check can be compared.
pb::CheckRecord read_agent_check(const v1::call& c, const catalog::host& node,
                                 const wire::Check& check,
                                 const pb::HostedServiceRecord& service) {
  auto out = v1::read_check(parse_record(check.json(), v1::check_fields));
  if (out.id() == groups::host_is_alive)
    refuse(400, "the check ID serfHealth is reserved");
  out.set_host(node.record->name());
  out.set_service_id(service.id());
  out.set_service_name(service.name());
  *out.mutable_service_tags() = service.tags();
  const auto stored = node.checks.get(out.id());
  if (!check.alias_node().empty()) {
    v1::limit_length("AliasNode", check.alias_node());
    v1::limit_length("AliasService", check.alias_service());
    out.set_type("alias");
    out.mutable_probe()->set_alias_host(check.alias_node());
    out.mutable_probe()->set_alias_service(check.alias_service());
    if (stored && has_same_target(stored->probe(), out.probe())) {
      out.set_status(stored->status());
      out.set_output(stored->output());
    } else {
      v1::authorize_alias(c, out.probe());
    }
  }
  if (stored) {
    out.set_renewals(stored->renewals());
    out.set_critical_since_ms(stored->critical_since_ms());
  }
  return out;
}

/// Returns false if the check has to be registered. A new status needs only the
/// node's token, so a service whose own token has expired still turns critical.
bool update_status(const catalog::host& node, pb::CheckRecord check,
                   pb::CatalogChange& updates) {
  const auto stored = node.checks.get(check.id());
  if (!stored)
    return false;
  if (stored->status() != check.status()
      || stored->output() != check.output()) {
    auto& update =
        *updates.mutable_batch()->add_changes()->mutable_check_update();
    update.set_host(check.host());
    update.set_id(check.id());
    update.set_status(check.status());
    update.set_output(check.output());
  }
  check.set_status(stored->status());
  check.set_output(stored->output());
  *check.mutable_service_tags() = stored->service_tags();
  return has_same_content(*stored, std::move(check));
}

/// The result is valid as long as the call's snapshot.
const catalog::host& own_node(const v1::call& c,
                              const wire::SyncRequest& request) {
  const auto node = c.stored->find_host(request.identity().node());
  if (!node)
    refuse(500, "the node was removed during the synchronization");
  return *node;
}

pb::Registration registration_on(const catalog::host& node) {
  pb::Registration out;
  *out.mutable_host() = *node.record;
  out.set_keeps_host(true);
  return out;
}

v1::reply propose_batch(pb::CatalogChange change) {
  return change.batch().changes().empty()
             ? v1::text_reply()
             : v1::after(std::move(change), v1::text_reply());
}

pb::Deregistration& add_removal(pb::CatalogChange& to,
                                const std::string& node) {
  auto& out = *to.mutable_batch()->add_changes()->mutable_deregistration();
  out.set_host(node);
  return out;
}

/// Like a new status, maintenance needs only the node's token, so that a
/// service can be drained after its own token has expired. `wanted` is null
/// outside of maintenance.
void update_maintenance(const catalog::host& node, const std::string& id,
                        const pb::CheckRecord* wanted,
                        pb::CatalogChange& updates) {
  if (wanted == nullptr) {
    if (node.checks.contains(id))
      add_removal(updates, node.record->name()).set_check_id(id);
  } else if (!update_status(node, *wanted, updates)) {
    v1::limit_record("The check", *wanted);
    auto registration = registration_on(node);
    *registration.add_checks() = *wanted;
    *updates.mutable_batch()->add_changes()->mutable_registration() =
        std::move(registration);
  }
}

} // namespace

bool use_token(v1::call& c, const std::string& secret, bool is_strict) {
  if (!c.at.acl_enabled)
    return true;
  const bool is_anonymous =
      secret.empty() || secret == model::consul::anonymous_secret;
  c.who = is_strict && is_anonymous ? nullptr : v1::resolve_token(c, secret);
  return c.who != nullptr;
}

void admit_agent(v1::call& c, const wire::Identity& agent,
                 std::span<const std::string> certified_names, bool is_strict) {
  namespace acl = consul::acl;
  const auto is_own_name = [&](const std::string& name) {
    return ascii::equal_ignoring_case(name, agent.node() + ".node."
                                                + c.at.datacenter + ".consul");
  };
  if (std::ranges::any_of(certified_names, is_own_name))
    c.who = v1::make_token(
        "certificate of " + agent.node(),
        {acl::fill_in(*acl::find_template("builtin/node"), agent.node()),
         acl::default_policy::deny},
        0);
  else if (!use_token(c, agent.token(), is_strict))
    refuse(401, "the agent's token is missing, unknown or expired; set "
                "acl.tokens.agent to a token with the node's identity");
  c.require(action::write, kind::node, agent.node());
  if (agent.node().empty() || !v1::uuid_fault(agent.node_id()).empty()
      || !parse_host(agent.address()))
    refuse(400, "an agent needs a node name, a node ID and an address");
  v1::limit_length("Node name", agent.node());
  if (!agent.datacenter().empty()
      && !ascii::equal_ignoring_case(agent.datacenter(), c.at.datacenter))
    refuse(conflict, "the agent is configured for the datacenter "
                         + quote(agent.datacenter()) + ", but this cluster is "
                         + quote(c.at.datacenter));
  refuse_conflicts(c, agent);
}

std::uint64_t fingerprint_of(const catalog::table_snapshot& in,
                             const std::string& node) {
  const auto host = in.find_host(node);
  if (!host)
    return 0;
  auto out = mix(host->record->modify_index());
  const auto add = [&out](std::uint64_t index) { out = mix(out ^ index); };
  if (const auto* agent = in.find_document(v1::host_agents, host->name))
    add(agent->record.modify_index());
  for (const auto& [id, service] : host->services)
    add(service->modify_index());
  for (const auto& [id, check] : host->checks)
    add(check->modify_index());
  return out;
}

v1::reply sync_node(v1::call& c, const wire::SyncRequest& request) {
  const auto& agent = request.identity();
  v1::limit_count("The host", static_cast<std::size_t>(request.services_size()),
                  host_entries_max, "services");
  v1::limit_count("The host", static_cast<std::size_t>(request.checks_size()),
                  host_entries_max, "checks");
  v1::limit_length("The version", request.version());
  pb::HostRecord host;
  host.set_name(agent.node());
  host.set_id(groups::lower(agent.node_id()));
  host.set_address(agent.address());
  *host.mutable_meta() = request.meta();
  *host.mutable_tagged_addresses() = request.tagged_addresses();
  v1::limit_record("The node", host);
  refuse_foreign_rename(c, host);
  v1::authorize_host_write(c, host);

  pb::CatalogChange change;
  auto& batch = *change.mutable_batch();
  const auto known = c.stored->find_host(host.name());
  if (known && known->record->id() != host.id()) {
    // Only a node without an ID can get another one.
    auto& release = *batch.add_changes()->mutable_registration();
    *release.mutable_host() = host;
    release.mutable_host()->clear_id();
  }
  if (!known || !has_same_content(*known->record, host)) {
    auto& registration = *batch.add_changes()->mutable_registration();
    *registration.mutable_host() = host;
    *registration.add_checks() = catalog::alive_check(host.name());
    registration.set_keeps_status(true);
  }
  // In the same batch, so that a node never passes without being watched.
  if (!known || known->record->id() != host.id()
      || !v1::agent_of(*c.stored, *known))
    *batch.add_changes() = v1::write_agent(
        host.name(), v1::host_agent{host.id(), request.version()});
  return propose_batch(std::move(change));
}

v1::reply sync_service(v1::call& c, const wire::SyncRequest& request,
                       const wire::Service& service, wanted_ids& wanted) {
  const auto& node = own_node(c, request);
  auto record =
      v1::read_service(parse_record(service.json(), v1::service_fields), 400);
  wanted.services.insert(record.id());
  if (record.id() == catalog::server_service)
    refuse(400, "the service ID consul is reserved");
  v1::limit_count("The service",
                  static_cast<std::size_t>(service.checks_size()),
                  v1::registered_checks_max, "checks");
  record.set_host(node.record->name());
  const auto stored = node.services.get(record.id());
  if (stored && stored->address() == record.address())
    record.set_resolved_address(stored->resolved_address());
  if (stored && record.enable_tag_override())
    *record.mutable_tags() = stored->tags();

  auto registration = registration_on(node);
  registration.set_replaces_checks(true);
  const auto maintenance_id = "_service_maintenance:" + record.id();
  const pb::CheckRecord* maintenance = nullptr;
  bool is_current = stored && has_same_content(*stored, record);
  pb::CatalogChange updates;
  for (const auto& check : service.checks()) {
    // GCC takes protobuf's move assignment from a temporary for a read of
    // uninitialized memory.
    const auto check_record = read_agent_check(c, node, check, record);
    const auto& added = *registration.add_checks() = check_record;
    if (added.id() == maintenance_id)
      maintenance = &added;
    else
      is_current = update_status(node, added, updates) && is_current;
  }
  if (stored)
    update_maintenance(node, maintenance_id, maintenance, updates);
  const auto& stored_checks = node.checks_by_service.get(record.id());
  if (is_current
      && std::cmp_equal(stored_checks.size()
                            - (stored_checks.contains(maintenance_id) ? 1 : 0),
                        service.checks_size()
                            - (maintenance != nullptr ? 1 : 0)))
    return propose_batch(std::move(updates));
  try {
    v1::authorize_service_write(c, record);
    for (const auto& check : registration.checks())
      v1::authorize_check_write(c, check);
  } catch (const v1::refused& why) {
    if (updates.batch().changes().empty())
      throw;
    return v1::after(std::move(updates), v1::text_reply(why.text, why.status));
  }
  *registration.add_services() = std::move(record);
  return v1::register_all(c, std::move(registration), v1::text_reply());
}

v1::reply sync_check(v1::call& c, const wire::SyncRequest& request,
                     const wire::Check& check, wanted_ids& wanted) {
  const auto& node = own_node(c, request);
  auto registration = registration_on(node);
  const auto& record = *registration.add_checks() =
      read_agent_check(c, node, check, {});
  wanted.checks.insert(record.id());
  if (pb::CatalogChange updates; update_status(node, record, updates))
    return propose_batch(std::move(updates));
  v1::authorize_check_write(c, record);
  return v1::register_all(c, std::move(registration), v1::text_reply());
}

v1::reply finish_sync(v1::call& c, const wire::SyncRequest& request,
                      const wanted_ids& wanted, std::size_t refused) {
  const auto& node = own_node(c, request);
  const auto& name = node.record->name();
  pb::CatalogChange change;
  // Programs that bypass the agent own what they have registered.
  for (const auto& [id, service] : node.services)
    if (!service->by_agent() && !wanted.services.contains(id))
      add_removal(change, name).set_service_id(id);
  for (const auto& [id, check] : node.checks_by_service.get({}))
    if (!check->by_agent() && id != groups::host_is_alive
        && !wanted.checks.contains(id))
      add_removal(change, name).set_check_id(id);
  if (!v1::is_host_alive(node)) {
    auto registration = registration_on(node);
    *registration.add_checks() = catalog::alive_check(name);
    *change.mutable_batch()->add_changes()->mutable_registration() =
        std::move(registration);
  }
  const v1::host_agent agent{node.record->id(), request.version(),
                             static_cast<std::int64_t>(refused)};
  if (v1::agent_of(*c.stored, node) != agent)
    *change.mutable_batch()->add_changes() = v1::write_agent(name, agent);
  return propose_batch(std::move(change));
}

void describe_result(const catalog::table_snapshot& in, const std::string& node,
                     wire::SyncResponse& to) {
  to.set_fingerprint(fingerprint_of(in, node));
  const auto host = in.find_host(node);
  if (!host)
    return;
  for (const auto& [id, service] : host->services)
    if (service->enable_tag_override() && !service->by_agent()) {
      auto& entry = *to.add_overridden_tags();
      entry.set_service_id(id);
      *entry.mutable_tags() = service->tags();
    }
  for (const auto& [id, check] : host->checks)
    if (check->has_probe() && !check->by_agent()) {
      auto& entry = *to.add_aliases();
      entry.set_check_id(id);
      entry.set_status(static_cast<std::uint32_t>(check->status()));
      entry.set_output(check->output());
    }
}

pb::CatalogChange remove_node(const std::string& node) {
  pb::CatalogChange out;
  add_removal(out, node);
  *out.mutable_batch()->add_changes() = v1::write_agent(node, std::nullopt);
  return out;
}

} // namespace muster::agents
