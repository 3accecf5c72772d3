#include "actors/node/accounts.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/accounts/permissions.hpp"
#include "actors/node/login_providers.hpp"
#include "actors/support/accounts/passwords.hpp"
#include "actors/support/accounts/signing_key.hpp"
#include "actors/support/settings/values.hpp"

namespace muster {

namespace {

constexpr std::string_view key_setting =
    "core.auth.plugin.nacos.token.secret.key";
constexpr std::string_view identity_setting = "core.auth.server.identity.value";
constexpr std::size_t identity_bytes_min = 8;

/// Returns nullopt for an empty text.
result<std::optional<accounts::signing_key>> read_key(std::string setting,
                                                      const secret& from) {
  if (from.text.empty())
    return std::nullopt;
  auto key = accounts::signing_key::read(setting, from.text);
  if (!key)
    return fail(errc::invalid_argument, std::move(key.error().message));
  return std::move(*key);
}

/// Whether the header and value are samples from Nacos' manuals and examples.
bool is_sample(std::string_view header, std::string_view value) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 5> known{{
      {"serverIdentity", "security"},
      {"nacos", "nacos"},
      {"example", "example"},
      {"2222", "2xxx"},
      {"default-server-key", "default-server-value"},
  }};
  for (const auto& [key, text] : known)
    if (value == text || (value == key && header == key))
      return true;
  return false;
}

result<void> check_identity(const settings& s) {
  const auto& value = s.auth.identity_value.text;
  if (s.auth.identity_key.empty() || value.empty())
    return {};
  if (is_sample(s.auth.identity_key, value))
    return fail(errc::invalid_argument,
                std::string(identity_setting)
                    + ": this value is publicly known, so anyone could use it "
                      "to bypass authentication; choose a random one");
  if (value.size() < identity_bytes_min)
    return fail(errc::invalid_argument,
                std::string(identity_setting) + ": must have at least "
                    + std::to_string(identity_bytes_min) + " characters");
  return {};
}

std::vector<accounts::permission> anonymous_reads(const settings& s) {
  std::vector<accounts::permission> out;
  for (auto& resource : values::items(s.auth.anonymous_read))
    out.push_back({std::move(resource), "r"});
  return out;
}

result<void> check_anonymous(const settings& s) {
  for (const auto& [resource, action] : anonymous_reads(s))
    if (resource != "*" && std::ranges::count(resource, ':') != 2)
      return fail(errc::invalid_argument,
                  "auth.anonymous.read: '" + resource
                      + "' is not NAMESPACE:GROUP:TYPE/NAME");
  return {};
}

result<void> check_initial_password(const settings& s,
                                    const accounts::password_policy& policy) {
  const std::string key = "security.initial-admin-password: ";
  const auto& password = s.security.initial_admin_password.text;
  if (password.empty())
    return {};
  if (password == "nacos")
    return fail(errc::invalid_argument,
                key + "this is Nacos' well-known default; choose another one");
  if (const auto fine = accounts::check_password(password, policy); !fine)
    return fail(errc::invalid_argument, key + fine.error().message);
  return {};
}

access::principal_ptr nobody_of(const settings& s) {
  const auto reads = anonymous_reads(s);
  if (reads.empty())
    return nullptr;
  return std::make_shared<const access::principal>(
      access::principal{.name = {},
                        .unbounded = false,
                        .roles = {accounts::build_access_role({}, reads)},
                        .within = {}});
}

} // namespace

common::auth_switches switches_of(const settings& s) {
  return {.open = s.auth.enabled,
          .admin = s.auth.guards_admin(),
          .console = s.auth.guards_console(),
          .metrics = s.auth.metrics_enabled,
          .nobody = nobody_of(s)};
}

result<common::authenticator_settings> accounts_of(const settings& s) {
  const auto on = switches_of(s);
  const bool matters = on.any() || on.metrics;
  common::authenticator_settings out;
  out.token_ttl = s.auth.token_expire;
  out.passwords = {s.auth.password_length_min,
                   static_cast<int>(s.auth.password_classes_min)};
  MUSTER_TRY(check_initial_password(s, out.passwords));
  auto key = read_key(std::string(key_setting), s.auth.token_secret);
  auto previous = read_key(std::string(key_setting) + ".previous",
                           s.auth.token_secret_previous);
  const auto identity = check_identity(s);
  const auto anonymous = check_anonymous(s);
  if (!matters) {
    out.token_key = key.value_or(std::nullopt);
    return out;
  }
  MUSTER_TRY(key);
  MUSTER_TRY(previous);
  MUSTER_TRY(identity);
  MUSTER_TRY(anonymous);
  if (*previous && !*key)
    return fail(
        errc::invalid_argument,
        std::string(key_setting)
            + " is missing; it is required when the previous key is set");
  auto directory = login_provider_of(s);
  MUSTER_TRY(directory);
  out.token_key = std::move(*key);
  out.previous_token_key = std::move(*previous);
  out.server_header = s.auth.identity_key;
  out.server_secret = s.auth.identity_value.text;
  out.directory = std::move(*directory);
  return out;
}

} // namespace muster
