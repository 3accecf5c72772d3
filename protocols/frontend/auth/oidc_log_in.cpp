#include "protocols/frontend/auth/oidc_log_in.hpp"

#include <chrono>
#include <cstddef>
#include <utility>

#include <spdlog/spdlog.h>

#include "muster/command.pb.h"

namespace muster::common {

using boost::asio::awaitable;

namespace {

constexpr std::size_t under_way_max = 32;
constexpr std::size_t notes_a_minute = 60;

constexpr const char* key_purpose = "muster oidc log-in";

pb::UserAdopt adoption_of(const oidc::identity& who,
                          const oidc::configuration& of) {
  const auto managed = of.managed_roles();
  pb::UserAdopt out;
  out.set_name(who.name);
  out.set_source(of.user_source());
  out.mutable_managed_roles()->Add(managed.begin(), managed.end());
  out.mutable_roles()->Add(who.roles.begin(), who.roles.end());
  out.set_must_exist(!of.values.create_users);
  return out;
}

/// Whether trying again later may help.
bool is_outage(errc code) {
  return code == errc::unavailable || code == errc::resource_exhausted
         || code == errc::deadline_exceeded || code == errc::cancelled
         || code == errc::data_loss;
}

} // namespace

oidc_log_in::oidc_log_in(oidc::configuration from, oidc_transport by,
                         authenticator& authn, const clock& time)
    : authn_(authn), time_(time), provider_(std::move(from), time),
      send_(std::move(by)), in_flight_(under_way_max) {}

void oidc_log_in::stop() {
  stop_.request_stop();
}

template <class T, class Advance>
awaitable<result<T>> oidc_log_in::run_step(const Advance& advance) {
  const auto stop = stop_.get_token();
  if (stop.stop_requested())
    co_return fail(errc::unavailable, "this node is stopping");
  const held_permit permit(in_flight_);
  if (!permit)
    co_return fail(errc::resource_exhausted,
                   "too many logins in progress; retry later");
  oidc::login_step step(provider_);
  for (;;) {
    if (auto done = advance(step))
      co_return std::move(*done);
    const auto response = co_await send_(step.request(), stop);
    step.receive(response);
  }
}

awaitable<result<oidc_log_in::redirection>> oidc_log_in::begin() {
  const auto keys = co_await authn_.derive_keys(key_purpose);
  MUSTER_CO_TRY(keys);
  const auto what = oidc::pending_login::begin(time_.wall());
  const auto advance = [&what](oidc::login_step& step) {
    return step.begin(what);
  };
  const auto location = co_await run_step<std::string>(advance);
  if (!location) {
    note(location.error());
    co_return fail(errc::unavailable,
                   "the OpenID Connect provider is unreachable");
  }
  const auto sealed = oidc::seal(what, keys->front(), settings().values.name);
  co_return redirection{*location, cookie_with(sealed, oidc::log_in_time)};
}

awaitable<result<identity>> oidc_log_in::finish(oidc::callback with,
                                                std::string cookie) {
  auto who = co_await recognise(std::move(with), std::move(cookie));
  if (who)
    co_return who;
  note(who.error());
  if (is_outage(who.error().code))
    co_return fail(errc::unavailable,
                   "login is temporarily unavailable; retry later");
  co_return fail(errc::permission_denied,
                 "login failed; start the login again");
}

awaitable<result<identity>> oidc_log_in::recognise(oidc::callback with,
                                                   std::string cookie) {
  const auto keys = co_await authn_.derive_keys(key_purpose);
  MUSTER_CO_TRY(keys);
  const auto what =
      oidc::unseal(cookie, *keys, settings().values.name, time_.wall());
  MUSTER_CO_TRY(what);
  const auto advance = [&what, &with](oidc::login_step& step) {
    return step.finish(*what, with);
  };
  const auto who = co_await run_step<oidc::identity>(advance);
  MUSTER_CO_TRY(who);
  auto adoption = adoption_of(*who, settings());
  co_return co_await authn_.adopt(std::move(adoption));
}

std::string oidc_log_in::cookie_name() const {
  return "muster_oidc_" + settings().values.name;
}

/// The cookie is `Lax` because the browser returns from the provider's site.
std::string oidc_log_in::cookie_with(const std::string& value,
                                     std::chrono::seconds lasts) const {
  const auto& back = settings().redirect;
  return cookie_name() + '=' + value + "; Path=" + back.path
         + "; Max-Age=" + std::to_string(lasts.count())
         + "; HttpOnly; SameSite=Lax" + (back.is_secure ? "; Secure" : "");
}

std::string oidc_log_in::no_cookie() const {
  return cookie_with({}, std::chrono::seconds{0});
}

void oidc_log_in::note(const error& why) {
  const auto now = time_.steady();
  if (auto began = minute_.load();
      now >= began + std::chrono::minutes{1}
      && minute_.compare_exchange_strong(began, now))
    if (const auto before = noted_.exchange(0); before > notes_a_minute)
      spdlog::warn("{} more failed logins were not logged",
                   before - notes_a_minute);
  if (noted_++ >= notes_a_minute)
    return;
  spdlog::warn("login through provider {} failed: {}", settings().values.name,
               why.message);
}

} // namespace muster::common
