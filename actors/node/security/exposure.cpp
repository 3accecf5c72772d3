#include "actors/node/security/exposure.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/core/base/join.hpp"
#include "actors/node/security/anonymous_access.hpp"
#include "actors/node/settings/modules.hpp"
#include "protocols/base/text/json_out.hpp"
#include "protocols/outbound/probing/networks.hpp"

namespace muster {

namespace {
namespace exposure {

using finder = anonymous_access_finder;

std::string joined(const std::vector<std::string>& all) {
  return all.empty() ? "nothing" : join(all, ", ");
}

bool is_unix_socket(const exposed_api& api) {
  return api.address.starts_with("unix://");
}

std::string endpoint_of(const exposed_api& api) {
  if (is_unix_socket(api))
    return api.address;
  return (api.address.contains(':') ? '[' + api.address + ']' : api.address)
         + ':' + std::to_string(api.port);
}

std::string tls_of(const settings::client_tls_group& tls) {
  return !tls.is_on() ? "off" : tls.plain_too ? "optional" : "required";
}

std::string accounts_if(bool is_on) {
  return is_on ? "accounts" : "none";
}

bool has_accounts(const settings& s) {
  return settings_context_of(s).has_accounts;
}

std::vector<frontend::indirect_exposure> indirect_of(const settings& s) {
  std::vector<frontend::indirect_exposure> all;
  for (const auto* spec : module_specs())
    if (spec->describe_indirect != nullptr)
      all.push_back(spec->describe_indirect(settings_context_of(s)));
  return all;
}

exposed_api nacos_http(const settings& s, const finder& access) {
  exposed_api api{"Nacos HTTP", s.server.address, s.server.port, tls_of(s.tls),
                  accounts_if(has_accounts(s))};
  std::vector<std::string> open_parts;
  for (const auto& [is_guarded, part] :
       {std::pair{s.auth.enabled, "client API"},
        std::pair{s.auth.guards_admin(), "admin API"},
        std::pair{s.auth.guards_console(), "console API"}})
    if (!is_guarded)
      open_parts.emplace_back(part);
  if (has_accounts(s) && !open_parts.empty())
    api.authentication += " (not on: " + joined(open_parts) + ")";
  access.add_main_port(api);
  return api;
}

exposed_api nacos_grpc(const settings& s, const finder& access) {
  exposed_api api{"Nacos gRPC", s.grpc_address(), s.sdk_port(),
                  tls_of(s.tls_of_sdk()), accounts_if(s.auth.enabled)};
  access.add_sdk_port(api);
  return api;
}

exposed_api console_port(const settings& s, const finder& access) {
  exposed_api api{"Console", s.server.address, s.console_port(), tls_of(s.tls),
                  accounts_if(s.auth.guards_console())};
  access.add_console_port(api);
  return api;
}

exposed_api mcp_registry(const settings& s, const finder& access) {
  exposed_api api{"MCP registry", s.server.address, s.mcp_registry.port,
                  tls_of(s.tls), accounts_if(s.auth.enabled)};
  access.add_mcp_port(api);
  return api;
}

exposed_api cluster_port(const settings& s) {
  const bool has_tls = s.cluster.is_encrypted();
  exposed_api api{"Cluster", s.server.address, s.cluster_port(),
                  has_tls ? "required" : "off",
                  s.cluster.has_tls() ? "node certificates"
                  : has_tls           ? "node certificates and join tokens"
                                      : "none"};
  if (!has_tls)
    frontend::allow_anonymous_access(api, {"all data"});
  return api;
}

/// `chosen` is the value of `setting`. A firewall may be what protects the
/// API's own port, which the node cannot know.
void add_on_main_port(exposure_report& report, const settings& s,
                      exposed_api api, const std::string& setting,
                      std::optional<bool> chosen) {
  if (!chosen.has_value() && api.is_open && s.auth.enabled)
    report.warnings.push_back(
        "the main port also serves the " + api.name
        + " API, which is open to callers without a login. If a firewall "
          "protects port "
        + std::to_string(api.port) + ", set " + setting
        + " to false; set it to true to keep the API there");
  api.name += " (main port)";
  api.address = s.server.address;
  api.port = s.server.port;
  report.apis.push_back(std::move(api));
}

/// The node's part of a port's line. Empty if `spec` is null.
exposed_api line_of(const frontend::port_spec* spec, std::string name,
                    const settings& s) {
  if (spec == nullptr)
    return {};
  const auto port = port_of(*spec, s);
  return {std::move(name), port.address, port.port,
          port.needs_tls                            ? "required"
          : spec->kind == frontend::port_kind::http ? tls_of(s.tls)
          : spec->kind == frontend::port_kind::grpc ? tls_of(s.tls_of_sdk())
                                                    : "off",
          accounts_if(has_accounts(s))};
}

exposed_api on_socket(exposed_api api, const module_port& port) {
  api.address = "unix://" + port.socket_path;
  api.port = 0;
  api.tls = "off";
  api.authentication += ", file mode " + port.socket_mode;
  return api;
}

void add_module(exposure_report& report, const settings& s,
                const frontend::module_spec& spec, const finder& access) {
  if (spec.port == nullptr && spec.grpc_port == nullptr)
    return;
  const std::string title(spec.title);
  const bool has_both = spec.port != nullptr && spec.grpc_port != nullptr;
  auto first = line_of(spec.port, has_both ? title + " HTTP" : title, s);
  auto grpc = line_of(spec.grpc_port, has_both ? title + " gRPC" : title, s);
  auto context = settings_context_of(s);
  context.has_open_dns_metadata = std::ranges::any_of(
      indirect_of(s), &frontend::indirect_exposure::shows_dns_metadata);
  if (spec.describe_exposure != nullptr)
    spec.describe_exposure(context, first, grpc);
  access.add_module_ports(spec, first, grpc);
  if (first.port != 0)
    report.apis.push_back(first);
  if (spec.port != nullptr)
    if (const auto port = port_of(*spec.port, s); !port.socket_path.empty())
      report.apis.push_back(on_socket(first, port));
  if (grpc.port != 0)
    report.apis.push_back(std::move(grpc));
  if (is_on_main_port(spec, s))
    add_on_main_port(report, s, std::move(first),
                     std::string(spec.name) + ".on-main-port",
                     spec.on_main_port(s));
}

void warn_of_open_addresses(exposure_report& report) {
  std::vector<std::string> open;
  for (const auto& api : report.apis)
    if (api.is_open && !is_unix_socket(api)
        && !probing::is_loopback(api.address))
      open.push_back(api.name + " on " + endpoint_of(api));
  if (!open.empty())
    report.warnings.push_back(
        "other hosts can read or change data without authentication: "
        + joined(open)
        + ". Set security.mode=strict, or listen on 127.0.0.1 only");
}

/// Nacos 3 guards these two APIs by default, so its container image is started
/// with a token key and a server identity, but without NACOS_AUTH_ENABLE.
void warn_of_nacos_defaults(exposure_report& report, const settings& s) {
  const auto& auth = s.auth;
  const bool has_secrets = !auth.token_secret.text.empty()
                           || !auth.identity_key.empty()
                           || !auth.identity_value.text.empty();
  if (!has_secrets || auth.enabled)
    return;
  const auto warn = [&](const std::string& api, const std::string& variable) {
    report.warnings.push_back(
        "a token key or server identity is set (NACOS_AUTH_TOKEN, "
        "NACOS_AUTH_IDENTITY_*), but the "
        + api + " API requires no authentication, unlike in Nacos 3. Set "
        + "core.auth." + api + ".enabled (" + variable
        + ") to true, or to false to keep it open");
  };
  if (!auth.admin_enabled.has_value())
    warn("admin", "NACOS_AUTH_ADMIN_ENABLE");
  if (!auth.console_enabled.has_value())
    warn("console", "NACOS_AUTH_CONSOLE_ENABLE");
}

/// Web pages reach the node through their users' browsers, so neither a
/// firewall nor a loopback address keeps them out.
void warn_of_cors(exposure_report& report, const settings& s) {
  const auto& origins = s.cors.origins;
  if (origins.find_first_not_of(", ") == std::string::npos)
    return;
  const bool is_any = origins.contains('*');
  auto text = "CORS lets web pages from " + (is_any ? "any origin" : origins)
              + " call every HTTP API through their visitors' browsers, with "
                "the permissions of anonymous callers or of a token that the "
                "page has (server.http.cors.allowed-origins)";
  if (s.cors.credentials)
    text += is_any ? ". allow-credentials does not apply to *"
                   : ". Browsers also send cookies and client certificates";
  report.warnings.push_back(std::move(text));
}

void write_texts(common::json_out& out, std::span<const std::string> texts) {
  for (const auto& each : texts)
    out.value(each);
}

} // namespace exposure
} // namespace

exposure_report report_exposure(const settings& s, const node_tables& tables,
                                bool is_member) {
  const anonymous_access_finder access(s, tables);
  exposure_report out{
      s.security.mode,
      {exposure::nacos_http(s, access), exposure::nacos_grpc(s, access)},
      {}};
  auto& apis = out.apis;
  if (s.console_port() != 0)
    apis.push_back(exposure::console_port(s, access));
  if (s.mcp_registry.enabled)
    apis.push_back(exposure::mcp_registry(s, access));
  for (const auto* spec : enabled_modules(s))
    exposure::add_module(out, s, *spec, access);
  if (is_member)
    apis.push_back(exposure::cluster_port(s));
  exposure::warn_of_open_addresses(out);
  exposure::warn_of_nacos_defaults(out, s);
  exposure::warn_of_cors(out, s);
  return out;
}

std::string describe_exposure(const exposed_api& api) {
  return api.name + " on " + exposure::endpoint_of(api) + "; TLS: " + api.tls
         + "; authentication: " + api.authentication
         + "; anonymous read: " + exposure::joined(api.anonymous_read)
         + "; anonymous write: " + exposure::joined(api.anonymous_write);
}

std::string exposure_json(const exposure_report& report,
                          std::span<const std::string> more_warnings) {
  std::string json;
  common::json_out out(json);
  out.object().member("mode", report.mode).key("warnings").array();
  exposure::write_texts(out, report.warnings);
  exposure::write_texts(out, more_warnings);
  out.end().key("apis").array();
  for (const auto& api : report.apis) {
    out.object()
        .member("name", api.name)
        .member("address", exposure::endpoint_of(api))
        .member("tls", api.tls)
        .member("authentication", api.authentication);
    exposure::write_texts(out.key("anonymousRead").array(), api.anonymous_read);
    exposure::write_texts(out.end().key("anonymousWrite").array(),
                          api.anonymous_write);
    out.end().end();
  }
  out.end().end();
  return json;
}

} // namespace muster
