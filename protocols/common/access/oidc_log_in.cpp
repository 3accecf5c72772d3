#include "protocols/common/access/oidc_log_in.hpp"

#include <chrono>
#include <cstddef>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <spdlog/spdlog.h>

#include "muster/command.pb.h"

namespace muster::common {

using boost::asio::awaitable;

namespace {

/// They wait for the provider, and cost no CPU.
constexpr std::size_t thread_count = 4;
/// With a provider that says nothing the last of them waits for a minute.
constexpr std::size_t under_way_max = 32;
constexpr std::size_t notes_a_minute = 60;

constexpr const char* key_purpose = "muster oidc log-in";

pb::UserAdopt adoption_of(const oidc::identity& who,
                          const oidc::configuration& of) {
  const auto managed = of.managed_roles();
  pb::UserAdopt out;
  out.set_name(who.name);
  out.set_source("oidc:" + of.values.name);
  out.mutable_managed_roles()->Add(managed.begin(), managed.end());
  out.mutable_roles()->Add(who.roles.begin(), who.roles.end());
  out.set_must_exist(!of.values.create_users);
  return out;
}

struct given_back {
  permits& to;
  ~given_back() { to.give(); }
};

/// Whether trying again later may help.
bool is_outage(errc code) {
  return code == errc::unavailable || code == errc::resource_exhausted
         || code == errc::deadline_exceeded || code == errc::cancelled
         || code == errc::data_loss;
}

} // namespace

oidc_log_in::oidc_log_in(oidc::configuration from, oidc::transport by,
                         authenticator& who_is, const clock& time)
    : who_is_(who_is), time_(time),
      provider_(std::move(from), std::move(by), time),
      under_way_(under_way_max), threads_(thread_count) {}

void oidc_log_in::stop() {
  stop_.request_stop();
  threads_.join();
}

template <class T, class Work>
awaitable<result<T>> oidc_log_in::apart(Work work) {
  if (stop_.stop_requested())
    co_return fail(errc::unavailable, "this node is stopping");
  if (!under_way_.take())
    co_return fail(errc::resource_exhausted,
                   "too many logins in progress; retry later");
  auto there = [this, work = std::move(work)]() -> awaitable<result<T>> {
    const given_back at_the_end{under_way_};
    co_return work(stop_.get_token());
  };
  co_return co_await boost::asio::co_spawn(threads_, std::move(there),
                                           boost::asio::use_awaitable);
}

awaitable<result<oidc_log_in::redirection>> oidc_log_in::begin() {
  const auto keys = co_await who_is_.derive_keys(key_purpose);
  if (!keys)
    co_return std::unexpected(keys.error());
  const auto what = oidc::pending_log_in::begin(time_.wall());
  auto ask = [this, what](const std::stop_token& stop) {
    return provider_.begin(what, stop);
  };
  const auto location = co_await apart<std::string>(std::move(ask));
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
  const auto keys = co_await who_is_.derive_keys(key_purpose);
  if (!keys)
    co_return std::unexpected(keys.error());
  const auto what =
      oidc::unseal(cookie, *keys, settings().values.name, time_.wall());
  if (!what)
    co_return std::unexpected(what.error());
  auto ask = [this, what = *what,
              with = std::move(with)](const std::stop_token& stop) {
    return provider_.finish(what, with, stop);
  };
  const auto who = co_await apart<oidc::identity>(std::move(ask));
  if (!who)
    co_return std::unexpected(who.error());
  auto adoption = adoption_of(*who, settings());
  co_return co_await who_is_.adopt(std::move(adoption));
}

std::string oidc_log_in::cookie_name() const {
  return "muster_oidc_" + settings().values.name;
}

/// `Lax`: the browser comes from the provider's site.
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
  std::size_t before = 0;
  {
    const std::lock_guard lock(noting_);
    const auto now = time_.steady();
    if (now >= minute_ + std::chrono::minutes{1}) {
      minute_ = now;
      noted_ = 0;
      before = std::exchange(unnoted_, 0);
    }
    if (noted_ == notes_a_minute) {
      ++unnoted_;
      return;
    }
    ++noted_;
  }
  if (before != 0)
    spdlog::warn("{} more failed logins were not logged", before);
  spdlog::warn("login through provider {} failed: {}", settings().values.name,
               why.message);
}

} // namespace muster::common
