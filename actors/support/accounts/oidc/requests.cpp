#include "actors/support/accounts/oidc/requests.hpp"

#include <boost/json/parse.hpp>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/base/percent.hpp"
#include "actors/support/accounts/oidc/member_text.hpp"
#include "actors/support/accounts/sha256.hpp"

namespace muster::oidc {

namespace {

namespace json = boost::json;

constexpr unsigned status_ok = 200;

using fields = std::vector<std::pair<std::string_view, std::string_view>>;

std::string form_of(const fields& all) {
  return join(all, "&", [](const auto& field) {
    return std::string(field.first) + '=' + percent_encode(field.second);
  });
}

/// RFC 7636, section 4.2.
std::string challenge_of(std::string_view verifier) {
  return encode(base64::url, accounts::sha256(verifier));
}

std::string client_secret_of(const configuration& settings) {
  return settings.secret_source ? settings.secret_source()
                                : settings.values.client_secret.text;
}

/// RFC 6749, section 2.3.1: the ID and the secret are encoded before joining.
std::string basic_credentials(const configuration& of) {
  return "Basic "
         + encode(base64::plain, percent_encode(of.values.client_id) + ':'
                                     + percent_encode(client_secret_of(of)));
}

} // namespace

std::string authorization_url(const configuration& of,
                              const provider_metadata& at,
                              const pending_login& login) {
  const auto& v = of.values;
  const auto challenge = challenge_of(login.verifier);
  const auto& endpoint = at.authorization_endpoint;
  return endpoint + (endpoint.contains('?') ? '&' : '?')
         + form_of({{"response_type", "code"},
                    {"client_id", v.client_id},
                    {"redirect_uri", v.redirect_uri},
                    {"scope", v.scope},
                    {"state", login.state},
                    {"nonce", login.nonce},
                    {"code_challenge", challenge},
                    {"code_challenge_method", "S256"}});
}

http_request token_request(const configuration& of, const provider_metadata& at,
                           const pending_login& login, std::string_view code) {
  const auto& v = of.values;
  fields form{{"grant_type", "authorization_code"},
              {"code", code},
              {"redirect_uri", v.redirect_uri},
              {"code_verifier", login.verifier}};
  http_request out{
      .to = at.token_endpoint,
      .method = "POST",
      .headers = {{"Content-Type", "application/x-www-form-urlencoded"},
                  {"Accept", "application/json"}}};
  const auto secret = client_secret_of(of); // The form holds only a view.
  if (at.takes_basic) {
    out.headers.emplace_back("Authorization", basic_credentials(of));
  } else {
    form.emplace_back("client_id", v.client_id);
    form.emplace_back("client_secret", secret);
  }
  out.body = form_of(form);
  return out;
}

result<std::string> read_token_response(const provider_response& from) {
  boost::system::error_code broken;
  const auto answer = json::parse(from.body, broken);
  const auto status = std::to_string(from.status);
  if (broken || !answer.is_object())
    return fail(errc::unavailable,
                "the provider's token endpoint returned HTTP " + status
                    + " without JSON");
  if (from.status != status_ok) {
    const auto code = member_text(answer.get_object(), "error");
    return fail(code.empty() ? errc::unavailable : errc::unauthenticated,
                "the provider's token endpoint returned HTTP " + status + ' '
                    + shown_error(code));
  }
  const auto token = member_text(answer.get_object(), "id_token");
  if (token.empty())
    return fail(
        errc::unavailable,
        "the provider returned no ID token; the scope must include openid");
  return std::string(token);
}

std::string shown_error(std::string_view code) {
  constexpr std::size_t chars_max = 64;
  constexpr std::string_view allowed = "abcdefghijklmnopqrstuvwxyz_";
  if (code.empty())
    return "without a reason";
  return code.size() <= chars_max
                 && code.find_first_not_of(allowed) == code.npos
             ? std::string(code)
             : "with a malformed error code";
}

} // namespace muster::oidc
