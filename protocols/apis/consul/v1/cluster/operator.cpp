// Consul's operator API, which presents partition 0 as Consul's Raft group.
#include <algorithm>

#include "actors/core/base/text.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/catalog/names.hpp"
#include "protocols/apis/consul/v1/base/documents.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"

namespace muster::consul::v1 {

namespace {
namespace operator_api {

constexpr std::string_view settings = "operator";
constexpr std::string_view autopilot = "autopilot";

bool votes(const cluster_view& now, const cluster::member& one) {
  return std::ranges::count(now.voters, one.id) != 0;
}

reply leader(call& c) {
  const auto now = c.cluster();
  const auto* one = now.members->find(now.leader);
  return answer(json::string(one ? server_address(*one) : ""));
}

reply peers(call& c) {
  const auto now = c.cluster();
  json::array out;
  for (const auto& each : now.members->all)
    if (votes(now, each))
      out.emplace_back(server_address(each));
  return answer(out);
}

/// Clients do unsigned subtraction from the leader's index. The leader's last
/// report may be stale, but its log contains everything any member has applied.
std::uint64_t last_index(const cluster_view& now, node_id of) {
  const bool leads = of == now.leader;
  auto out = leads || of == now.members->self ? now.applied : 0;
  for (const auto& [id, applied] : now.applied_by)
    if (leads || id == of)
      out = std::max(out, applied);
  return out;
}

json::object describe(const call& c, const cluster_view& now,
                      const cluster::member& one) {
  return {{"ID", server_id(c, one)},
          {"Address", server_address(one)},
          {"LastIndex", last_index(now, one.id)}};
}

reply configuration(call& c) {
  const auto now = c.cluster();
  json::array all;
  for (const auto& each : now.members->all) {
    auto one = describe(c, now, each);
    one.insert({{"Node", server_name(c, each)},
                {"Leader", each.id == now.leader},
                {"ProtocolVersion", "3"},
                {"Voter", votes(now, each)}});
    all.push_back(std::move(one));
  }
  return answer({{"Servers", all}, {"Index", 0}});
}

reply order(membership_command what, reply said) {
  return {.effect = std::move(what),
          .then = [said](call&, const outcome& done) {
            return done.code == errc::ok ? said : text_reply(done.message, 500);
          }};
}

const cluster::member& named_peer(const call& c, const cluster_view& now,
                                  const std::string& by) {
  for (const auto& each : now.members->all)
    if (c.get(by) == (by == "id" ? server_id(c, each) : server_address(each)))
      return each;
  refuse(500, by + ' ' + quote(c.get(by))
                  + " was not found in the Raft configuration");
}

reply remove_peer(call& c) {
  if (c.has("id") == c.has("address"))
    refuse(400, c.has("id") ? "Must specify only one of ?id or ?address"
                            : "Must specify either ?id with the server's ID or "
                              "?address with IP:port of peer to remove");
  return order(
      {false, named_peer(c, c.cluster(), c.has("id") ? "id" : "address")},
      text_reply());
}

reply transfer(call& c) {
  const auto now = c.cluster();
  const auto* wanted =
      c.get("id").empty() ? nullptr : &named_peer(c, now, "id");
  for (const auto& each : now.members->all)
    if (each.id != now.leader && votes(now, each) && is_alive(each)
        && (!wanted || wanted == &each))
      return order({true, each}, answer({{"Success", true}}));
  refuse(500, "cannot find peer");
}

constexpr field autopilot_fields[] = {{"CleanupDeadServers", as::flag},
                                      {"LastContactThreshold", as::duration},
                                      {"MaxTrailingLogs", as::index},
                                      {"MinQuorum", as::index},
                                      {"ServerStabilizationTime", as::duration},
                                      {"RedundancyZoneTag"},
                                      {"DisableUpgradeMigration", as::flag},
                                      {"UpgradeVersionTag"},
                                      {"CreateIndex", as::index},
                                      {"ModifyIndex", as::index}};

reply get_autopilot(call& c) {
  const json::object usual{{"CleanupDeadServers", true},
                           {"LastContactThreshold", "200ms"},
                           {"MaxTrailingLogs", 250},
                           {"ServerStabilizationTime", "10s"}};
  return answer(completed(find_document(c, settings, autopilot).value_or(usual),
                          autopilot_fields));
}

reply put_autopilot(call& c) {
  auto given =
      read_body(c, autopilot_fields, "Error parsing autopilot config: ");
  if (!cas_holds(c, settings, autopilot))
    return flag_reply(false);
  for (const auto* span : {"LastContactThreshold", "ServerStabilizationTime"})
    given[span] = duration_text(nanoseconds{integer_of(given, span)});
  return after(edit(c).put(settings, autopilot, given).with_cas().take(),
               flag_reply(true));
}

json::object health_of(const call& c, const cluster_view& now,
                       const cluster::member& one) {
  auto out = describe(c, now, one);
  const auto silent = one.id == now.members->self ? now.last_contact
                      : is_alive(one)             ? milliseconds{0}
                                                  : c.now - one.changed;
  out.insert({{"Name", server_name(c, one)},
              {"Version", emulated_consul_version},
              {"LastContact", duration_text(silent)},
              {"LastTerm", now.term},
              {"Healthy", is_alive(one)},
              {"StableSince", rfc3339_millis(to_unix_ms(one.changed))}});
  return out;
}

json::object health_of(const cluster_view& now) {
  const auto living =
      std::ranges::count_if(now.members->all, [&](const auto& one) {
        return votes(now, one) && is_alive(one);
      });
  return {
      {"Healthy", now.leader.value != 0
                      && std::ranges::all_of(now.members->all, is_alive)},
      {"FailureTolerance",
       std::max<std::ptrdiff_t>(living - std::ssize(now.voters) / 2 - 1, 0)}};
}

reply health(call& c) {
  const auto now = c.cluster();
  auto out = health_of(now);
  auto& all = out["Servers"].emplace_array();
  for (const auto& each : now.members->all) {
    auto one = health_of(c, now, each);
    one.insert({{"SerfStatus", is_alive(each) ? "alive" : "failed"},
                {"Leader", each.id == now.leader},
                {"Voter", votes(now, each)}});
    all.push_back(std::move(one));
  }
  return answer(out, flag_at(out, "Healthy") ? 200 : 429);
}

reply state(call& c) {
  const auto now = c.cluster();
  auto out = health_of(now);
  json::object all;
  json::array voters;
  for (const auto& each : now.members->all) {
    auto one = health_of(c, now, each);
    const auto* node = server_node(c, each);
    const auto& meta =
        (node != nullptr ? *node->record : pb::HostRecord::default_instance())
            .meta();
    one.insert({{"NodeStatus", is_alive(each) ? "alive" : "failed"},
                {"ReadReplica", false},
                {"NodeType", "voter"},
                {"Status", each.id == now.leader ? "leader"
                           : votes(now, each)    ? "voter"
                                                 : "non-voter"},
                {"Meta", json::object(meta.begin(), meta.end())}});
    all[server_id(c, each)] = std::move(one);
    if (votes(now, each))
      voters.emplace_back(server_id(c, each));
    if (each.id == now.leader)
      out["Leader"] = server_id(c, each);
  }
  out.insert(
      {{"OptimisticFailureTolerance", integer_of(out, "FailureTolerance")},
       {"Servers", all},
       {"Voters", voters}});
  return answer(out);
}

reply keyring(call& c) {
  constexpr unsigned relays_max = 5;
  if (const auto relays = c.get("relay-factor");
      !relays.empty()
      && parse_number<unsigned>(relays).value_or(relays_max + 1) > relays_max)
    refuse(400, "Invalid relay-factor: Relay factor must be in range: [0, 5]");
  refuse(500, "Keyring is empty (encryption not enabled): Muster does not use "
              "gossip; encrypt cluster traffic with cluster.tls.*");
}

reply usage(call& c) {
  json::object of_mesh{{"api-gateway", 0},   {"connect-native", 0},
                       {"connect-proxy", 0}, {"ingress-gateway", 0},
                       {"mesh-gateway", 0},  {"terminating-gateway", 0}};
  std::size_t all = 0;
  std::size_t billable = 0;
  std::size_t services = 0;
  const auto count_summary = [&](const catalog::spelling_map& spellings) {
    ++services;
    for (const auto& [name, counts] : spellings) {
      all += counts.instances;
      if (groups::lower(name) != catalog::server_service)
        billable += counts.instances;
    }
  };
  const auto count_service = [&](const catalog::service& one) {
    ++services;
    for (const auto& each : one.instances) {
      ++all;
      billable +=
          each.what->kind().empty() && one.name != catalog::server_service ? 1
                                                                           : 0;
      if (auto* count = of_mesh.if_contains(each.what->connect().empty()
                                                ? each.what->kind()
                                                : "connect-native"))
        ++count->get_int64();
    }
  };
  c.merged->visit_services(count_service, count_summary);
  json::object out;
  out["Usage"].emplace_object()[c.at.datacenter] = {
      {"Services", services},
      {"ServiceInstances", all},
      {"ConnectServiceInstances", of_mesh},
      {"BillableServiceInstances", billable},
      {"Nodes", c.merged->host_count()}};
  return answer(
             with_query_meta(c, out, c.merged->index_of(groups::all_services)))
      .of(*c.merged, groups::all_services);
}

constexpr auto read = reads(kind::operator_);
constexpr auto write = writes(kind::operator_);
constexpr std::string_view no_gossip = "refused: there is no gossip";
constexpr endpoint table[] = {
    {"GET",
     "/v1/status/leader",
     leader,
     {},
     local | tokenless | frequent | check_target},
    {"GET",
     "/v1/status/peers",
     peers,
     {},
     local | tokenless | frequent | check_target},
    {"GET", "/v1/operator/raft/configuration", configuration, read, 0,
     "`LastIndex` of other servers is updated every 2 s"},
    {"DELETE", "/v1/operator/raft/peer", remove_peer, write, of_cluster},
    {"POST", "/v1/operator/raft/transfer-leader", transfer, write, of_cluster},
    {"GET", "/v1/operator/autopilot/configuration", get_autopilot, read},
    {"PUT", "/v1/operator/autopilot/configuration", put_autopilot, write, 0,
     "stored, without effect"},
    {"GET", "/v1/operator/autopilot/health", health, read,
     local | frequent | check_target},
    {"GET", "/v1/operator/autopilot/state", state, read, local},
    {"GET", "/v1/operator/keyring", keyring, reads(kind::keyring), local,
     no_gossip},
    {"POST", "/v1/operator/keyring", keyring, writes(kind::keyring), local,
     no_gossip},
    {"PUT", "/v1/operator/keyring", keyring, writes(kind::keyring), local,
     no_gossip},
    {"DELETE", "/v1/operator/keyring", keyring, writes(kind::keyring), local,
     no_gossip},
    {"GET", "/v1/operator/usage", usage, read, blocks | discovers},
};

} // namespace operator_api
} // namespace

endpoint_list operator_endpoints() {
  return operator_api::table;
}

} // namespace muster::consul::v1
