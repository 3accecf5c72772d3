#include "actors/accounts/oidc/provider.hpp"

#include <utility>

namespace muster::oidc {

namespace {

constexpr unsigned http_ok = 200;
/// Limits the requests that tokens with made-up key IDs can cause.
constexpr std::chrono::seconds between_unknown_keys{60};

} // namespace

provider::provider(configuration from, transport by, const clock& time)
    : from_(std::move(from)), by_(std::move(by)), time_(time) {}

result<std::string> provider::begin(const pending_log_in& what,
                                    const std::stop_token& stop) {
  const auto at = metadata(stop);
  if (!at)
    return std::unexpected(at.error());
  return authorization_url(from_, **at, what);
}

result<identity> provider::finish(const pending_log_in& what,
                                  const callback& with,
                                  const std::stop_token& stop) {
  if (!is_same(with.state, what.state))
    return fail(errc::unauthenticated, "the callback does not belong to the "
                                       "browser's most recent login (state)");
  if (!with.error.empty() || with.code.empty())
    return fail(errc::unauthenticated,
                "the provider rejected the login " + shown_error(with.error));
  const auto at = metadata(stop);
  if (!at)
    return std::unexpected(at.error());
  if (with.issuer != from_.values.issuer
      && (!with.issuer.empty() || (*at)->names_issuer))
    return fail(errc::unauthenticated,
                "the callback is from another provider (iss)");
  const auto answer = by_(token_request(from_, **at, what, with.code), stop);
  if (!answer)
    return std::unexpected(answer.error());
  const auto token = read_token_answer(*answer);
  if (!token)
    return std::unexpected(token.error());
  const auto claims = verify(*token, **at, what, stop);
  if (!claims)
    return std::unexpected(claims.error());
  return identity_of(*claims, from_);
}

result<boost::json::object> provider::verify(std::string_view token,
                                             const provider_metadata& at,
                                             const pending_log_in& what,
                                             const std::stop_token& stop) {
  for (const bool anew : {false, true}) {
    const auto known = keys(at, anew, stop);
    if (!known)
      return std::unexpected(known.error());
    auto claims = check_id_token(token, **known, from_, what, time_.wall());
    if (claims || claims.error().code != errc::not_found)
      return claims;
  }
  return fail(errc::unauthenticated, "the ID token is signed by a key that the "
                                     "provider does not publish");
}

result<provider::metadata_ptr> provider::metadata(const std::stop_token& stop) {
  const std::lock_guard lock(mutex_);
  if (metadata_.what && time_.steady() < metadata_.until)
    return metadata_.what;
  const auto text = get(discovery_url(from_), stop);
  if (!text)
    return std::unexpected(text.error());
  auto read = read_metadata(*text, from_);
  if (!read)
    return std::unexpected(std::move(read.error()));
  metadata_ = {std::make_shared<const provider_metadata>(std::move(*read)),
               time_.steady() + from_.values.keys_kept};
  return metadata_.what;
}

result<provider::key_set_ptr> provider::keys(const provider_metadata& at,
                                             bool anew,
                                             const std::stop_token& stop) {
  const std::lock_guard lock(mutex_);
  const auto now = time_.steady();
  const bool may_ask = !read_anew_ || now >= *read_anew_ + between_unknown_keys;
  if (keys_.what && now < keys_.until && !(anew && may_ask))
    return keys_.what;
  if (anew)
    read_anew_ = now;
  const auto text = get(at.jwks, stop);
  if (!text)
    return std::unexpected(text.error());
  auto read = key_set::read(*text);
  if (!read)
    return std::unexpected(std::move(read.error()));
  keys_ = {std::make_shared<const key_set>(std::move(*read)),
           time_.steady() + from_.values.keys_kept};
  return keys_.what;
}

result<std::string> provider::get(const url& from,
                                  const std::stop_token& stop) const {
  auto answer =
      by_({.to = from, .headers = {{"Accept", "application/json"}}}, stop);
  if (!answer)
    return std::unexpected(std::move(answer.error()));
  if (answer->status != http_ok)
    return fail(errc::unavailable, "the provider returned HTTP "
                                       + std::to_string(answer->status)
                                       + " for " + from.path);
  return std::move(answer->body);
}

} // namespace muster::oidc
