#include "protocols/apis/consul/v1/cluster/servers.hpp"

#include <algorithm>
#include <vector>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {

/// A check of the `consul` service that exists while its member is unavailable.
/// A critical `serfHealth` would also end the sessions on the member's machine
/// and take its services out of DNS, although other members still serve them.
constexpr std::string_view member_check_id = "memberHealth";
/// In the metadata of the `consul` service if settings define the node's ID or
/// metadata, so that their removal is noticed after a restart.
constexpr const char* configured_node_key = "configured_node";

std::string default_server_id(const cluster::member& one) {
  return uuid_of("member " + one.address());
}

std::string usual_name(const cluster::member& one) {
  return "muster-" + catalog::host_name_of(one.host);
}

pb::HostedServiceRecord server_record(const cluster::member& of) {
  pb::HostedServiceRecord out;
  out.set_id(std::string(catalog::server_service));
  out.set_name(out.id());
  out.set_port(of.cluster_port);
  out.set_weight_passing(1);
  out.set_weight_warning(1);
  out.mutable_meta()->insert({{"version", std::string(emulated_consul_version)},
                              {"raft_version", "3"},
                              {"non_voter", "false"},
                              {"read_replica", "false"}});
  return out;
}

/// Returns a stored instance's node, which is valid as long as `c.stored`.
const catalog::host& node_with(const call& c, const catalog::instance& one) {
  return *c.stored->find_host(one.on->name);
}

/// Returns null if the node does not have the `consul` service.
const pb::HostedServiceRecord* server_service_on(const catalog::host& node) {
  const auto found = node.services.find(catalog::server_service);
  return found != node.services.end()
                 && found->second->name() == catalog::server_service
             ? found->second.get()
             : nullptr;
}

/// Of the members that share a node, only one has registered it.
bool is_registered_by(const catalog::host& node, const cluster::member& one) {
  const auto* service = server_service_on(node);
  return service != nullptr && node.record->address() == one.host
         && service->port() == one.cluster_port;
}

/// Returns null if no current member has registered the node.
const cluster::member* registrant_of(const catalog::host& node,
                                     const cluster::member_list& members) {
  for (const auto& each : members.all)
    if (is_registered_by(node, each))
      return &each;
  return nullptr;
}

bool is_configured_node(const catalog::host& node) {
  const auto* service = server_service_on(node);
  return service != nullptr && service->meta().contains(configured_node_key);
}

bool has_node_settings(const call& c) {
  return !c.at.node_id.empty() || !c.at.node_meta.empty();
}

/// Returns the node that has this ID under a name other than `name`, or null.
const catalog::host* other_node_with_id(const call& c, const std::string& id,
                                        std::string_view name) {
  const catalog::host* out = nullptr;
  if (const auto own = c.stored->find_host(name);
      own && own->record->id() == id)
    return out;
  c.stored->hosts_by_id(id, [&](const catalog::host& one) {
    if (one.record->id() == id)
      out = &one;
    return out == nullptr;
  });
  return out;
}

pb::Deregistration& add_removal(pb::CatalogBatch& to,
                                const catalog::host& node) {
  auto& out = *to.add_changes()->mutable_deregistration();
  out.set_host(node.record->name());
  return out;
}

/// Only a node without an ID can get another one. This step also makes the
/// batch fail, instead of replacing a node that has just taken the ID.
void release_id(pb::CatalogBatch& to, const call& c,
                const pb::HostRecord& host) {
  if (const auto* renamed = other_node_with_id(c, host.id(), host.name()))
    add_removal(to, *renamed);
  auto& what = *to.add_changes()->mutable_registration();
  *what.mutable_host() = host;
  what.mutable_host()->clear_id();
}

void add_own_node(pb::CatalogBatch& to, const call& c,
                  const pb::HostRecord& host) {
  auto& what = *to.add_changes()->mutable_registration() = on_agent(host);
  what.set_keeps_host(false);
  auto& service = *what.add_services();
  service = server_record(c.cluster().members->own());
  if (has_node_settings(c))
    (*service.mutable_meta())[configured_node_key] = "true";
}

