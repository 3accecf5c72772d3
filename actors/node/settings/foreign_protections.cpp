#include <algorithm>
#include <ranges>
#include <string>
#include <string_view>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/node/settings/foreign_settings.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/modules.hpp"

/// The protections of Batata, Nacos and Spring. Those that concern one API are
/// in its module's protections.hpp.
namespace muster {

namespace {
namespace node_protections {

using namespace frontend::protections;

struct node_request : request {
  const settings& loaded;
  std::span<const source::entry> all;
};

bool has_name(const source::entry& entry, std::string_view name) {
  return name.contains('.') ? keys::flatten(entry.key) == keys::flatten(name)
                            : entry.key == name;
}

/// Returns the strongest entry that has a value, or null.
const source::entry* find_written(std::span<const source::entry> all,
                                  std::string_view name) {
  for (const auto& entry : std::views::reverse(all))
    if (!ascii::trim_space(entry.value).empty() && has_name(entry, name))
      return &entry;
  return nullptr;
}

/// Lets a check of the modules serve in the node's table.
template <bool (*Check)(const request&)>
bool shared(const node_request& asked) {
  return Check(asked);
}

bool admits_only_known_users(const node_request& asked) {
  const auto& oauth = asked.loaded.oauth;
  const auto active = oauth.active_names();
  for (const auto& [name, provider] : oauth.providers)
    if (provider.enabled && provider.create_users
        && std::ranges::count(active, name) != 0)
      return false;
  return asked.loaded.oidc.issuer.empty() || !asked.loaded.oidc.create_users;
}

/// Other checks report a missing certificate.
bool decides_on_plain_http(const node_request& asked) {
  return !asked.has_tls || !asked.written("tls.compatibility").empty();
}

bool decides_on_plain_grpc(const node_request& asked) {
  return !asked.loaded.tls_of_sdk().is_on()
         || asked.loaded.sdk_tls.plain_too.has_value()
         || !asked.written("tls.compatibility").empty();
}

/// A management port hides nothing if it is also the application's port, which
/// the node may have translated into one of its other ports.
bool needs_no_management_port(const node_request& asked) {
  const auto is_same_port = [&asked](const source::entry& entry) {
    return ascii::trim_space(entry.value) == asked.value
           && (has_name(entry, "shared.http-port")
               || has_name(entry, "console.port"));
  };
  return guards_metrics(asked)
         || asked.value == std::to_string(asked.loaded.server.port)
         || std::ranges::any_of(asked.all, is_same_port);
}

bool needs_no_management_address(const node_request& asked) {
  return guards_metrics(asked)
         || host_of(asked.value) == asked.node.server_address;
}

/// Whether a list of Spring's actuator endpoints covers the metrics.
bool lists_metrics(std::string_view endpoints) {
  return endpoints.contains('*') || endpoints.contains("prometheus");
}

/// Spring's `metrics` endpoint shows the same values in another format.
bool omits_metrics(std::string_view endpoints) {
  return !lists_metrics(endpoints) && !endpoints.contains("metrics");
}

constexpr std::string_view known_users_remedy =
    "every user of the provider could log in. Set "
    "core.auth.plugin.oidc.auto-create-user=false, and the same for each "
    "provider in core.auth.oauth.active-providers";
constexpr std::string_view plain_clients_remedy =
    "clients without TLS would be served too. Set tls.compatibility to false "
    "to refuse them or to true to allow them";
constexpr std::string_view tls_is_optional = "TLS is optional in Muster";

constexpr rule<node_request> rules[] = {
    {"config.encryption.enabled", &is_not_off,
     [](const node_request& asked) {
       return !asked.loaded.encryption.key_file.empty();
     },
     "configs would be stored as plain text. Set config.encryption.key-file"},
    {"remote.server.grpc.cluster.tls.enabled"
     "|remote.client.grpc.cluster.tls.enabled|remote.peer.rpc.tls.enableTls",
     &is_not_off, &shared<guards_cluster_port>, cluster_port_remedy},
    {"raft.allowed_peers|raft.management_token|raft.bind_address",
     &is_restriction, &shared<guards_cluster_port>, cluster_port_remedy},
    {"core.auth.oauth.auto_create_user", &is_not_on, &admits_only_known_users,
     known_users_remedy},
    {"core.auth.oauth.user.creation|BATATA_OAUTH_USER_CREATION",
     [](std::string_view value) { return value != "auto"; },
     &admits_only_known_users, known_users_remedy},
    {"remote.server.grpc.sdk.tls.enabled", &is_not_off, &decides_on_plain_grpc,
     plain_clients_remedy, tls_is_optional},
    {"server.ssl.enabled", &is_not_off, &decides_on_plain_http,
     plain_clients_remedy, tls_is_optional},
    {"server.ssl.client-auth",
     [](std::string_view value) { return ascii::lower(value) == "need"; },
     &decides_on_plain_http, plain_clients_remedy, tls_is_optional},
    {"management.server.port", &is_any_value, &needs_no_management_port,
     metrics_remedy},
    {"management.server.address", &is_restriction, &needs_no_management_address,
     metrics_remedy},
    {"management.endpoints.web.exposure.include", &omits_metrics,
     &shared<guards_metrics>, metrics_remedy},
    {"management.endpoints.web.exposure.exclude", &lists_metrics,
     &shared<guards_metrics>, metrics_remedy},
};

/// The result has no value yet.
node_request describe(std::span<const source::entry> all,
                      const settings& loaded) {
  const auto written = [all](std::string_view name) {
    const auto* entry = find_written(all, name);
    return entry == nullptr ? std::string_view()
                            : ascii::trim_space(entry->value);
  };
  const auto& tls = loaded.tls;
  return {{.value = {},
           .node = settings_context_of(loaded),
           .has_tls = tls.is_on(),
           .requires_client_certificates =
               tls.is_on() && tls.clients == "need" && !tls.plain_too,
           .has_plain_cluster_port = loaded.cluster.plaintext,
           .token_lifetime = loaded.auth.token_expire,
           .written = written},
          loaded,
          all};
}

template <class Request>
void add_missing(const rule<Request>& checked, node_request asked,
                 std::vector<missing_protection>& out) {
  for (const auto name : split(checked.names, '|')) {
    const auto* written = find_written(asked.all, name);
    if (written == nullptr)
      continue;
    asked.value = ascii::trim_space(written->value);
    if (checked.is_request(asked.value) && !checked.is_provided(asked))
      out.push_back({*written, std::string(checked.cause) + ", and "
                                   + std::string(checked.remedy)
                                   + ", or remove this setting"});
  }
}

} // namespace node_protections
} // namespace

bool is_protection_variable(std::string_view variable) {
  for (const auto& module : module_protections())
    for (const auto& rule : module.rules)
      for (const auto name : split(rule.names, '|'))
        if (name == variable && !name.contains('.'))
          return true;
  return false;
}

std::vector<missing_protection>
find_missing_protections(std::span<const source::entry> all,
                         const settings& loaded) {
  std::vector<missing_protection> out;
  const auto node = node_protections::describe(all, loaded);
  for (const auto& rule : node_protections::rules)
    node_protections::add_missing(rule, node, out);
  for (const auto& module : module_protections())
    if (module.spec->is_enabled(loaded))
      for (const auto& rule : module.rules)
        node_protections::add_missing(rule, node, out);
  return out;
}

} // namespace muster
