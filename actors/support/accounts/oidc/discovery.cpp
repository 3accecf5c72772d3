#include "actors/support/accounts/oidc/discovery.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <boost/json/parse.hpp>

#include "actors/support/accounts/oidc/member_text.hpp"

namespace muster::oidc {

namespace {

namespace json = boost::json;

std::unexpected<error> invalid_metadata(std::string_view what) {
  return fail(errc::unavailable,
              "invalid openid-configuration from the provider: "
                  + std::string(what));
}

/// An endpoint that is as well protected as the issuer.
std::optional<http_url> endpoint_of(const json::object& in,
                                    std::string_view name,
                                    const configuration& of) {
  auto parsed = parse_http_url(member_text(in, name));
  if (!parsed)
    return std::nullopt;
  const bool may_be_plain =
      !of.issuer.is_secure && (parsed->is_loopback() || of.values.plaintext);
  return parsed->is_secure || may_be_plain ? parsed : std::nullopt;
}

/// Chooses how to send the client secret. If the provider lists no methods, it
/// is sent in the header.
std::optional<bool> takes_basic(const json::object& in) {
  const auto* methods = in.if_contains("token_endpoint_auth_methods_supported");
  if (!methods || !methods->is_array())
    return true;
  const auto has = [&](std::string_view method) {
    return std::ranges::count(methods->get_array(), json::value(method)) != 0;
  };
  if (has("client_secret_basic"))
    return true;
  return has("client_secret_post") ? std::optional(false) : std::nullopt;
}

} // namespace

http_url discovery_url(const configuration& of) {
  auto out = of.issuer;
  while (out.path.ends_with('/'))
    out.path.pop_back();
  out.path += "/.well-known/openid-configuration";
  return out;
}

result<provider_metadata> read_metadata(std::string_view text,
                                        const configuration& of) {
  boost::system::error_code broken;
  const auto parsed = json::parse(text, broken);
  if (broken || !parsed.is_object())
    return invalid_metadata("not a JSON object");
  const auto& in = parsed.get_object();
  // Otherwise one provider could impersonate another.
  if (member_text(in, "issuer") != of.values.issuer)
    return invalid_metadata("`issuer` does not exactly match " + of.prefix
                            + "issuer-uri");
  provider_metadata out;
  for (const auto& [name, into] :
       {std::pair{"token_endpoint", &out.token_endpoint},
        {"jwks_uri", &out.jwks}}) {
    auto found = endpoint_of(in, name, of);
    if (!found)
      return invalid_metadata('`' + std::string(name)
                              + "` is not a valid URL or does not use TLS");
    *into = std::move(*found);
  }
  if (!endpoint_of(in, "authorization_endpoint", of))
    return invalid_metadata(
        "`authorization_endpoint` is not a valid URL or does not use TLS");
  out.authorization_endpoint = member_text(in, "authorization_endpoint");
  const auto basic = takes_basic(in);
  if (!basic)
    return invalid_metadata(
        "`token_endpoint_auth_methods_supported` has neither "
        "client_secret_basic nor client_secret_post");
  out.takes_basic = *basic;
  const auto* names_issuer =
      in.if_contains("authorization_response_iss_parameter_supported");
  out.names_issuer =
      names_issuer && names_issuer->is_bool() && names_issuer->get_bool();
  return out;
}

} // namespace muster::oidc
