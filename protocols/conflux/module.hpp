#pragma once

#include <chrono>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/base/secret.hpp"
#include "actors/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// What the node needs to know of this product (protocols/frontend/module).
namespace muster::conflux {

struct api_settings {
  /// Off, because many hosts have something else on the shared ports.
  bool enabled = false;
  /// How often old versions are deleted; 0 = only on request.
  std::chrono::seconds collect_every{3600};
  /// Comma-separated networks that webhooks may be in; empty = all but
  /// link-local ones.
  std::string webhook_networks;
  std::string webhook_ca; ///< empty = the system's
  std::string key_file, default_kek;
  std::string kms_url, kms_ca;
  secret kms_token;
};

namespace declared {

using namespace keys::kinds;

inline constexpr keys::row settings[] = {
    flag<&api_settings::enabled>("conflux.enabled"),
    number<&api_settings::collect_every>("conflux.gc.interval", 0,
                                         365 * second_max),
    list<is_network, &api_settings::webhook_networks>(
        "conflux.webhooks.networks",
        "comma-separated networks such as 10.0.0.0/8"),
    file<&api_settings::webhook_ca>("conflux.webhooks.ca"),
    file<&api_settings::key_file>("conflux.encryption.key-file"),
    text<&api_settings::default_kek>("conflux.encryption.default-kek"),
    text<&api_settings::kms_url>("conflux.kms.url"),
    file<&api_settings::kms_ca>("conflux.kms.ca"),
    hidden_text<&api_settings::kms_token>("conflux.kms.token"),
};

inline constexpr std::string_view variable_prefixes[] = {"CONFLUX_"};

inline constexpr frontend::setting_alias aliases[] = {
    {"conflux.server.host", "shared.address"},
    {"conflux.server.port", "shared.http-port"},
};

inline void describe_exposure(const frontend::exposure_context& node,
                              frontend::exposed_api& http,
                              frontend::exposed_api& grpc) {
  if (!node.has_accounts) {
    frontend::open_up(http,
                      {"configs", "tenants", "webhooks", "cluster members"});
    frontend::open_up(grpc, {"configs"});
  } else if (!node.is_strict) {
    http.anonymous_read.emplace_back("cluster status");
  }
  if (!node.metrics_need_login)
    http.anonymous_read.emplace_back("metrics");
}

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "conflux",
    .title = "Conflux",
    .has_grpc = true,
    .settings = declared::settings,
    .is_enabled = &keys::value_of<&api_settings::enabled>,
    .describe_exposure = &declared::describe_exposure,
    .variable_prefixes = declared::variable_prefixes,
    .aliases = declared::aliases};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::conflux
