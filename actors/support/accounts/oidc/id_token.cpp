#include "actors/support/accounts/oidc/id_token.hpp"

#include <algorithm>
#include <cstddef>
#include <optional>
#include <utility>

#include <boost/json/parse.hpp>

#include "actors/core/base/base64.hpp"
#include "actors/support/accounts/oidc/member_text.hpp"
#include "actors/support/crypto/primitives.hpp"

namespace muster::oidc {

namespace {

namespace json = boost::json;
using std::chrono::sys_seconds;

constexpr std::size_t token_bytes_max = 64U << 10;
/// Providers backdate `iat`, Entra ID by five minutes. It is the nonce that
/// ties a token to one login.
constexpr std::chrono::minutes backdating_max{10};

std::unexpected<error> refuse(std::string_view why) {
  return fail(errc::unauthenticated, "the ID token " + std::string(why));
}

/// Decodes one part of a token. Returns nullopt if it is not a JSON object.
std::optional<json::object> read_part(std::string_view encoded) {
  const auto text = decode(base64::url, encoded);
  if (!text)
    return std::nullopt;
  boost::system::error_code broken;
  auto parsed = json::parse(*text, broken);
  if (broken || !parsed.is_object())
    return std::nullopt;
  return std::move(parsed.get_object());
}

/// Names with such characters would be ambiguous in a log.
bool is_control(char c) {
  return static_cast<unsigned char>(c) < ' ' || c == '\x7F';
}

/// Providers may use fractional seconds.
std::optional<sys_seconds> time_of(const json::object& in,
                                   std::string_view name) {
  constexpr double year_10000 = 253'402'300'800;
  const auto* value = in.if_contains(name);
  if (!value || !value->is_number())
    return std::nullopt;
  const auto seconds = value->to_number<double>();
  if (!(seconds >= 0 && seconds < year_10000))
    return std::nullopt;
  return sys_seconds{std::chrono::seconds{static_cast<std::int64_t>(seconds)}};
}

/// The token must be for this client. Other audiences are allowed only if this
/// client requested it.
result<void> check_audience(const json::object& claims,
                            std::string_view client) {
  const auto* whom = claims.if_contains("aud");
  const auto* several = whom ? whom->if_array() : nullptr;
  const bool is_ours =
      several ? std::ranges::count(*several, json::value(client)) != 0
              : member_text(claims, "aud") == client;
  if (!is_ours)
    return refuse("is for another client (aud)");
  const bool has_party = claims.contains("azp");
  if ((several && several->size() > 1 && !has_party)
      || (has_party && member_text(claims, "azp") != client))
    return refuse("was issued to another client (azp)");
  return {};
}

result<void> check_times(const json::object& claims, const pending_login& what,
                         wall_time now) {
  const auto end = time_of(claims, "exp");
  const auto made = time_of(claims, "iat");
  if (!end || !made)
    return refuse("has no valid expiry or issue time (exp, iat)");
  if (now >= *end + clock_skew)
    return refuse(
        "has expired (exp); check the clocks of this node and the provider");
  if (*made > now + clock_skew || *made < what.begun - backdating_max)
    return refuse("was not issued during this login (iat); check the clocks of "
                  "this node and the provider");
  return {};
}

/// Checks only the signature, not the claims.
result<void> check_signature(std::string_view token, const key_set& keys) {
  const auto last = token.rfind('.');
  const auto head = read_part(token.substr(0, token.find('.')));
  const auto signature = decode(base64::url, token.substr(last + 1));
  if (!head || !signature || head->contains("crit"))
    return refuse("is malformed");
  const auto how = algorithm_of(member_text(*head, "alg"));
  if (!how)
    return refuse("uses an unsupported signature algorithm; expected RS256, "
                  "ES256 or EdDSA");
  const auto* key = keys.find(*how, member_text(*head, "kid"));
  if (!key)
    return fail(errc::not_found, "the ID token is signed by a key that the "
                                 "provider does not publish");
  if (!key->has_signed(token.substr(0, last), *signature))
    return refuse("has an invalid signature");
  return {};
}

} // namespace

result<json::object> check_id_token(std::string_view token, const key_set& keys,
                                    const configuration& of,
                                    const pending_login& login, wall_time now) {
  if (token.size() > token_bytes_max || std::ranges::count(token, '.') != 2)
    return refuse("is too large or is not a signed JWT (encrypted tokens are "
                  "not supported)");
  MUSTER_TRY(check_signature(token, keys));
  const auto first = token.find('.') + 1;
  auto claims = read_part(token.substr(first, token.rfind('.') - first));
  if (!claims)
    return refuse("is malformed");
  if (member_text(*claims, "iss") != of.values.issuer)
    return refuse("is from another issuer (iss)");
  MUSTER_TRY(check_audience(*claims, of.values.client_id));
  MUSTER_TRY(check_times(*claims, login, now));
  if (!crypto::constant_time_equal(member_text(*claims, "nonce"), login.nonce))
    return refuse("is for another login (nonce)");
  return std::move(*claims);
}

const json::value* find_claim(const json::object& in, std::string_view path) {
  if (const auto* whole = in.if_contains(path))
    return whole;
  for (auto dot = path.find('.'); dot != path.npos;
       dot = path.find('.', dot + 1)) {
    const auto* step = in.if_contains(path.substr(0, dot));
    const auto* below = step ? step->if_object() : nullptr;
    const auto* found =
        below ? find_claim(*below, path.substr(dot + 1)) : nullptr;
    if (found)
      return found;
  }
  return nullptr;
}

result<identity> identity_of(const json::object& claims,
                             const configuration& of) {
  const auto& v = of.values;
  const auto* found = find_claim(claims, v.username_claim);
  const auto* text = found ? found->if_string() : nullptr;
  const auto name = text ? std::string_view(*text) : std::string_view{};
  if (name.empty() || std::ranges::any_of(name, is_control))
    return refuse("has no valid user name in the claim set by " + of.prefix
                  + "username-claim");
  identity out;
  out.name = "oauth_" + v.name + '_' + std::string(name);
  const auto* roles =
      v.roles_claim.empty() ? nullptr : find_claim(claims, v.roles_claim);
  std::vector<std::string> shown;
  if (roles && roles->is_string())
    shown.emplace_back(std::string_view(roles->get_string()));
  if (const auto* several = roles ? roles->if_array() : nullptr)
    for (const auto& each : *several)
      if (each.is_string())
        shown.emplace_back(std::string_view(each.get_string()));
  out.roles = of.roles_of(shown);
  return out;
}

} // namespace muster::oidc
