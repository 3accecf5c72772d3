#include "actors/node/settings/security_rows.hpp"

#include <algorithm>
#include <span>
#include <utility>

namespace muster::keys {
namespace {

/// Primary names. One that ends in a dot covers all names under it.
constexpr std::string_view protection_names[] = {
    "security.",
    "core.auth.enabled",
    "core.auth.admin.enabled",
    "core.auth.console.enabled",
    "core.auth.metrics.enabled",
    "core.auth.ldap.start-tls",
    "core.auth.ldap.ca",
    "core.auth.plugin.oidc.ca",
    "core.auth.plugin.oidc.auto-create-user",
    "tls.",
    "cluster.tls.",
    "cluster.join-token",
    "remote.server.rpc.tls.",
    "config.encryption.key-file",
};

constexpr std::string_view other_security_names[] = {"core.auth.", "auth.",
                                                     "cluster.plaintext"};

/// `tls.enabled: true` is left out on purpose: a later `false` turns TLS off.
constexpr std::pair<std::string_view, std::string_view> stock_values[] = {
    {"security.mode", "compatible"},
    {"security.allow-downgrade", "false"},
    {"core.auth.enabled", "false"},
    {"core.auth.admin.enabled", "false"},
    {"core.auth.console.enabled", "false"},
    {"core.auth.metrics.enabled", "false"},
    {"core.auth.system.type", "nacos"},
    {"core.auth.server.identity.key", "serverIdentity"},
    {"core.auth.server.identity.value", "security"},
    {"core.auth.plugin.nacos.token.secret.key",
     "SecretKey012345678901234567890123456789012345678901234567890123456789"},
    {"core.auth.plugin.nacos.token.expire.seconds", "18000"},
    {"core.auth.ldap.url", "ldap://localhost:389"},
    {"core.auth.ldap.basedc", "dc=example,dc=org"},
    {"core.auth.ldap.userDn", "cn=admin,dc=example,dc=org"},
    {"core.auth.ldap.filter.prefix", "uid"},
    {"core.auth.ldap.case.sensitive", "true"},
    {"core.auth.ldap.timeout", "3000"},
    {"core.auth.ldap.ignore.partial.result.exception", "false"},
    {"core.auth.ldap.start-tls", "false"},
    {"core.auth.plugin.oidc.name", "oidc"},
    {"core.auth.plugin.oidc.scope", "openid"},
    {"core.auth.plugin.oidc.username-claim", "sub"},
    {"core.auth.plugin.oidc.auto-create-user", "true"},
    {"core.auth.plugin.oidc.jwks-cache-ttl-seconds", "3600"},
    {"core.auth.plugin.oidc.plaintext", "false"},
    {"core.auth.oauth.providers.NAME.provider-type", "oidc"},
    {"core.auth.oauth.providers.NAME.enabled", "true"},
    {"core.auth.oauth.providers.NAME.scope", "openid"},
    {"core.auth.oauth.providers.NAME.username-claim", "sub"},
    {"core.auth.oauth.providers.NAME.auto-create-user", "true"},
    {"core.auth.oauth.providers.NAME.jwks-cache-ttl-seconds", "3600"},
    {"core.auth.oauth.providers.NAME.plaintext", "false"},
    {"auth.password.min-length", "8"},
    {"auth.password.classes", "3"},
    {"cluster.plaintext", "false"},
    {"tls.enabled", "false"},
    {"tls.client-auth", "none"},
    {"tls.compatibility", "true"},
    {"remote.server.rpc.tls.enableTls", "false"},
    {"remote.server.rpc.tls.mutualAuthEnable", "false"},
    {"remote.server.rpc.tls.compatibility", "true"},
};

bool is_listed(const row& key, std::span<const std::string_view> names) {
  const auto own = first_name(key);
  return key.does == effect::effective
         && std::ranges::any_of(names, [&](std::string_view name) {
              return name.ends_with('.') ? own.starts_with(name) : own == name;
            });
}

} // namespace

bool is_security(const row& key) {
  return key.is_security || is_protection(key)
         || is_listed(key, other_security_names);
}

bool is_protection(const row& key) {
  return key.is_protection || is_listed(key, protection_names);
}

bool is_stock_value(const row& key, std::string_view value) {
  if (!key.stock_value.empty())
    return same_value(key, key.stock_value, value);
  return std::ranges::any_of(stock_values, [&](const auto& stock) {
    return stock.first == first_name(key)
           && same_value(key, stock.second, value);
  });
}

} // namespace muster::keys
