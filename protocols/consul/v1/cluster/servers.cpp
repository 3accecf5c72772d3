#include "protocols/consul/v1/cluster/servers.hpp"

#include <algorithm>

#include "actors/core/catalog/mapping.hpp"
#include "actors/core/catalog/names.hpp"
#include "protocols/consul/v1/base/values.hpp"

namespace muster::consul::v1 {

namespace {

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
  out.mutable_meta()->insert({{"version", std::string(spoken_version)},
                              {"raft_version", "3"},
                              {"non_voter", "false"},
                              {"read_replica", "false"}});
  return out;
}

std::optional<pb::CatalogChange>
forget_left(const call& c, const cluster::member_list& members) {
  const auto all = c.stored->find_service(catalog::server_service);
  for (const auto& each : all->instances) {
    const auto& host = *each.on->record;
    if (!host.meta().contains(std::string(catalog::server_key))
        || std::ranges::count(members.all, host.address(),
                              &cluster::member::host)
               != 0)
      continue;
    pb::CatalogChange out;
    out.mutable_deregistration()->set_host(host.name());
    out.mutable_deregistration()->set_service_id(each.what->id());
    return out;
  }
  return std::nullopt;
}

} // namespace

std::string server_id(const cluster::member& one) {
  return uuid_of("member " + one.address());
}

std::string server_name(const call& c, const cluster::member& one) {
  auto out = usual_name(one);
  if (const auto all = c.stored->find_service(catalog::server_service))
    for (const auto& each : all->instances) {
      const auto& host = *each.on->record;
      if (host.id() == server_id(one))
        return host.name();
      if (host.address() == one.host)
        out = host.name();
    }
  return out;
}

std::string server_address(const cluster::member& one) {
  return cluster::address_text(one.host, one.cluster_port);
}

bool is_alive(const cluster::member& one) noexcept {
  return one.state == cluster::member_state::up
         || one.state == cluster::member_state::draining;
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
  out.set_id(known ? known->record->id() : server_id(self));
  out.set_address(self.host);
  out.set_is_implicit(true);
  for (const std::string side : {"lan", "wan"})
    out.mutable_tagged_addresses()->insert(
        {{side, self.host},
         {side + (self.host.contains(':') ? "_ipv6" : "_ipv4"), self.host}});
  out.mutable_meta()->insert(
      {{"consul-network-segment", ""},
       {std::string(catalog::server_key), std::string(spoken_version)}});
  return out;
}

pb::HostRecord agent_host(const call& c) {
  if (means_own_host(c.from) || c.from == c.cluster().members->own().host)
    return own_host(c);
  auto out = catalog::implicit_host(c.from);
  if (!c.stored->find_host(out.name()))
    c.stored->hosts().visit({}, [&](const catalog::host& one) {
      const bool is_there = one.record->address() == c.from;
      if (is_there)
        out = *one.record;
      return !is_there;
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

std::optional<pb::CatalogChange> announce_server(const call& c) {
  const auto now = c.cluster();
  const auto host = own_host(c);
  const auto known = c.stored->find_host(host.name());
  // Members that were given one name must not take it from each other.
  if (known && known->services.contains(catalog::server_service)
      && c.stored->find_service(catalog::server_service)
      && known->checks.contains(groups::host_is_alive)
      && std::ranges::count(now.members->all, known->record->address(),
                            &cluster::member::host)
             != 0)
    return now.leader == now.members->self ? forget_left(c, *now.members)
                                           : std::nullopt;
  pb::CatalogChange out;
  auto& what = *out.mutable_registration() = on_agent(host);
  what.set_keeps_host(false);
  *what.add_services() = server_record(now.members->own());
  return out;
}

} // namespace muster::consul::v1
