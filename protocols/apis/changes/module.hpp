#pragma once

#include <memory>
#include <optional>
#include <string>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/http_url.hpp"
#include "actors/core/base/secret.hpp"
#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Registration of the module for policies, change requests and webhooks.
namespace muster::changes {

struct api_settings {
  /// Comma-separated; empty: all but link-local ones.
  std::string webhook_networks;
  std::string webhook_ca; ///< empty: the system's
  milliseconds sample_interval{5'000};
  std::string prometheus_url; ///< empty: rollouts cannot have queries
  std::string prometheus_ca;
  secret prometheus_token;
  std::string prometheus_user;
  secret prometheus_password;
};

namespace declared {

using namespace keys::kinds;

inline std::optional<http_url> read_url(std::string_view text) {
  auto url = parse_http_url(text);
  if (!url || text.contains('?'))
    return std::nullopt;
  return std::move(*url);
}

inline constexpr keys::row settings[] = {
    list<is_network, &api_settings::webhook_networks>(
        "webhooks.networks", "comma-separated networks such as 10.0.0.0/8"),
    file<&api_settings::webhook_ca>("webhooks.ca"),
    number<&api_settings::sample_interval>("rollouts.sample-interval-ms", 50,
                                           20'000),
    parsed<read_url, &api_settings::prometheus_url>(
        "rollouts.prometheus.url",
        "an http or https URL without credentials or a query"),
    file<&api_settings::prometheus_ca>("rollouts.prometheus.ca"),
    hidden_text<&api_settings::prometheus_token>("rollouts.prometheus.token"),
    text<&api_settings::prometheus_user>("rollouts.prometheus.user"),
    hidden_text<&api_settings::prometheus_password>(
        "rollouts.prometheus.password"),
};

} // namespace declared

/// Every node enforces stored policies, so every node must be able to show and
/// remove them.
inline bool is_always_enabled(const keys::setting_groups& /*all*/) {
  return true;
}

inline constexpr frontend::module_spec module_spec{
    .name = "changes",
    .title = "Config policies",
    .port = nullptr,
    .settings = declared::settings,
    .is_enabled = &is_always_enabled};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::changes
