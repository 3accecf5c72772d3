#include <algorithm>
#include <utility>

#include "protocols/apis/nacos/ai/drafts.hpp"
#include "protocols/apis/nacos/ai/http/call.hpp"
#include "protocols/apis/nacos/ai/leases.hpp"
#include "protocols/base/text/words.hpp"

/// The routes of SDKs that use HTTP instead of gRPC for MCP servers.
namespace muster::nacos::ai {

namespace {

using http::method;
using leases::lease;
using response = awaitable<http::response>;

/// With `radV1`, SDKs would send even their A2A calls to the discovery API.
response get_capabilities(context& /*c*/) {
  co_return envelope(R"({"schemaVersion":1,"capabilities":{"radV1":false,)"
                     R"("mcp":true,"skill":true,"prompt":true,)"
                     R"("agentSpec":true}})");
}

response release_from_client(const call& in) {
  auto given = release_in_form(in);
  given.as_latest =
      flag_in(object_in(given.spec, "versionDetail"), "is_latest");
  // A misspelled value must not publish what was meant as a draft.
  const auto sent = in.get("createDraft");
  const bool as_draft = common::same_letters(sent, "true");
  if (!as_draft && !sent.empty() && !common::same_letters(sent, "false"))
    reject(fault::invalid, "`createDraft` must be `true` or `false`");
  const auto id = co_await release_server(in.s, std::move(given), as_draft);
  co_return data_reply(id.c_str());
}

std::string_view http_client_id(const call& in) {
  constexpr std::string_view header = "X-Nacos-Client-Id";
  const std::string_view id = in.c.request.header(header);
  check_word(header, id, 256, "._:-");
  return id;
}

std::vector<lease> own_leases(const call& in) {
  auto all = leases::of_client(in.c.node, http_client_id(in));
  const auto others = std::erase_if(
      all, [&in](const lease& one) { return one.user != in.s.user(); });
  if (others != 0 && all.empty())
    reject(fault::denied, "this client ID belongs to another user");
  return all;
}

struct endpoint_request {
  naming::instance endpoint;
  lease wanted; ///< without its service
  std::vector<lease> held;
};

endpoint_request read_endpoint_request(const call& in) {
  endpoint_request out;
  auto& wanted = out.wanted;
  wanted.server = in.required("mcpName");
  in.s.require(access::action::write, wanted.server);
  const object sent{{"address", in.required("address")},
                    {"port", in.required("port")}};
  out.endpoint = instance_at(sent);
  wanted.client_id = http_client_id(in);
  wanted.user = in.s.user();
  wanted.space = in.s.space;
  wanted.address = out.endpoint.ip + ':' + std::to_string(out.endpoint.port);
  out.held = own_leases(in);
  if (!out.held.empty()
      && std::ranges::count(out.held, in.s.space, &lease::space) == 0)
    reject(fault::denied, "this client ID belongs to namespace "
                              + in_backticks(out.held.front().space));
  return out;
}

awaitable<entry> server_named(const session& s, std::string_view name) {
  auto server = co_await find_server(s, "", name);
  if (server.index.empty())
    reject(fault::no_server, "MCP server " + in_backticks(name)
                                 + " not found in namespace "
                                 + in_backticks(s.space));
  co_return server;
}

bool has_lease_in(const std::vector<lease>& held, const service_key& service) {
  return std::ranges::count(held, service, &lease::service) != 0;
}

http::response liveness_reply() {
  object out;
  out["heartbeatIntervalMillis"] = leases::heartbeat_interval.count();
  out["unhealthyTimeoutMillis"] = leases::unhealthy_timeout.count();
  out["expireTimeoutMillis"] = leases::expire_timeout.count();
  return data_reply(std::move(out));
}

response register_endpoint(const call& in) {
  auto sent = read_endpoint_request(in);
  const auto version = in.get("version");
  const auto server = co_await server_named(in.s, sent.wanted.server);
  const auto spec = co_await server_spec(in.s, server, version);
  sent.wanted.service = endpoint_service(in.s, server, spec);
  if (sent.held.size() >= leases::per_client_max
      && !has_lease_in(sent.held, sent.wanted.service))
    co_return coded_error(429, 50103, "Too many endpoints",
                          "a client can register at most "
                              + std::to_string(leases::per_client_max)
                              + " endpoints; use another client for more");
  if (!version.empty())
    sent.endpoint.metadata.set("_mcp_server_version", version);
  auto done = co_await leases::grant(in.s.by, sent.wanted, sent.endpoint);
  answered(std::move(done));
  co_return liveness_reply();
}

/// SDKs do not send the version when they deregister.
awaitable<std::vector<service_key>>
services_to_leave(const session& s, const endpoint_request& sent) {
  std::vector<service_key> out;
  for (const auto& one : sent.held)
    if (one.server == sent.wanted.server && one.address == sent.wanted.address)
      out.push_back(one.service);
  if (!out.empty())
    co_return out;
  // This node may not have received the lease yet.
  const auto server = co_await server_named(s, sent.wanted.server);
  out = co_await endpoint_services(s, server, "");
  std::erase_if(out, [&sent](const service_key& key) {
    return has_lease_in(sent.held, key);
  });
  co_return out;
}

response deregister_endpoint(const call& in) {
  auto sent = read_endpoint_request(in);
  const auto services = co_await services_to_leave(in.s, sent);
  for (const auto& key : services) {
    sent.wanted.service = key;
    auto done = co_await leases::revoke(in.s.by, sent.wanted);
    answered(std::move(done));
  }
  co_return data_reply(nullptr);
}

/// Renews all that it can. Returns false if something must be registered again.
awaitable<result<bool>> renew_all(const session& s,
                                  const std::vector<lease>& held) {
  result<bool> out = !held.empty();
  for (const auto& one : held) {
    result<bool> renewed = false;
    if (s.who.may(access::action::write, resource_of(one.space, one.server)))
      renewed = co_await leases::renew(s.by, one);
    if (!renewed.value_or(false))
      out = std::move(renewed);
  }
  co_return out;
}

response renew_endpoints(const call& in) {
  const auto held = own_leases(in);
  auto renewed = co_await renew_all(in.s, held);
  if (!answered(std::move(renewed)))
    co_return coded_error(404, 50404, "HTTP client not found",
                          "an endpoint has expired or none is registered; "
                          "register all endpoints again");
  co_return liveness_reply();
}

} // namespace

void add_mcp_client_routes(route_table& to) {
  using common::resource;
  using common::scope;
  to.add_open("/v3/client/ai/mcp", served<release_from_client>, method::post);
  to.add_open("/v3/client/ai/mcp/endpoints", served<register_endpoint>,
              method::post);
  to.add_open("/v3/client/ai/mcp/endpoints", served<deregister_endpoint>,
              method::del);
  to.rows.push_back(
      {.verb = method::put,
       .pattern = "/v3/client/ai/mcp/endpoints/heartbeat",
       .needs = {scope::open, access::action::write, resource::identity, "ai",
                 common::audited::nothing},
       .call = served<renew_endpoints>,
       .traits = common::route_trait::urgent});
  to.rows.push_back(
      {.verb = method::get,
       .pattern = "/v3/client/ai/capabilities",
       .needs = {scope::open, access::action::read, resource::identity, "ai"},
       .call = get_capabilities});
}

} // namespace muster::nacos::ai
