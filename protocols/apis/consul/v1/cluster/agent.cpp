// The agent's information about itself and the cluster.
#include <algorithm>

#include "actors/core/base/host_port.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/json_filters.hpp"
#include "protocols/apis/consul/v1/cluster/agent_members.hpp"
#include "protocols/apis/consul/v1/cluster/coordinates.hpp"
#include "protocols/apis/consul/v1/cluster/host_agents.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"
#include "protocols/apis/consul/v1/services/datacenters.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {
namespace agent_api {

constexpr std::string_view no_date = "1970-01-01T00:00:01Z";
/// Serf's states.
constexpr int alive = 1, failed = 4;

json::object server(const call& c, const cluster::member& one,
                    std::string_view name) {
  auto out = gossip_member(c, name, one.host,
                           {{"role", "consul"},
                            {"id", server_id(c, one)},
                            {"port", std::to_string(one.cluster_port)},
                            {"raft_vsn", "3"}});
  out["Port"] = one.cluster_port;
  out["Status"] = is_alive(one) ? alive : failed;
  return out;
}

json::object client(const call& c, const catalog::host& node,
                    const host_agent& agent) {
  json::object tags{
      {"role", "node"}, {"id", agent.node_id}, {"muster", agent.version}};
  if (agent.is_held)
    tags["held"] = "true";
  if (agent.refused != 0)
    tags["refused"] = std::to_string(agent.refused);
  auto out = gossip_member(c, node.record->name(), node.record->address(),
                           std::move(tags));
  out["Status"] = is_host_alive(node) ? alive : failed;
  return out;
}

json::object stats(const call& c, const cluster_view& now) {
  const bool leads = now.leader == now.members->self;
  const auto* leader = now.members->find(now.leader);
  return {
      {"build",
       {{"version", emulated_consul_version},
        {"muster", now.members->own().version}}},
      {"consul",
       {{"leader", leads ? "true" : "false"},
        {"leader_addr", leader ? server_address(*leader) : ""},
        {"known_datacenters", std::to_string(other_datacenters(c).size() + 1)},
        {"server", "true"}}},
      {"raft",
       {{"state", leads ? "Leader" : "Follower"},
        {"term", std::to_string(now.term)},
        {"applied_index", std::to_string(now.applied)},
        {"num_peers", std::to_string(now.members->all.size() - 1)}}}};
}

reply self(call& c) {
  const auto now = c.cluster();
  const auto host = agent_host(c);
  const bool is_server = host.name() == own_host(c).name();
  const json::object config{
      {"Datacenter", c.at.datacenter},
      {"PrimaryDatacenter", c.at.datacenter},
      {"NodeName", host.name()},
      {"NodeID", is_server ? server_id(c, now.members->own()) : host.id()},
      {"Revision", ""},
      {"Server", is_server},
      {"Version", emulated_consul_version},
      {"BuildDate", no_date}};
  auto debug = config;
  debug.insert({{"ACLsEnabled", c.at.acl_enabled},
                {"ConnectEnabled", false},
                {"GRPCPort", -1},
                {"GRPCTLSPort", -1}});
  return answer(
      {{"Config", config},
       {"DebugConfig", debug},
       {"Coord", origin()},
       {"Member", is_server
                      ? server(c, now.members->own(), host.name())
                      : gossip_member(c, host.name(), host.address(),
                                      {{"role", "node"}, {"id", host.id()}})},
       {"Stats", stats(c, now)},
       {"Meta", json::object(host.meta().begin(), host.meta().end())},
       {"xDS", nullptr}});
}

reply members(call& c) {
  const bool is_wan = !c.get("wan").empty();
  if (is_wan && !c.get("segment").empty() && c.get("segment") != "_all")
    refuse(400, "Cannot provide a segment with wan=true");
  const auto fits = member_filter(c);
  json::array out;
  const auto known = c.cluster().members;
  for (const auto& each : known->all)
    if (const auto name = server_name(c, each); c.shows(kind::node, name))
      if (auto one =
              server(c, each, is_wan ? name + '.' + c.at.datacenter : name);
          fits(one))
        out.push_back(std::move(one));
  if (!is_wan)
    visit_agents(*c.stored, [&](const catalog::document&,
                                const catalog::host* node,
                                const host_agent& agent) {
      if (node != nullptr && c.shows(kind::node, node->record->name()))
        if (auto entry = client(c, *node, agent); fits(entry))
          out.push_back(std::move(entry));
    });
  return answer(out);
}

reply version(call& /*c*/) {
  return answer({{"SHA", ""},
                 {"BuildDate", no_date},
                 {"HumanVersion", emulated_consul_version},
                 {"FIPS", ""}});
}

/// Succeeds only for existing members, which the caller has already joined.
reply join(call& c) {
  const auto known = c.cluster().members;
  constexpr std::uint16_t gossip_port = 8301;
  const auto where = parse_host_port(c.name, gossip_port);
  if (!where || std::ranges::none_of(known->all, [&](const auto& one) {
        return one.host == where->host
               && (where->port == gossip_port
                   || where->port == one.cluster_port);
      }))
    refuse(500, "1 error occurred:\n\t* Failed to join " + std::string(c.name)
                    + ": not a cluster member; add it with musterctl member "
                      "add HOST:PORT\n\n");
  return text_reply();
}

reply take_off(const std::string& host) {
  pb::CatalogChange change;
  change.mutable_deregistration()->set_host(host);
  return after(std::move(change), text_reply());
}

reply leave(call& c) {
  return take_off(agent_host(c).name());
}

reply force_leave(call& c) {
  const auto on = c.stored->find_host(c.name);
  if (!on || !on->checks.contains(groups::host_is_alive))
    refuse(500, "agent: No node found with name '" + std::string(c.name) + "'");
  const auto known = c.cluster().members;
  for (const auto& each : known->all)
    if (common::same_letters(server_name(c, each), c.name))
      refuse(500, "agent: '" + std::string(c.name)
                      + "' is a cluster member; remove it with musterctl "
                        "member remove HOST:PORT");
  return take_off(on->record->name());
}

reply reload(call& c) {
  c.at.reload();
  return text_reply();
}

reply set_token(call& c) {
  static constexpr field fields[] = {{"Token"}};
  // Muster needs no token for these purposes.
  static constexpr std::string_view needless[] = {
      "agent", "acl_agent_token", "replication", "acl_replication_token",
      "config_file_service_registration"};
  const auto secret = std::make_shared<const std::string>(
      string_at(read_body(c, fields), "Token"));
  if (c.name == "default" || c.name == "acl_token")
    c.at.default_token = secret;
  else if (c.name == "dns")
    c.at.dns_token = secret;
  else if (c.name == "agent_recovery" || c.name.contains("agent_master"))
    refuse(400, "This token cannot be changed through the API; set "
                "consul.acl.tokens.agent-recovery");
  else if (std::ranges::count(needless, c.name) == 0)
    refuse(404, "Token " + quote(c.name) + " is unknown");
  return text_reply();
}

template <handed_over What>
reply hand_over(call& /*c*/) {
  return {.effect = What};
}

constexpr auto read = reads(kind::agent);
constexpr auto write = writes(kind::agent);
constexpr unsigned of_server = local | of_cluster;
constexpr std::string_view own_names = "Muster's metrics";
constexpr endpoint table[] = {
    {"GET", "/v1/agent/self", self, read, local},
    {"GET", "/v1/agent/version", version, {}, local | tokenless},
    {"GET", "/v1/agent/host", hand_over<handed_over::machine>,
     reads(kind::operator_), of_server, "system, memory and number of cores"},
    {"GET", "/v1/agent/members", members, reads(kind::node), local,
     "lists the servers and the host agents"},
    {"PUT", "/v1/agent/join/{address...}", join, write, local,
     "rejected unless the address is a member"},
    {"PUT", "/v1/agent/leave", leave, write, 0,
     "takes the caller's node out of the catalog"},
    {"PUT", "/v1/agent/force-leave/{node...}", force_leave,
     writes(kind::operator_), 0, "rejected for servers"},
    {"PUT", "/v1/agent/reload", reload, write, of_server, "as SIGHUP"},
    {"PUT", "/v1/agent/token/{name...}", set_token, write, of_server | of_acls,
     "only `default` and `dns`; lost at restart"},
    {"GET", "/v1/agent/metrics", hand_over<handed_over::metrics>, read,
     of_server, own_names},
    {"GET", "/v1/agent/metrics/stream", hand_over<handed_over::metric_stream>,
     read, of_server | lasts, own_names},
    {"GET", "/v1/agent/monitor", hand_over<handed_over::log>, read,
     of_server | lasts, "limited to the node's log level"},
};

} // namespace agent_api
} // namespace

json::object gossip_member(const call& c, std::string_view name,
                           std::string_view address, json::object tags) {
  using agent_api::alive;
  tags.insert({{"acls", c.at.acl_enabled ? "1" : "0"},
               {"build", std::string(emulated_consul_version) + ':'},
               {"dc", c.at.datacenter},
               {"segment", ""},
               {"vsn", "2"},
               {"vsn_max", "3"},
               {"vsn_min", "2"}});
  return {{"Name", name},     {"Addr", address},  {"Port", 0},
          {"Tags", tags},     {"Status", alive},  {"ProtocolMin", 1},
          {"ProtocolMax", 5}, {"ProtocolCur", 2}, {"DelegateMin", 2},
          {"DelegateMax", 5}, {"DelegateCur", 4}};
}

endpoint_list agent_endpoints() {
  return agent_api::table;
}

} // namespace muster::consul::v1
