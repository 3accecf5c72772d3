#include <array>

#include "protocols/base/text/json_out.hpp"
#include "protocols/frontend/pipeline/readiness.hpp"
#include "protocols/apis/nacos/http/accounts.hpp"
#include "protocols/apis/nacos/http/core_handlers.hpp"

/// What the server says of itself: state, health, and what is built in.
namespace muster::nacos {

namespace {

using common::json_out;

/// Clients and consoles parse it, so it is Nacos' and not ours.
constexpr std::string_view nacos_version = "3.1.0";

constexpr std::string_view console_policy = "script-src 'self'";
constexpr std::string_view ok_literal = R"("ok")";

/// Settings that no request changes and that this node does not vary.
constexpr std::array<std::pair<std::string_view, std::string_view>, 4>
    fixed_state{{
        {"plugin_datasource_log_enabled", "false"},
        {"maxHealthCheckFailCount", "12"},
        {"isHealthCheck", "true"},
        {"notifyConnectTimeout", "100"},
    }};

constexpr std::string_view word(bool is) noexcept {
  return is ? "true" : "false";
}

/// Whether a console has to ask for the first administrator's password.
bool wants_admin(const context& c) {
  const auto table_snapshot = c.node.account_snapshot();
  return parts_of(c).asks_who && table_snapshot
         && !nacos::has_admin(*table_snapshot);
}

std::string state_json(const context& c) {
  const auto& facts = c.node.facts();
  const auto& parts = parts_of(c);
  std::string body;
  json_out out(body);
  out.object()
      .member("version", nacos_version)
      .member("startup_mode", facts.standalone ? "standalone" : "cluster")
      .member("function_mode", nullptr)
      .member("server_port", std::to_string(facts.http_port))
      .member("notifySocketTimeout", "200")
      .member("config_retention_days", std::to_string(parts.retention_days))
      .member("maxContent", std::to_string(parts.rules.content_length_max))
      .member("auth_system_type", parts.log_in_by)
      .member("auth_enabled", word(parts.asks_who))
      .member("auth_admin_request", word(wants_admin(c)))
      .member("login_page_enabled", word(parts.asks_who))
      .member("console_ui_enabled", word(parts.console_ui_enabled))
      .member("datasource_platform", parts.datasource_platform)
      .member("muster_version", facts.version);
  const auto& capacity = parts.rules.capacity;
  out.member("isManageCapacity", word(capacity.is_managed))
      .member("isCapacityLimitCheck", word(capacity.is_checked))
      .member("defaultClusterQuota", std::to_string(capacity.cluster_quota))
      .member("defaultGroupQuota", std::to_string(capacity.group_quota))
      .member("defaultMaxSize", std::to_string(capacity.bytes_max))
      .member("defaultMaxAggrCount", std::to_string(capacity.parts_max))
      .member("defaultMaxAggrSize", std::to_string(capacity.part_bytes_max));
  for (const auto& [name, value] : fixed_state)
    out.member(name, value);
  out.end();
  return body;
}

bool ready(context& c) {
  return pipeline::is_ready_for_reads(c.node);
}

/// What is said while the node does not serve.
constexpr std::string_view not_ready_text = "server is not ready";

api_error not_ready(unsigned status) {
  return {status, wire_code::server_error, std::string{not_ready_text}};
}

response with_policy(response answer) {
  answer.headers.emplace_back("Content-Security-Policy", console_policy);
  return answer;
}

response ready_envelope(context& c) {
  return ready(c) ? envelope(ok_literal)
                  : error_reply(family::envelope, c.request, not_ready(500));
}

/// There is no text for consoles to show, as in a Nacos without such files.
response no_text(const context& c) {
  return c.row->pattern.starts_with("/v1/") ? rest_result(200, {}, "null")
                                            : with_policy(envelope("null"));
}

/// What is a plug-in in Nacos, and built in here.
struct plugin {
  std::string_view type;
  std::string_view name;
  std::string_view setting;
  bool is_enabled = false;

