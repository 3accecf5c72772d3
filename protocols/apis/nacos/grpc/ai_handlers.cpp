#include "protocols/apis/nacos/grpc/ai_handlers.hpp"

#include <boost/json/serialize.hpp>

#include "protocols/apis/nacos/ai/drafts.hpp"
#include "protocols/apis/nacos/ai/registry.hpp"
#include "protocols/apis/nacos/codec/instance_json.hpp"
#include "protocols/apis/nacos/codec/json_fields.hpp"
#include "protocols/apis/nacos/codec/names.hpp"
#include "protocols/apis/nacos/grpc/node_calls.hpp"
#include "protocols/frontend/store/instance_calls.hpp"

namespace muster::nacos::remote {

namespace {

using access::action;
using ai::fault;
using ai::object;
using ai::object_in;
using ai::reject;
using ai::text_in;

constexpr code not_modified{304};
constexpr std::size_t endpoints_max = 1000;

struct ai_call {
  request& r;
  ai::session s;
  object body;

  std::string text(std::string_view name) const { return text_in(body, name); }

  std::string required(std::string_view name) const {
    if (blank(text(name)))
      reject(fault::missing, "parameters " + ai::in_backticks(name)
                                 + " can't be empty or null");
    return text(name);
  }

  reply answer(std::string_view member, const ai::value& what) const {
    std::string members(1, '"');
    return good(r,
                members.append(member).append("\":").append(serialize(what)));
  }
};

awaitable<reply> serve(request& r, awaitable<reply> (*work)(const ai_call&)) {
  if (r.wire.body.size() > ai::change_bytes_max)
    co_return bad(r, code::invalid, "the request has more than 4 MiB");
  auto body = ai::to_value(r.body);
  ai_call in{
      r, {scope_of(r), r.rules, r.caller, {}}, std::move(body.as_object())};
  try {
    in.s.space = ai::checked_space(in.text("namespaceId"));
    co_return co_await work(in);
  } catch (const ai::rejection& why) {
    if (why.kind != fault::no_server)
      co_return bad(r, why.cause);
    co_return bad(r, code::not_found,
                  "MCP server " + ai::in_backticks(in.text("mcpName"))
                      + " not found in namespaceId: "
                      + ai::in_backticks(in.s.space));
  }
}

// -- endpoints: instances that last as long as the connection -----------------

bool is_joining(const ai_call& in) {
  const auto type = in.text("type");
  if (type != "registerEndpoint" && type != "deregisterEndpoint")
    reject(fault::invalid, "parameter `type` should be registerEndpoint or "
                           "deregisterEndpoint, but was "
                               + type);
  return type == "registerEndpoint";
}

awaitable<void> join(const ai_call& in, const service_key& key,
                     std::vector<naming::instance> hosts) {
  if (!in.r.from.is_naming())
    reject(fault::invalid, "endpoints need a connection of module `ai`");
  api::client_publish message{in.r.meta, key, {}};
  for (auto& host : hosts) {
    if (auto wrong = check_metadata(host.metadata, in.r.rules))
      reject(fault::invalid, std::move(*wrong));
    message.instances.push_back(
        std::make_shared<const naming::instance>(std::move(host)));
  }
  auto done = co_await ask_client(in.r, std::move(message));
  ai::answered(std::move(done));
}

awaitable<void> leave(const ai_call& in, const service_key& key) {
  api::client_retract message{in.r.meta, key};
  auto done = co_await ask_client(in.r, std::move(message));
  ai::answered(std::move(done));
}

// -- MCP servers --------------------------------------------------------------

awaitable<reply> show_server(const ai_call& in) {
  const auto name = in.required("mcpName");
  const auto version = in.text("version");
  auto shown = co_await ai::server_detail(in.s, "", name, version);
  co_return in.answer("mcpServerDetailInfo", std::move(shown));
}

awaitable<reply> add_server(const ai_call& in) {
  auto given = ai::mcp::release_of(in.body);
  if (given.spec.empty())
    reject(fault::missing, "Required parameter 'serverSpecification' type "
                           "McpServerBasicInfo is not present");
  const auto& version = object_in(given.spec, "versionDetail");
  if (text_in(version, "version").empty())
    reject(fault::missing, "Required parameter `serverSpecification."
                           "versionDetail.version` not present");
  ai::check_members(in.body, boost::json::kind::bool_, {"createDraft"});
  const auto id = co_await ai::release_server(
      in.s, std::move(given), ai::flag_in(in.body, "createDraft"));
  co_return in.answer("mcpId", id.c_str());
}

bool has_joined(const ai_call& in, const service_key& key,
                const naming::instance& at) {
  const auto view = common::view_of(in.r.node, key.view());
  return view && std::ranges::any_of(view->hosts, [&](const auto& host) {
           return host->client_id == in.r.from.info().connection_id
                  && host->shown->ip == at.ip && host->shown->port == at.port;
         });
}

/// SDKs do not send the version when they deregister.
awaitable<void> leave_server(const ai_call& in, const ai::entry& server,
                             const naming::instance& at) {
  const auto only = in.text("version");
  const auto services = co_await ai::endpoint_services(in.s, server, only);
  for (const auto& key : services)
    if (has_joined(in, key, at))
      co_await leave(in, key);
}

awaitable<reply> join_or_leave_server(const ai_call& in) {
  const auto id = in.text("mcpId");
  const auto name = id.empty() ? in.required("mcpName") : std::string();
  const auto version = in.text("version");
  const bool joins = is_joining(in);
  std::vector hosts(1, ai::instance_at(in.body));
  const auto server = co_await ai::find_server(in.s, id, name);
  if (server.index.empty())
    reject(fault::no_server, {});
  in.s.require(action::write, server.name());
  const auto spec = co_await ai::server_spec(in.s, server, version);
  if (!joins) {
    co_await leave_server(in, server, hosts.front());
    co_return in.answer("type", in.body.at("type"));
  }
  const auto key = ai::endpoint_service(in.s, server, spec);
  if (!version.empty())
    hosts.front().metadata.set("_mcp_server_version", version);
  co_await join(in, key, std::move(hosts));
  co_return in.answer("type", in.body.at("type"));
}

// -- agents -------------------------------------------------------------------

awaitable<reply> show_agent(const ai_call& in) {
  const auto name = in.required("agentName");
  const auto version = in.text("version");
  const auto type = in.text("registrationType");
  auto shown = co_await ai::agent_detail(in.s, name, version, type);
  co_return in.answer("agentCardDetailInfo", std::move(shown));
}

awaitable<reply> add_agent(const ai_call& in) {
  const auto type = in.text("registrationType");
  ai::agent::release given;
  given.card = object_in(in.body, "agentCard");
  given.registration =
      ai::agent::registration_of(blank(type) ? "SERVICE" : type);
  given.as_latest = ai::flag_in(in.body, "setAsLatest");
  co_await ai::put_agent(in.s, std::move(given), pb::AiPut::RELEASE);
  co_return good(in.r);
}

service_key service_of_agent(const ai_call& in, const object& endpoint) {
  const auto name = in.required("agentName");
  in.s.require(action::write, name);
  if (endpoint.empty())
    reject(fault::missing, "Required parameter `endpoint` not present");
  return ai::agent::service_of(in.s.space, name, text_in(endpoint, "version"));
}

awaitable<reply> join_or_leave_agent(const ai_call& in) {
  const auto& endpoint = object_in(in.body, "endpoint");
  const auto key = service_of_agent(in, endpoint);
  std::vector hosts(1, ai::agent::instance_of(endpoint));
  if (is_joining(in))
    co_await join(in, key, std::move(hosts));
  else
    co_await leave(in, key);
  co_return in.answer("type", in.body.at("type"));
}

awaitable<reply> join_agent_with_all(const ai_call& in) {
  const auto& endpoints = ai::array_in(in.body, "endpoints");
  if (endpoints.empty() || endpoints.size() > endpoints_max)
    reject(fault::invalid, "`endpoints` must have 1 to "
                               + std::to_string(endpoints_max) + " items");
  const auto key = service_of_agent(in, ai::object_of(endpoints.front()));
  std::vector<naming::instance> hosts;
  for (const auto& one : endpoints) {
    if (service_of_agent(in, ai::object_of(one)).service != key.service)
      reject(fault::invalid, "all `endpoints` must have one version");
    hosts.push_back(ai::agent::instance_of(ai::object_of(one)));
  }
  co_await join(in, key, std::move(hosts));
  co_return in.answer("type", "batchRegisterEndpoint");
}

// -- prompts ------------------------------------------------------------------

awaitable<reply> show_prompt(const ai_call& in) {
  const auto name = in.required("promptKey");
  const auto label = in.text("label");
  // The label takes precedence here, whereas over HTTP the version does.
  const auto version = label.empty() ? in.text("version") : std::string();
  const auto md5 = in.text("md5");
  const ai::asset_choice wanted{name, version, label, true, md5};
  auto shown = co_await ai::asset_detail(in.s, ai::asset::prompts, wanted);
  if (text_in(shown, "md5") == md5)
    co_return bad(in.r, not_modified, "prompt data is up to date");
  co_return in.answer("promptInfo", std::move(shown));
}

} // namespace

std::string ai_resource_of(std::string_view type,
                           const common::json_value& body) {
  json_fields in(body);
  const bool is_mcp = type.contains("Mcp");
  auto name = in.text_or(is_mcp ? "mcpName" : "agentName");
  if (type.contains("Prompt"))
    name = in.text_or("promptKey");
  const auto* sent = in.object(is_mcp ? "serverSpecification" : "agentCard");
  if (sent && type.starts_with("Release"))
    name = json_fields(*sent).text_or("name");
  return ai::resource_of(in.text_or("namespaceId"), name);
}

awaitable<reply> query_mcp_server(request& r) {
  return serve(r, show_server);
}

awaitable<reply> release_mcp_server(request& r) {
  return serve(r, add_server);
}

awaitable<reply> change_mcp_endpoint(request& r) {
  return serve(r, join_or_leave_server);
}

awaitable<reply> query_agent_card(request& r) {
  return serve(r, show_agent);
}

awaitable<reply> release_agent_card(request& r) {
  return serve(r, add_agent);
}

awaitable<reply> change_agent_endpoint(request& r) {
  return serve(r, join_or_leave_agent);
}

awaitable<reply> register_agent_endpoints(request& r) {
  return serve(r, join_agent_with_all);
}

awaitable<reply> query_prompt(request& r) {
  return serve(r, show_prompt);
}

} // namespace muster::nacos::remote