bool has_same_id_and_meta(const pb::HostRecord& a, const pb::HostRecord& b) {
  return a.id() == b.id() && a.meta().size() == b.meta().size()
         && std::ranges::all_of(a.meta(), [&b](const auto& pair) {
              const auto other = b.meta().find(pair.first);
              return other != b.meta().end() && other->second == pair.second;
            });
}

void update_own_node(pb::CatalogBatch& to, const call& c,
                     const cluster::member_list& members) {
  const auto& self = members.own();
  auto host = own_host(c);
  const auto known = c.stored->find_host(host.name());
  const auto* registrant = known ? registrant_of(*known, members) : nullptr;
  const bool is_complete =
      registrant != nullptr && known->checks.contains(groups::host_is_alive);
  const bool follows_settings =
      has_node_settings(c) || (known && is_configured_node(*known));
  // Members that were given one name must not take it from each other.
  if (is_complete && (registrant->id != self.id || !follows_settings))
    return;
  if (follows_settings) {
    host.set_id(c.at.node_id.empty() || !node_id_conflict(c).empty()
                    ? default_server_id(self)
                    : c.at.node_id);
    if (is_complete && has_same_id_and_meta(host, *known->record)
        && is_configured_node(*known) == has_node_settings(c))
      return;
    release_id(to, c, host);
  }
  add_own_node(to, c, host);
}

/// After a change of both its name and its ID, a member has two nodes.
void remove_former_nodes(pb::CatalogBatch& to, const call& c,
                         const cluster::member& self,
                         const catalog::service& servers) {
  const auto name = own_host(c).name();
  for (const auto& each : servers.instances)
    if (const auto& node = node_with(c, each);
        is_registered_by(node, self)
        && node.record->meta().contains(std::string(catalog::server_key))
        && !common::same_letters(node.name, name))
      add_removal(to, node).set_service_id(
          std::string(catalog::server_service));
}

/// Members that are starting or suspicious keep their status, so that a single
/// missed heartbeat changes nothing.
void update_member_check(pb::CatalogBatch& to, const catalog::host& node,
                         const std::vector<cluster::member_state>& states) {
  using enum cluster::member_state;
  const auto was = node.checks.find(member_check_id);
  const bool is_marked = was != node.checks.end();
  if (is_marked && std::ranges::count(states, up) != 0)
    add_removal(to, node).set_check_id(std::string(member_check_id));
  if (std::ranges::any_of(states, [](auto state) {
        return state != down && state != draining;
      }))
    return;
  const std::string output = std::ranges::count(states, draining) != 0
                                 ? "The member is draining or shutting down"
                                 : "The member is down or unreachable";
  if (is_marked && was->second->output() == output)
    return;
  auto& what = *to.add_changes()->mutable_registration();
  *what.mutable_host() = *node.record;
  what.set_keeps_host(true);
  auto& check = *what.add_checks();
  check.set_id(std::string(member_check_id));
  check.set_name("Cluster Member Health");
  check.set_service_id(std::string(catalog::server_service));
  check.set_status(pb::CheckRecord::CRITICAL);
  check.set_output(output);
}

void update_member_nodes(pb::CatalogBatch& to, const call& c,
                         const cluster::member_list& members,
                         const catalog::service& servers) {
  for (const auto& each : servers.instances) {
    const auto& node = node_with(c, each);
    if (each.what.get() != server_service_on(node)
        || !node.record->meta().contains(std::string(catalog::server_key)))
      continue;
    std::vector<cluster::member_state> states;
    for (const auto& member : members.all)
      if (is_registered_by(node, member) || server_node(c, member) == &node)
        states.push_back(member.state);
    if (states.empty())
      add_removal(to, node).set_service_id(each.what->id());
    else
      update_member_check(to, node, states);
  }
}

} // namespace

