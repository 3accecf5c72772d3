#include "protocols/apis/conflux/cluster/routes.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "actors/core/base/host_port.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/cluster/member_address.hpp"
#include "actors/core/model/conflux/numbers.hpp"
#include "actors/core/permissions/conflux.hpp"
#include "protocols/apis/conflux/access/administration.hpp"
#include "protocols/apis/conflux/http/responses.hpp"
#include "protocols/apis/conflux/operations/views.hpp"
#include "protocols/base/async/ask.hpp"
#include "protocols/frontend/pipeline/readiness.hpp"
#include "protocols/frontend/store/leadership.hpp"

/// Conflux has one Raft group, which maps to the partition that holds its data.
namespace muster::conflux {

namespace {
namespace cluster_api {

using model::releases::home;
using kind = api::change_member::what;

constexpr milliseconds hand_over_max{5'000};

result<void> admit(const call& by, cluster_act wants) {
  if (!may(by.caller, wants))
    return fail(errc::permission_denied,
                "no permission for this cluster operation");
  by.mark_checked();
  return {};
}

node_id leader_of(const api::node& node) {
  return node.facts().standalone ? node.members()->self
                                 : node.group(home).leader;
}

bool votes(const api::node& node, node_id member) {
  const auto voters = node.group(home).voters;
  return node.facts().standalone
         || (voters && std::ranges::find(*voters, member) != voters->end());
}

json::object member_view(const api::node& node, const api::member& one) {
  const bool is_self = one.id == node.members()->self;
  return {{"status", one.id == leader_of(node) ? "Leader"
                     : votes(node, one.id)     ? "Follower"
                                               : "Learner"},
          {"is_reachable", is_self || one.state == api::member_state::up
                               || one.state == api::member_state::draining},
          {"log_index",
           is_self ? node.group(home).applied : node.applied_by(one.id).value}};
}

json::object with_addresses(json::object view, const api::member& one) {
  view["node_id"] = one.id.value;
  view["address"] = cluster::address_text(one.host, one.http_port);
  view["raft_address"] = cluster::address_text(one.host, one.cluster_port);
  return view;
}

/// This route is public, so it reveals no addresses.
awaitable<http::response> status(common::context& c) {
  const auto members = c.node.members();
  const auto group = c.node.group(home);
  const auto leader = leader_of(c.node);
  json::object nodes;
  json::array ids;
  json::array errors;
  for (const auto& one : members->all) {
    const auto id = std::to_string(one.id.value);
    auto view = member_view(c.node, one);
    if (!view["is_reachable"].as_bool())
      errors.emplace_back("node " + id + " is not reachable");
    nodes[id] = std::move(view);
    ids.emplace_back(one.id.value);
  }
  json::object body;
  body["node_id"] = members->self.value;
  if (leader == node_id{}) {
    body["leader_id"] = nullptr;
    errors.emplace_back("no leader is known");
  } else {
    body["leader_id"] = leader.value;
  }
  body["current_term"] = group.term;
  body["term"] = group.term;
  body["last_applied_log"] = group.applied;
  body["applied_index"] = group.applied;
  body["members"] = std::move(ids);
  body["nodes"] = std::move(nodes);
  body["errors"] = std::move(errors);
  co_return respond(200, body);
}

result<api_response> leader_answer(const api::node& node) {
  const auto members = node.members();
  const auto* one = members->find(leader_of(node));
  if (one == nullptr)
    return fail(errc::unavailable, "no leader is known");
  return api_response{200,
                      with_addresses({{"leader_id", one->id.value},
                                      {"current_term", node.group(home).term}},
                                     *one)};
}

awaitable<result<api_response>> leader(const call& by, json::object /*given*/) {
  MUSTER_CO_TRY(admit(by, cluster_act::view_metrics));
  co_return leader_answer(by.node);
}

awaitable<result<api_response>> list_nodes(const call& by,
                                           json::object /*given*/) {
  MUSTER_CO_TRY(admit(by, cluster_act::view_metrics));
  const auto members = by.node.members();
  json::object body;
  auto& all = body["nodes"].emplace_array();
  for (const auto& one : members->all)
    all.push_back(with_addresses(member_view(by.node, one), one));
  co_return api_response{200, std::move(body)};
}

/// JavaScript and jq 1.6 round a 64-bit ID to 17 digits, and Lua to 14. Returns
/// null unless exactly one member's ID is that close to the number.
const api::member* member_near(const cluster::member_list& members,
                               const json::value& name) {
  constexpr double rounding_max = 1e-13;
  const auto number = name.is_number() ? std::optional(name.to_number<double>())
                      : name.is_string()
                          ? parse_number<double>(name.get_string())
                          : std::nullopt;
  const auto is_near = [&number](const api::member& member) {
    const auto exact = static_cast<double>(member.id.value);
    return number && std::abs(*number - exact) <= exact * rounding_max;
  };
  return std::ranges::count_if(members.all, is_near) == 1
             ? &*std::ranges::find_if(members.all, is_near)
             : nullptr;
}

/// Finds a member by its ID or its address.
result<api::member> member_named(const api::node& node,
                                 const json::value& name) {
  const auto members = node.members();
  auto id = count_in(name);
  if (!id && name.is_string())
    if (const auto at = cluster::member_like(name.get_string(), members->own()))
      id = at->id.value;
  if (const auto* found = members->find(node_id{id.value_or(0)}))
    return *found;
  if (const auto* found = member_near(*members, name))
    return *found;
  return fail(errc::not_found, "no member has that ID or address; list the "
                               "members with GET /_cluster/nodes");
}

/// A member is identified by its main port, from which its other ports derive.
result<api::member> newcomer_of(const api::node& node,
                                const json::object& given) {
  const auto members = node.members();
  const auto& own = members->own();
  if (given.contains("address"))
    return cluster::member_like(string_at(given, "address"), own);
  const auto offset = own.cluster_port - own.http_port;
  const auto at = parse_host_port(string_at(given, "raft_address"));
  if (!at || at->port <= offset)
    return fail(errc::invalid_argument,
                "raft_address must be host:port with the member's cluster "
                "port; this node's cluster port is "
                    + std::to_string(own.cluster_port));
  const auto port = static_cast<std::uint32_t>(at->port - offset);
  return cluster::member_like(cluster::address_text(at->host, port), own);
}

result<void> admit_change(const call& by, cluster_act wants) {
  MUSTER_TRY(admit(by, wants));
  if (by.node.facts().standalone)
    return fail(errc::failed_precondition,
                "this node is standalone; to make it a cluster, restart it "
                "with --members HOST:PORT, naming only itself");
  return {};
}

awaitable<result<api_response>> change_member(const call& by, kind what,
                                              result<api::member> who) {
  MUSTER_CO_TRY(who);
  api::change_member message{by.meta, what, *who};
  const auto done =
      co_await common::ask(by.node.placement(), std::move(message));
  MUSTER_CO_TRY(done);
  if (done->code != errc::ok)
    co_return std::unexpected(done->to_error());
  json::object body;
  body["success"] = true;
  body["changed"] = !done->existed;
  // The change is committed; replicas and voters are adjusted afterward.
  co_return api_response{202, with_addresses(std::move(body), *who)};
}

awaitable<result<api_response>> add_node(const call& by, json::object given) {
  MUSTER_CO_TRY(admit_change(by, cluster_act::add_node));
  co_return co_await change_member(by, kind::add, newcomer_of(by.node, given));
}

awaitable<result<api_response>> remove_node(const call& by,
                                            json::object given) {
  MUSTER_CO_TRY(admit_change(by, cluster_act::remove_node));
  co_return co_await change_member(by, kind::remove,
                                   member_named(by.node, given["node_id"]));
}

result<api::member> successor(const api::node& node, const json::value& name) {
  const auto can_lead = [&](const api::member& one) {
    return one.state == api::member_state::up && votes(node, one.id);
  };
  if (!name.is_null()) {
    auto named = member_named(node, name);
    if (named && !can_lead(*named))
      return fail(errc::failed_precondition,
                  "that member is not up or is not a voter");
    return named;
  }
  const auto members = node.members();
  for (const auto& one : members->all)
    if (one.id != leader_of(node) && can_lead(one))
      return one;
  return fail(errc::failed_precondition, "no other member can become leader");
}

awaitable<result<api_response>> transfer(const call& by, json::object given) {
  MUSTER_CO_TRY(admit_change(by, cluster_act::change_config));
  const auto next = successor(by.node, given["target_node_id"]);
  MUSTER_CO_TRY(next);
  const common::call_scope caller{by.node, by.meta};
  common::leadership_transfer wanted{
      {*next},
      by.node.time().steady() + hand_over_max,
      {errc::unknown,
       "the leadership transfer was requested but has not completed yet"}};
  MUSTER_CO_TRY(
      co_await common::transfer_leadership(caller, std::move(wanted)));
  co_return leader_answer(by.node);
}

awaitable<result<api_response>> done_otherwise(const call& by,
                                               const char* how) {
  MUSTER_CO_TRY(admit(by, cluster_act::admin));
  co_return fail(errc::unimplemented, how);
}

awaitable<result<api_response>> initialize(const call& by,
                                           json::object /*given*/) {
  return done_otherwise(by, "clusters are not initialized through this API; "
                            "start the first nodes with the same --members");
}

awaitable<result<api_response>> backup(const call& by, json::object /*given*/) {
  return done_otherwise(by,
                        "nodes cannot write backups to a URI; use `musterctl "
                        "backup FILE` to back up the whole cluster");
}

awaitable<result<api_response>> restore(const call& by,
                                        json::object /*given*/) {
  return done_otherwise(by, "a running node cannot be restored; use `musterctl "
                            "restore FILE --data DIR` with an empty directory");
}

json::object stamped(const api::node& node, std::string_view state) {
  return {{"status", state},
          {"timestamp", rfc3339_millis(to_unix_ms(node.time().wall()))}};
}

http::response health_response(const api::node& node,
                               const pipeline::readiness_needs& needs,
                               std::string_view good, std::string_view bad) {
  const auto found = pipeline::readiness_of(node, needs);
  auto body = stamped(node, found.is_ready() ? good : bad);
  if (!found.is_ready())
    body["message"] = found.reason;
  return respond(found.is_ready() ? 200 : 503, body);
}

/// Configs are served without a leader, and without writing to disk.
awaitable<http::response> health(common::context& c) {
  co_return health_response(c.node, {.writable_storage = false}, "healthy",
                            "unhealthy");
}

awaitable<http::response> ready(common::context& c) {
  const pipeline::readiness_needs needs{
      .leaders = {&home, 1}, .election_time = pipeline::default_election_time};
  co_return health_response(c.node, needs, "ready", "not_ready");
}

using common::route;
using http::method;

constexpr std::size_t body_bytes_max = std::size_t{16} << 10;
constexpr common::permission reads_metrics{
    common::scope::metrics, common::action::read, common::resource::fixed,
    "nacos/metrics"};

constexpr route get(std::string_view path, const common::permission& needs,
                    common::handler call) {
  return {method::get, path, needs, common::compat_switch::none, call};
}

template <operation& What>
constexpr route sends(std::string_view path, method verb = method::post) {
  return {verb,         path,          writes, common::compat_switch::none,
          &serve<What>, body_bytes_max};
}

constexpr route rows[] = {
    get("/health", common::always_public, &health)
        .with(common::route_trait::probe),
    get("/ready", common::always_public, &ready)
        .with(common::route_trait::probe),
    get("/metrics", reads_metrics, &show_metrics),
    get("/_cluster/status", common::public_unless_strict, &status),
    get("/_cluster/leader", reads, &serve<leader>),
    get("/_cluster/nodes", reads, &serve<list_nodes>),
    sends<add_node>("/_cluster/nodes"),
    sends<remove_node>("/_cluster/nodes/{node_id}", method::del),
    sends<transfer>("/_cluster/leader/transfer"),
    sends<initialize>("/_cluster/initialize"),
    sends<backup>("/_cluster/backup"),
    sends<restore>("/_cluster/restore"),
    sends<add_node>("/mgt/cluster/add-node"),
    sends<remove_node>("/mgt/cluster/remove-node"),
    sends<transfer>("/mgt/cluster/transfer-leader"),
    sends<restore>("/mgt/cluster/restore-from-backup"),
};

} // namespace cluster_api
} // namespace

std::vector<common::product>
cluster_products(const std::shared_ptr<const api_context>& shared) {
  return {product_of("/api/v1", cluster_api::rows, shared)};
}

} // namespace muster::conflux
