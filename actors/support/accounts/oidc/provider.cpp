#include "actors/support/accounts/oidc/provider.hpp"

#include <utility>

#include "actors/support/crypto/primitives.hpp"

namespace muster::oidc {

namespace {

constexpr unsigned http_ok = 200;
/// Limits the requests that tokens with made-up key IDs can cause.
constexpr std::chrono::seconds between_unknown_keys{60};

} // namespace

provider::provider(configuration from, const clock& time)
    : from_(std::move(from)), time_(time) {}

login_step::login_step(provider& at) : at_(at) {
  if (at_.from_.github)
    metadata_ =
        std::make_shared<const provider_metadata>(github_metadata(at_.from_));
}

std::optional<result<std::string>>
login_step::begin(const pending_login& login) {
  if (failure_)
    return std::unexpected(*failure_);
  if (!has_metadata())
    return std::nullopt;
  return authorization_url(at_.from_, *metadata_, login);
}

std::optional<result<identity>> login_step::finish(const pending_login& login,
                                                   const callback& with) {
  const auto& settings = at_.from_;
  if (failure_)
    return std::unexpected(*failure_);
  if (!crypto::constant_time_equal(with.state, login.state))
    return fail(errc::unauthenticated, "the callback does not belong to the "
                                       "browser's most recent login (state)");
  if (!with.error.empty() || with.code.empty())
    return fail(errc::unauthenticated,
                "the provider rejected the login " + shown_error(with.error));
  if (settings.github)
    return finish_at_github(login, with);
  if (!has_metadata())
    return std::nullopt;
  if (with.issuer != settings.values.issuer
      && (!with.issuer.empty() || metadata_->names_issuer))
    return fail(errc::unauthenticated,
                "the callback is from another provider (iss)");
  if (!token_) {
    wanted_ = wanted::token;
    request_ = token_request(settings, *metadata_, login, with.code);
    return std::nullopt;
  }
  if (!has_keys())
    return std::nullopt;
  const auto claims =
      check_id_token(*token_, *keys_, settings, login, at_.time_.wall());
  if (claims)
    return identity_of(*claims, settings);
  if (claims.error().code != errc::not_found)
    return std::unexpected(claims.error());
  if (wanted_ == wanted::refreshed_keys || !may_refresh_keys())
    return fail(errc::unauthenticated, "the ID token is signed by a key that "
                                       "the provider does not publish");
  get(wanted::refreshed_keys, metadata_->jwks);
  return std::nullopt;
}

std::optional<result<identity>>
login_step::finish_at_github(const pending_login& login, const callback& with) {
  const auto& settings = at_.from_;
  if (!is_github_issuer(with.issuer, *settings.github))
    return fail(errc::unauthenticated,
                "the callback is from another provider (iss)");
  if (!github_)
    github_.emplace(settings, at_.time_,
                    token_request(settings, *metadata_, login, with.code));
  request_ = github_->request();
  return github_->outcome();
}

void login_step::receive(const result<provider_response>& response) {
  if (github_)
    return github_->receive(response);
  if (!response)
    failure_ = response.error();
  else if (const auto accepted = accept(*response); !accepted)
    failure_ = accepted.error();
  // Only now, so that concurrent logins with a new key all get to fetch it.
  if (wanted_ == wanted::refreshed_keys) {
    const std::lock_guard lock(at_.mutex_);
    at_.refresh_blocked_until_ = at_.time_.steady() + between_unknown_keys;
  }
}

bool login_step::has_metadata() {
  const std::lock_guard lock(at_.mutex_);
  if (!metadata_ && at_.time_.steady() < at_.metadata_.until)
    metadata_ = at_.metadata_.value;
  if (!metadata_)
    get(wanted::metadata, discovery_url(at_.from_));
  return metadata_ != nullptr;
}

bool login_step::has_keys() {
  const std::lock_guard lock(at_.mutex_);
  if (!keys_ && at_.time_.steady() < at_.keys_.until)
    keys_ = at_.keys_.value;
  if (!keys_)
    get(wanted::keys, metadata_->jwks);
  return keys_ != nullptr;
}

bool login_step::may_refresh_keys() {
  const std::lock_guard lock(at_.mutex_);
  // Another login may have replaced the keys since this one took them.
  return at_.time_.steady() >= at_.refresh_blocked_until_
         || at_.keys_.value != keys_;
}

void login_step::get(wanted needed, const http_url& from) {
  wanted_ = needed;
  request_ = {.to = from, .headers = {{"Accept", "application/json"}}};
}

result<void> login_step::accept(const provider_response& response) {
  if (wanted_ == wanted::token) {
    auto token = read_token_response(response);
    MUSTER_TRY(token);
    token_ = std::move(*token);
    return {};
  }
  if (response.status != http_ok)
    return fail(errc::unavailable, "the provider returned HTTP "
                                       + std::to_string(response.status)
                                       + " for " + request_.to.path);
  const auto until = at_.time_.steady() + at_.from_.values.keys_kept;
  if (wanted_ == wanted::metadata) {
    auto read = read_metadata(response.body, at_.from_);
    MUSTER_TRY(read);
    metadata_ = std::make_shared<const provider_metadata>(std::move(*read));
    const std::lock_guard lock(at_.mutex_);
    at_.metadata_ = {metadata_, until};
    return {};
  }
  auto read = key_set::read(response.body);
  MUSTER_TRY(read);
  keys_ = std::make_shared<const key_set>(std::move(*read));
  const std::lock_guard lock(at_.mutex_);
  at_.keys_ = {keys_, until};
  return {};
}

} // namespace muster::oidc