const catalog::host* server_node(const call& c, const cluster::member& member) {
  const catalog::host* shared = nullptr;
  if (const auto all = c.stored->find_service(catalog::server_service))
    for (const auto& each : all->instances) {
      const auto& node = node_with(c, each);
      if (is_registered_by(node, member))
        return &node;
      if (node.record->address() == member.host)
        shared = &node;
    }
  return shared;
}

std::string server_id(const call& c, const cluster::member& member) {
  const auto* node = server_node(c, member);
  return node != nullptr && is_registered_by(*node, member)
                 && is_configured_node(*node)
             ? node->record->id()
             : default_server_id(member);
}

std::string server_name(const call& c, const cluster::member& member) {
  const auto* node = server_node(c, member);
  return node != nullptr ? node->record->name() : usual_name(member);
}

std::string server_address(const cluster::member& member) {
  return cluster::address_text(member.host, member.cluster_port);
}

bool is_alive(const cluster::member& member) noexcept {
  return member.state == cluster::member_state::up
         || member.state == cluster::member_state::draining;
}

bool means_own_host(std::string_view address) noexcept {
  return address == "127.0.0.1" || address == "::1" || address == "localhost";
}

pb::HostRecord own_host(const call& c) {
  const auto members = c.cluster().members;
  const auto& self = members->own();
  pb::HostRecord out;
  out.set_name(c.at.node_name.empty() ? usual_name(self) : c.at.node_name);
  const auto known = c.stored->find_host(out.name());
  out.set_id(known ? known->record->id() : default_server_id(self));
  out.set_address(self.host);
  out.set_is_implicit(true);
  for (const std::string side : {"lan", "wan"})
    out.mutable_tagged_addresses()->insert(
        {{side, self.host},
         {side + (self.host.contains(':') ? "_ipv6" : "_ipv4"), self.host}});
  out.mutable_meta()->insert({{"consul-network-segment", ""},
                              {std::string(catalog::server_key),
                               std::string(emulated_consul_version)}});
  out.mutable_meta()->insert(c.at.node_meta.begin(), c.at.node_meta.end());
  return out;
}

pb::HostRecord agent_host(const call& c) {
  // Another datacenter's client has no node in this catalog.
  if (c.is_forwarded || means_own_host(c.from)
      || c.from == c.cluster().members->own().host)
    return own_host(c);
  auto out = catalog::implicit_host(c.from);
  if (!c.stored->find_host(out.name()))
    c.stored->hosts_at(c.from, [&](const catalog::host& one) {
      out = *one.record;
      return false;
    });
  return out;
}

pb::Registration on_agent(const pb::HostRecord& host) {
  pb::Registration out;
  *out.mutable_host() = host;
  *out.add_checks() = catalog::alive_check(host.name());
  out.set_keeps_host(true);
  out.set_keeps_status(true);
  return out;
}

std::string node_id_conflict(const call& c) {
  const auto* other =
      c.at.node_id.empty()
          ? nullptr
          : other_node_with_id(c, c.at.node_id, own_host(c).name());
  return other == nullptr
                 || is_registered_by(*other, c.cluster().members->own())
             ? std::string{}
             : other->record->name();
}

std::optional<pb::CatalogChange> announce_server(const call& c) {
  const auto now = c.cluster();
  pb::CatalogChange out;
  auto& batch = *out.mutable_batch();
  update_own_node(batch, c, *now.members);
  const auto servers = c.stored->find_service(catalog::server_service);
  // One step at a time, because each depends on the result of the one before.
  if (servers && batch.changes().empty())
    remove_former_nodes(batch, c, now.members->own(), *servers);
  if (servers && batch.changes().empty() && now.leader == now.members->self)
    update_member_nodes(batch, c, *now.members, *servers);
  if (batch.changes().empty())
    return std::nullopt;
  return out;
}

} // namespace muster::consul::v1
