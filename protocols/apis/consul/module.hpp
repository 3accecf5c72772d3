#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/secret.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/support/settings/row_kinds.hpp"
#include "actors/support/settings/values.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings and module registration of the Consul-compatible API.
namespace muster::consul {

struct api_settings {
  /// Off, because many hosts already run Consul on that port.
  bool enabled = false;
  frontend::port_settings http{.port = 8500};
  /// Default: on, unless that would expose the API on another address.
  std::optional<bool> on_main_port;
  std::string datacenter; ///< empty = the node's, else dc1
  std::string node_name;  ///< empty = derived from this node's address
  std::string node_id;    ///< empty = derived from this node's address
  std::string node_meta;  ///< comma-separated `key=value`
  /// Comma-separated networks whose X-Forwarded-For is trusted, and those that
  /// may be checked (empty = all but link-local ones).
  std::string trusted_proxies, check_networks;
  /// All callers share one agent, and service IDs are cluster-wide.
  bool has_shared_agent = false;
  /// This API and Nacos' show each other's services.
  bool share_services = true;
  std::string namespaces; ///< that `ns` selects, comma-separated; `*` = all
  std::string nacos_tags; ///< of all Nacos instances, comma-separated
  std::string config_prefix = "nacos"; ///< empty = configs are not keys
  std::chrono::milliseconds session_ttl_min{10'000};
  std::chrono::milliseconds deregister_after_min{60'000};
  std::chrono::milliseconds check_update_interval{300'000};

  bool acl_enabled = false;
  std::string default_policy = "allow";
  bool key_list_policy = false;
  secret management_token, recovery_token, default_token, dns_token;

  // The DNS zone, with Consul's defaults. It is served without the API too.
  std::string domain = "consul", other_domain;
  std::string service_ttl; ///< comma-separated `name=seconds`; `*` ends a name
  std::uint32_t node_ttl = 0, negative_ttl = 0; ///< seconds
  bool only_passing = false;
  std::uint32_t small_responses_max = 3; ///< for clients that accept 512 bytes
  std::uint32_t addresses_max = 0;       ///< in one response; 0 = no limit
  bool sets_truncated = false;

  bool denies() const { return acl_enabled && default_policy == "deny"; }
  /// Whether everybody who reaches the console's address reaches this API.
  bool listens_on(std::string_view server_address) const {
    return http.port != 0
           && (http.address.empty() || http.address == server_address);
  }
};

namespace declared {

using namespace keys::kinds;
using frontend::port_settings;

inline bool is_node_meta_key(std::string_view key) {
  constexpr std::size_t key_bytes_max = 128;
  return !key.empty() && key.size() <= key_bytes_max
         && !key.starts_with("consul-")
         && ascii::lower(key).find_first_not_of(
                "abcdefghijklmnopqrstuvwxyz0123456789_-")
                == std::string::npos;
}

/// Parses comma-separated `key=value` or `key:value` pairs, within Consul's
/// limits for node metadata.
inline std::optional<std::map<std::string, std::string>>
parse_node_meta(std::string_view text) {
  constexpr std::size_t pairs_max = 64;
  constexpr std::size_t value_bytes_max = 512;
  std::map<std::string, std::string> out;
  for (const auto pair : split(text, ',')) {
    if (ascii::trim_space(pair).empty())
      continue;
    const auto at = pair.find_first_of("=:");
    if (at == std::string_view::npos)
      return std::nullopt;
    const auto key = ascii::trim_space(pair.substr(0, at));
    const auto value = ascii::trim_space(pair.substr(at + 1));
    if (!is_node_meta_key(key) || value.size() > value_bytes_max
        || !is_utf8(value) || !out.emplace(key, value).second
        || out.size() > pairs_max)
      return std::nullopt;
  }
  return out;
}

inline bool is_service_ttl_rule(std::string_view text) {
  const auto parts = split(text, '=');
  return parts.size() == 2 && !ascii::trim_space(parts[0]).empty()
         && parse_number<std::uint64_t>(ascii::trim_space(parts[1]))
                    .value_or(second_max + 1)
                <= second_max;
}

inline constexpr keys::row settings[] = {
    flag<&api_settings::enabled>("consul.enabled"),
    address<&api_settings::http, &port_settings::address>("consul.address"),
    number<&api_settings::http, &port_settings::port>("consul.port", 0, 65535),
    protection(flag<&api_settings::on_main_port>("consul.on-main-port")),
    parsed<values::socket_path, &api_settings::http,
           &port_settings::socket_path>("consul.unix-socket.path",
                                        "a file path of at most 107 bytes"),
    parsed<values::file_mode, &api_settings::http, &port_settings::socket_mode>(
        "consul.unix-socket.mode", "an octal file mode such as 0660"),
    list<is_domain, &api_settings::datacenter>("consul.datacenter",
                                               "a valid DNS name"),
    text<&api_settings::node_name>("consul.node-name"),
    parsed<values::uuid, &api_settings::node_id>(
        "consul.node-id",
        "a UUID such as adf4238a-882b-9ddc-4a9d-5b6758e4159e"),
    parsed<parse_node_meta, &api_settings::node_meta>(
        "consul.node-meta",
        "a comma-separated list of at most 64 key=value pairs, with unique "
        "keys of at most 128 letters, digits, - and _ that do not start with "
        "consul-, and values of at most 512 bytes"),
    list<is_network, &api_settings::trusted_proxies>(
        "consul.trusted-proxies",
        "comma-separated networks such as 10.0.0.0/8"),
    list<is_network, &api_settings::check_networks>(
        "consul.check-networks", "comma-separated networks such as 10.0.0.0/8"),
    flag<&api_settings::has_shared_agent>("consul.shared-agent"),
    flag<&api_settings::share_services>("consul.share-services"),
    some_or_all<&api_settings::namespaces>("consul.namespaces"),
    text<&api_settings::nacos_tags>("consul.nacos-tags"),
    may_be_empty(text<&api_settings::config_prefix>("consul.config-prefix")),
    number<&api_settings::session_ttl_min>("consul.session-ttl-min", 100,
                                           day_ms),
    number<&api_settings::deregister_after_min>("consul.deregister-after-min",
                                                100, day_ms),
    number<&api_settings::check_update_interval>("consul.check-update-interval",
                                                 0, day_ms),

    needs_value(protection(
        flag<&api_settings::acl_enabled>("consul.acl.enabled"), "false")),
    needs_value(protection(choice<&api_settings::default_policy>(
                               "consul.acl.default-policy", "allow|deny"),
                           "allow")),
    protection(flag<&api_settings::key_list_policy>(
                   "consul.acl.enable-key-list-policy"),
               "false"),
    security(hidden_text<&api_settings::management_token>(
        "consul.acl.tokens.initial-management")),
    security(hidden_text<&api_settings::recovery_token>(
        "consul.acl.tokens.agent-recovery")),
    security(
        hidden_text<&api_settings::default_token>("consul.acl.tokens.default")),
    security(hidden_text<&api_settings::dns_token>("consul.acl.tokens.dns")),
    later_secret("plugin.consul.*|consul.*"),

    list<is_domain, &api_settings::domain>("dns.domain", "a domain"),
    list<is_domain, &api_settings::other_domain>("dns.alt-domain", "a domain"),
    list<is_service_ttl_rule, &api_settings::service_ttl>(
        "dns.service-ttl", "comma-separated NAME=SECONDS pairs"),
    number<&api_settings::node_ttl>("dns.node-ttl", 0, second_max),
    number<&api_settings::negative_ttl>("dns.soa.min-ttl", 0, second_max),
    flag<&api_settings::only_passing>("dns.only-passing"),
    number<&api_settings::small_responses_max>("dns.udp-answer-limit", 1, 8),
    number<&api_settings::addresses_max>("dns.a-record-limit", 0, 4096),
    flag<&api_settings::sets_truncated>("dns.enable-truncate"),
};

inline constexpr frontend::port_spec own_port{
    "consul",
    frontend::port_kind::http,
    &keys::value_of<&api_settings::http>,
    "consul.port",
    "consul.address",
    "/ui"};

inline constexpr frontend::strict_setting strict_settings[] = {
    {"consul.acl.enabled", "true", "'false'", "opens the Consul API"},
    {"consul.acl.default-policy", "deny", "'allow'",
     "allows whatever no rule denies"},
    {"consul.acl.tokens.default", "", "a default token",
     "gives its permissions to anonymous callers"},
};

inline constexpr std::string_view logged_params[] = {
    "cached",  "cas",       "consistent", "dc",      "format", "index",
    "keys",    "near",      "ns",         "passing", "pretty", "raw",
    "recurse", "separator", "stale",      "wait"};

inline std::vector<frontend::setting_error>
check(const frontend::settings_context& node) {
  const auto& own = node.settings.of<api_settings>().http;
  if (own.port != 0 || !own.socket_path.empty())
    return {};
  return {frontend::setting_error{
      "consul.port",
      "0 turns off the TCP port, so consul.unix-socket.path must be set"}};
}

inline frontend::catalog_sharing
share_catalog(const keys::setting_groups& all) {
  const auto& own = all.of<api_settings>();
  return {own.share_services, own.enabled && own.share_services, own.nacos_tags,
          own.namespaces, own.enabled};
}

inline void describe_exposure(const frontend::settings_context& node,
                              frontend::exposed_api& api,
                              frontend::exposed_api& /*grpc*/) {
  const auto& own = node.settings.of<api_settings>();
  api.authentication = own.acl_enabled
                           ? "ACL tokens (default " + own.default_policy + ")"
                           : "none";
}

inline frontend::indirect_exposure
describe_indirect(const frontend::settings_context& node) {
  const auto& own = node.settings.of<api_settings>();
  const bool is_open = own.enabled && !own.denies();
  return {.guards_backups = own.acl_enabled, .shows_dns_metadata = is_open};
}

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "consul",
    .title = "Consul",
    .port = &declared::own_port,
    .settings = declared::settings,
    .is_enabled = &keys::value_of<&api_settings::enabled>,
    .describe_exposure = &declared::describe_exposure,
    .describe_indirect = &declared::describe_indirect,
    .check = &declared::check,
    .share_catalog = &declared::share_catalog,
    .strict_settings = declared::strict_settings,
    .enforces_strict_mode = true,
    .on_main_port = &keys::value_of<&api_settings::on_main_port>,
    .logged_params = declared::logged_params};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::consul
