#include "tools/agent/agent_api.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "actors/core/base/outbound_header.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/node/version/version.hpp"
#include "protocols/apis/consul/v1/base/blocking.hpp"
#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/cluster/agent_members.hpp"
#include "protocols/apis/consul/v1/cluster/coordinates.hpp"
#include "tools/agent/forwarder.hpp"

namespace muster::agent {

namespace {

namespace json = boost::json;

constexpr auto reads_agent = v1::reads(v1::kind::agent);
constexpr auto writes_agent = v1::writes(v1::kind::agent);
/// `serve_own_route` handles these. A node would describe itself instead.
constexpr v1::endpoint own_routes[] = {
    {"GET", "/v1/agent/self", nullptr, reads_agent},
    {"GET", "/v1/agent/metrics", nullptr, reads_agent},
    {"GET", "/v1/agent/metrics/stream", nullptr, reads_agent},
    {"GET", "/v1/agent/monitor", nullptr, reads_agent},
    {"GET", "/v1/agent/host", nullptr, reads_agent},
    {"PUT", "/v1/agent/join/{address...}", nullptr, writes_agent},
    {"PUT", "/v1/agent/leave", nullptr, writes_agent},
    {"PUT", "/v1/agent/reload", nullptr, writes_agent},
    {"PUT", "/v1/agent/token/{name...}", nullptr, writes_agent},
};

struct route_match {
  const v1::endpoint* route = nullptr;
  std::string_view name;
  /// Set if the path is one of the agent's, even with another method.
  bool is_local = false;
};

/// The longest pattern that has the method wins.
route_match find_route(std::string_view method, std::string_view path) {
  route_match out;
  for (const auto routes :
       {v1::endpoint_list(own_routes), v1::agent_service_endpoints()})
    for (const auto& route : routes) {
      const auto prefix = route.pattern.substr(0, route.pattern.find('{'));
      if (prefix == route.pattern ? path != prefix : !path.starts_with(prefix))
        continue;
      out.is_local = true;
      const auto name = path.substr(prefix.size());
      if (route.method == method
          && (out.route == nullptr || name.size() < out.name.size()))
        out = {&route, name, true};
    }
  return out;
}

} // namespace

awaitable<v1::reply> agent_api::handle(http_request& request) {
  const auto path = common::path_decode(request.path);
  const auto match = find_route(request.method, path);
  v1::reply reply;
  if (match.route != nullptr) {
    reply = co_await serve_locally(request, *match.route, match.name);
    reply.headers.emplace_back("X-Content-Type-Options", "nosniff");
  } else if (match.is_local) {
    reply = v1::text_reply("method " + request.method + " not allowed", 405);
  } else {
    // A session needs its node and its checks in the catalog.
    if (path == "/v1/session/create") {
      co_await link_.wait_for_member(steady_now() + milliseconds{3'000});
      co_await sync_.flush();
    }
    reply = co_await forward(request, host_, link_, process_.member_tls());
  }
  for (const auto& header : host_.config().response_headers)
    reply.headers.emplace_back(header);
  co_return reply;
}

awaitable<v1::reply> agent_api::serve_locally(const http_request& request,
                                              const v1::endpoint& route,
                                              std::string_view name) {
  // Otherwise, whoever can register a check could call any route from here.
  if (!request.header(outbound_header).empty() && !route.is(v1::check_target))
    co_return v1::text_reply("A health check cannot call this route", 403);
  common::params query;
  if (const auto parsed = query.parse(request.query); !parsed)
    co_return v1::text_reply(parsed.error().message, 400);
  v1::api_context context;
  context.node_name = host_.config().node_name;
  context.acl_enabled = tokens_.are_acls_enabled();
  // The host's catalog has each output at once, and the sync defers it.
  context.check_update_interval = {};
  if (link_.cluster())
    context.datacenter = link_.cluster()->datacenter();
  if (!host_.config().datacenter.empty())
    context.datacenter = host_.config().datacenter;
  v1::call c{context, query};
  c.name = name;
  c.body = request.body;
  c.accept = request.header("Accept");
  c.secret = secret_of(request, query);
  if (context.acl_enabled) {
    const auto secret = c.secret.empty() ? host_.token(token_names::by_default)
                                         : std::string(c.secret);
    const auto token = co_await tokens_.resolve(secret);
    if (!token)
      co_return v1::text_reply(token.error().message, 500);
    if (!*token)
      co_return v1::text_reply(
          secret.empty() ? "Permission denied: this request needs an ACL token "
                           "(security.mode=strict). Send one, or set the "
                           "agent's acl.tokens.default"
                         : "ACL not found",
          403);
    c.who = *token;
  }
  v1::reply reply;
  if (route.handle != nullptr)
    reply = co_await serve_registrations(request, route, c);
  else
    reply = v1::run([&] { return serve_own_route(route, c); });
  if (reply.type == v1::json_type && c.has("pretty"))
    reply.body = v1::pretty(reply.body);
  if (c.reports_filtered())
    reply.headers.emplace_back("X-Consul-Results-Filtered-By-ACLs", "true");
  co_return reply;
}

awaitable<v1::reply> agent_api::serve_registrations(const http_request& request,
                                                    const v1::endpoint& route,
                                                    v1::call& c) {
  host_catalog::origin owner;
  owner.set_token(to_utf8(c.secret));
  steady_time deadline;
  const auto serve = [&] {
    host_.catalog().prepare(c);
    return host_.catalog().serve(route, c, owner);
  };
  auto reply = v1::run([&] {
    deadline = steady_now() + v1::read_query_options(c, {}).wait;
    return serve();
  });
  while (reply.ends_wait == v1::wait_end::not_yet && steady_now() < deadline
         && !request.client_gone.stop_requested()) {
    co_await host_.changed.wait_until(deadline);
    reply = serve();
  }
  if (request.method == "GET")
    co_return reply;
  const auto level = host_.commit();
  process_.wake_checks();
  if (level < change_level::status)
    co_return reply;
  if (level == change_level::registration)
    if (const auto saved = co_await host_.flush(); !saved)
      co_return v1::text_reply("The change is in effect, but will be lost when "
                               "the agent restarts: "
                                   + saved.error().message,
                               500);
  co_await sync_.flush();
  co_return reply;
}

v1::reply agent_api::serve_own_route(const v1::endpoint& route, v1::call& c) {
  c.require(route.needs.what, v1::kind::agent, host_.config().node_name);
  const auto action =
      route.pattern.substr(std::string_view("/v1/agent/").size());
  if (action == "self")
    return describe_self(c);
  if (action == "metrics")
    return describe_metrics(c);
  if (action.starts_with("token/"))
    return set_token(c);
  if (action == "leave") {
    process_.leave();
  } else if (action == "reload") {
    if (const auto done = process_.reload(); !done)
      v1::refuse(500, "Failed to reload configs: " + done.error().message);
  } else if (action.starts_with("join/")) {
    if (!link_.is_joined_with(c.name))
      v1::refuse(500, "The agent is not connected to a cluster with the member "
                          + v1::quote(c.name)
                          + ". To use other nodes, change retry_join and "
                            "reload the agent");
  } else {
    v1::refuse(501, "Muster's agent does not serve "
                        + std::string(route.pattern)
                        + "; its log is on standard error");
  }
  return v1::text_reply();
}

v1::reply agent_api::describe_self(const v1::call& c) const {
  const auto& name = host_.config().node_name;
  const json::object config{{"Datacenter", c.at.datacenter},
                            {"PrimaryDatacenter", c.at.datacenter},
                            {"NodeName", name},
                            {"NodeID", host_.node_id()},
                            {"Revision", ""},
                            {"Server", false},
                            {"Version", v1::emulated_consul_version},
                            {"BuildDate", "1970-01-01T00:00:01Z"}};
  auto debug = config;
  debug.insert({{"ACLsEnabled", c.at.acl_enabled},
                {"AdvertiseAddrLAN", host_.address()},
                {"DNSDomain", host_.config().domain},
                {"ConnectEnabled", false},
                {"GRPCPort", -1},
                {"GRPCTLSPort", -1}});
  const auto& node = host_.catalog().node();
  const auto& member = link_.current();
  const json::object stats{
      {"agent",
       {{"services", std::to_string(node.services.size())},
        {"checks", std::to_string(node.checks.size() - 1)},
        {"refused", std::to_string(sync_.refusal_count())}}},
      {"build",
       {{"version", v1::emulated_consul_version}, {"muster", version()}}},
      {"consul",
       {{"server", "false"},
        {"acl", c.at.acl_enabled ? "enabled" : "disabled"},
        {"known_servers",
         std::to_string(
             member ? std::max(member->cluster.member_hosts_size(), 1) : 0)},
        {"connected_to", member ? cluster::address_text(member->address.host,
                                                        member->address.port)
                                : ""}}}};
  json::object meta;
  for (const auto& [key, value] : host_.node_meta())
    meta[key] = value;
  return v1::answer({{"Config", config},
                     {"DebugConfig", debug},
                     {"Coord", v1::origin()},
                     {"Member", v1::gossip_member(c, name, host_.address(),
                                                  {{"role", "node"},
                                                   {"id", host_.node_id()}})},
                     {"Stats", stats},
                     {"Meta", meta},
                     {"xDS", nullptr}});
}

v1::reply agent_api::describe_metrics(const v1::call& c) const {
  const auto& node = host_.catalog().node();
  const std::pair<std::string_view, std::size_t> gauges[] = {
      {"muster_agent_connected", link_.current() ? 1 : 0},
      {"muster_agent_services", node.services.size()},
      {"muster_agent_checks", node.checks.size() - 1},
      {"muster_agent_refused_registrations", sync_.refusal_count()}};
  std::string text;
  json::array listed;
  for (const auto& [name, value] : gauges) {
    text.append("# TYPE ").append(name).append(" gauge\n").append(name);
    text.append(" ").append(std::to_string(value)).append("\n");
    listed.push_back(json::object{
        {"Name", name}, {"Value", value}, {"Labels", json::object()}});
  }
  if (c.get("format") == "prometheus" || c.accept.contains("version=0.0.4"))
    return v1::text_reply(std::move(text));
  return v1::answer(
      {{"Timestamp", rfc3339_millis(to_unix_ms(system_clock().wall()))},
       {"Gauges", listed},
       {"Points", json::array()},
       {"Counters", json::array()},
       {"Samples", json::array()}});
}

v1::reply agent_api::set_token(const v1::call& c) {
  static constexpr v1::field fields[] = {{"Token"}};
  static constexpr std::pair<std::string_view, const char*> names[] = {
      {token_names::by_default, token_names::by_default},
      {"acl_token", token_names::by_default},
      {token_names::agent, token_names::agent},
      {"acl_agent_token", token_names::agent},
      {token_names::recovery, token_names::recovery},
      {"agent_master", token_names::recovery},
      {token_names::dns, token_names::dns},
      {token_names::registration, token_names::registration}};
  const auto* const known = std::ranges::find(
      names, c.name, &std::pair<std::string_view, const char*>::first);
  if (known == std::end(names))
    v1::refuse(404, "Token " + v1::quote(c.name) + " is unknown");
  host_.set_token(known->second, string_at(v1::read_body(c, fields), "Token"));
  process_.reconnect();
  return v1::text_reply();
}

} // namespace muster::agent