  std::string id() const { return std::string{type}.append(":").append(name); }
};

std::vector<plugin> plugins_of(const http_parts& parts) {
  std::vector<plugin> all;
  for (const std::string_view name : {"nacos", "ldap", "oidc"})
    all.push_back(
        {"auth", name, "core.auth.system.type", parts.log_in_by == name});
  all.push_back({"config-change", "fileformatcheck",
                 "core.config.plugin.fileformatcheck.enabled",
                 parts.rules.check_formats});
  return all;
}

or_error<plugin> read_plugin(const context& c) {
  const auto& params = c.request.params();
  for (const auto* name : {"pluginType", "pluginName"})
    if (params.get(name).empty())
      return refuse(missing_argument(name));
  const plugin wanted{params.get("pluginType"), params.get("pluginName"), {}};
  for (const auto& each : plugins_of(parts_of(c)))
    if (each.id() == wanted.id())
      return each;
  return refuse(
      {404, wire_code::resource_not_found, "Plugin not found: " + wanted.id()});
}

/// Leaves the object open.
json_out& begin_plugin(json_out& out, const plugin& one) {
  return out.object()
      .member("pluginId", one.id())
      .member("pluginType", one.type)
      .member("pluginName", one.name)
      .member("enabled", one.is_enabled)
      .member("critical", one.type == "auth" && one.is_enabled)
      .member("configurable", false)
      .member("exclusive", one.type == "auth");
}

} // namespace

awaitable<response> state_plain(context& c) {
  co_return json_reply(state_json(c));
}

awaitable<response> state_console(context& c) {
  co_return with_policy(json_reply(state_json(c)));
}

awaitable<response> state_admin(context& c) {
  co_return envelope(state_json(c));
}

awaitable<response> liveness_v1(context&) {
  co_return text_reply(200, "OK");
}

awaitable<response> readiness_v1(context& c) {
  co_return ready(c) ? text_reply(200, "OK")
                     : text_reply(500, std::string{not_ready_text});
}

awaitable<response> liveness_envelope(context&) {
  co_return envelope(ok_literal);
}

awaitable<response> readiness_v2(context& c) {
  co_return ready_envelope(c);
}

awaitable<response> readiness_admin(context& c) {
  // Java answers 200 with an error code here; who asks is a prober that looks
  // at the status.
  co_return ready_envelope(c);
}

awaitable<response> liveness_console(context&) {
  co_return with_policy(envelope(ok_literal));
}

awaitable<response> readiness_console(context& c) {
  co_return with_policy(ready_envelope(c));
}

awaitable<response> server_announcement(context& c) {
  const std::string language{c.request.params().get("language")};
  if (language.empty() || language == "zh-CN" || language == "en-US")
    co_return no_text(c);
  const auto why = "Unsupported language: " + language;
  if (c.row->pattern.starts_with("/v1/"))
    co_return rest_result(500, why, "null");
  std::string body;
  json_out(body)
      .object()
      .member("code", static_cast<int>(wire_code::server_error))
      .member("message", why)
      .member("data", nullptr)
      .end();
  co_return with_policy(json_reply(std::move(body)));
}

awaitable<response> server_guide(context& c) {
  co_return no_text(c);
}

awaitable<response> plugin_list(context& c) {
  const auto type = c.request.params().get("pluginType");
  std::string body;
  json_out out(body);
  out.array();
  for (const auto& each : plugins_of(parts_of(c)))
    if (type.empty() || type == each.type)
      begin_plugin(out, each).end();
  out.end();
  co_return envelope(body);
}

awaitable<response> plugin_detail(context& c) {
  const auto one = read_plugin(c);
  if (!one)
    co_return error_reply(family::envelope, c.request, one.error());
  std::string body;
  json_out out(body);
  begin_plugin(out, *one).member_raw("config", "{}");
  out.member_raw("configDefinitions", "[]").end();
  co_return envelope(body);
}

/// Members that run this version have what this one has.
awaitable<response> plugin_availability(context& c) {
  if (const auto one = read_plugin(c); !one)
    co_return error_reply(family::envelope, c.request, one.error());
  std::string body;
  json_out out(body);
  out.object();
  const auto members = c.node.members();
  for (const auto& each : members->all)
    out.member(each.address(), each.state != api::member_state::down
                                   && each.version == members->own().version);
  out.end();
  co_return envelope(body);
}

awaitable<response> plugin_change(context& c) {
  const auto one = read_plugin(c);
  if (!one)
    co_return error_reply(family::envelope, c.request, one.error());
  co_return error_reply(family::envelope, c.request,
                        invalid(one->id() + " is built in: change the setting "
                                + std::string{one->setting} + " and restart"));
}

} // namespace muster::nacos
