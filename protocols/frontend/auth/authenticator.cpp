#include "protocols/frontend/auth/authenticator.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/accounts/adoption.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/support/accounts/ldap/text.hpp"
#include "actors/support/crypto/primitives.hpp"
#include "muster/command.pb.h"
#include "protocols/base/async/ask.hpp"
#include "protocols/base/async/wait_for.hpp"

namespace muster::common {

using access::credential;
using accounts::password_check_request;
using boost::asio::awaitable;

namespace {

/// The key's name among the cluster's secrets.
constexpr std::string_view token_key_name = "token-key";

std::unexpected<error> refuse(std::string_view why) {
  return fail(errc::unauthenticated, std::string(why));
}

/// Wipes a password so that it does not remain in freed memory.
struct wiped_at_the_end {
  std::string& text;
  ~wiped_at_the_end() { OPENSSL_cleanse(text.data(), text.size()); }
};

/// Nacos tokens do not identify the password they were issued for, so their age
/// must be compared with the last password change.
accounts::password_change last_change(const accounts::user& of) {
  // An imported user keeps the tokens of the source, whose log indexes differ.
  if (of.modify_time_ms == 0 && of.create_time_ms != 0)
    return {log_index{}, wall_time{}};
  return {of.credentials, wall_time{milliseconds{static_cast<milliseconds::rep>(
                              of.modify_time_ms)}}};
}

/// Builds the password check, which also runs for users that do not exist.
password_check_request
question_of(const accounts::table_snapshot* table_snapshot, std::string user,
            std::string password) {
  password_check_request out{std::move(user), {}, std::move(password), {}};
  if (const auto known =
          table_snapshot ? table_snapshot->users().find(out.user) : nullptr) {
    out.credentials = known->credentials;
    out.hash = known->password_hash;
  }
  return out;
}

identity identity_of(const accounts::table_snapshot& table_snapshot,
                     const std::string& user, log_index credentials) {
  return {.who = table_snapshot.directory()->find(user),
          .by = credential::password,
          .credentials = credentials,
          .until = {}};
}

std::shared_ptr<const accounts::tokens>
tokens_of(const authenticator_settings& s) {
  if (!s.token_key)
    return nullptr;
  return std::make_shared<const accounts::tokens>(
      *s.token_key, s.previous_token_key, s.token_ttl);
}

/// The name under which login attempts are counted. LDAP ignores letter case
/// and extra whitespace, so those spellings must share one count.
std::string throttle_name(std::string_view user, bool has_directory) {
  constexpr std::size_t name_bytes_max = 1024; // longer names are never sent
  if (!has_directory || user.size() > name_bytes_max)
    return std::string(user);
  auto out = ldap::lower_case(user);
  std::erase_if(out,
                [](char c) { return static_cast<unsigned char>(c) <= ' '; });
  return out;
}

std::unexpected<error> too_many_attempts() {
  return fail(errc::resource_exhausted, "too many login attempts; retry later");
}

/// Clients must not discard credentials that this node cannot check yet.
std::unexpected<error> accounts_not_loaded() {
  return fail(errc::unavailable, "accounts are not loaded yet; retry later");
}

} // namespace

authenticator::authenticator(const authenticator_settings& s, api::node& node)
    : node_(node), token_ttl_(s.token_ttl), passwords_(s.passwords),
      server_header_(s.server_secret.empty() ? "" : s.server_header),
      server_secret_(s.server_secret), configured_(tokens_of(s)),
      checker_(s.checker_limits, node.time()),
      directory_(s.directory ? std::make_unique<directory_login_cache>(
                     s.directory, s.checker_limits, node.time())
                             : nullptr),
      throttle_(s.login_limits) {}

void authenticator::stop() {
  checker_.stop();
  if (directory_)
    directory_->stop();
}

/// Compares in constant time, to hide the position of a difference.
bool authenticator::is_server(std::string_view shown) const noexcept {
  return !server_header_.empty()
         && crypto::constant_time_equal(shown, server_secret_);
}

awaitable<result<std::string>> authenticator::hash(std::string password) {
  MUSTER_CO_TRY(accounts::check_password(password, passwords_));
  auto start = [this, password = std::move(password)](auto then) mutable {
    checker_.hash(std::move(password), std::move(then));
  };
  co_return co_await wait_for<std::string>(std::move(start));
}

std::string authenticator::generate_password() {
  return accounts::generate_password();
}

/// Returns null if no key has been generated yet; no token is valid then.
std::shared_ptr<const accounts::tokens> authenticator::tokens() const {
  if (configured_)
    return configured_;
  const auto table_snapshot = node_.account_snapshot();
  const auto secret =
      table_snapshot ? table_snapshot->secrets().find(token_key_name) : nullptr;
  if (!secret)
    return nullptr;
  auto known = generated_.load();
  if (!known || known->key != secret->value) {
    auto key = accounts::signing_key::read(token_key_name, secret->value);
    if (!key)
      return nullptr;
    known = std::make_shared<const generated_key_tokens>(generated_key_tokens{
        secret->value, accounts::tokens(std::move(*key), {}, token_ttl_)});
    generated_.store(known);
  }
  return {known, &known->with};
}

std::optional<result<identity>>
authenticator::recognise(const shown_credentials& shown,
                         std::string_view from) {
  if (!shown.token.empty())
    return by_token(shown.token);
  if (shown.user.empty() || shown.password.empty())
    return refuse(unknown_user);
  const auto table_snapshot = node_.account_snapshot();
  if (!table_snapshot || from.empty())
    return std::nullopt;
  if (is_throttled(shown.user, from))
    return too_many_attempts();
  const auto question =
      question_of(table_snapshot.get(), std::string(shown.user),
                  std::string(shown.password));
  if (!question.hash.empty() && checker_.remembers(question))
    return identity_of(*table_snapshot, question.user, question.credentials);
  if (auto known = by_directory(*table_snapshot, shown.user, shown.password))
    return std::move(*known);
  return std::nullopt;
}

std::optional<identity>
authenticator::by_directory(const accounts::table_snapshot& table_snapshot,
                            std::string_view user, std::string_view password) {
  const auto known =
      directory_ ? directory_->find(user, password) : std::nullopt;
  const auto same = known ? table_snapshot.users().find(known->name) : nullptr;
  // A deleted user is created again if the directory still knows them.
  if (!same || same->credentials != known->credentials)
    return std::nullopt;
  return identity_of(table_snapshot, known->name, known->credentials);
}

result<identity> authenticator::by_token(std::string_view token) const {
  const auto table_snapshot = node_.account_snapshot();
  if (!table_snapshot)
    return accounts_not_loaded();
  const auto with = tokens();
  if (!with)
    return refuse("token invalid!");
  const auto said = with->read(token, node_.time().wall());
  MUSTER_TRY(said);
  const auto user = table_snapshot->users().find((*said)->user);
  if (!user)
    return refuse(unknown_user);
  if (!with->made_since(**said, last_change(*user)))
    return refuse("token expired!");
  // The token may be for a newer password than this node knows.
  return identity{.who = table_snapshot->directory()->find(user->name),
                  .by = credential::token,
                  .credentials =
                      std::max(user->credentials,
                               (*said)->credentials.value_or(log_index{})),
                  .until = (*said)->end};
}

awaitable<result<identity>> authenticator::log_in(std::string user,
                                                  std::string password,
                                                  std::string from) {
  const wiped_at_the_end wiped{password};
  const auto table_snapshot = node_.account_snapshot();
  if (!table_snapshot)
    co_return accounts_not_loaded();
  if (user.empty() || password.empty())
    co_return refuse(unknown_user);
  if (is_throttled(user, from))
    co_return too_many_attempts();
  auto question = question_of(table_snapshot.get(), user, password);
  const auto credentials = question.credentials;
  const bool has_password = !question.hash.empty();
  if (has_password && checker_.remembers(question))
    co_return identity_of(*table_snapshot, user, credentials);
  // A cached directory user may start many clients at once. Any other directory
  // query counts as an attempt, because the directory counts it too.
  const bool is_try = !by_directory(*table_snapshot, user, password)
                      && (directory_ || checker_.is_new(question));
  if (is_try)
    MUSTER_CO_TRY(begin_login_attempt(user, from));
  auto start = [this, question = std::move(question)](auto then) mutable {
    checker_.check(std::move(question), std::move(then));
  };
  const auto right = co_await wait_for<bool>(std::move(start));
  auto known = result<identity>(refuse(unknown_user));
  if (!right)
    known = std::unexpected(right.error());
  else if (*right)
    known = identity_of(*table_snapshot, user, credentials);
  else if (directory_)
    known = co_await ask_directory(user, password);
  // An attempt that could not be checked counts too if it rules out a password:
  // the stored one, or a cached one, which would have been admitted.
  const bool was_wrong =
      !known
      && (known.error().code == errc::unauthenticated || !right || has_password
          || (directory_ && directory_->find(user, {})));
  if (is_try && !was_wrong)
    refund_login_attempt(user, from);
  co_return known;
}

bool authenticator::is_throttled(std::string_view user, std::string_view from) {
  const auto name = throttle_name(user, directory_ != nullptr);
  const std::lock_guard lock(throttle_lock_);
  return throttle_.is_throttled(name, from, node_.time().steady());
}

result<void> authenticator::begin_login_attempt(const std::string& user,
                                                const std::string& from) {
  const auto name = throttle_name(user, directory_ != nullptr);
  const std::lock_guard lock(throttle_lock_);
  if (throttle_.begin(name, from, node_.time().steady()) > milliseconds{0})
    return too_many_attempts();
  return {};
}

void authenticator::refund_login_attempt(const std::string& user,
                                         const std::string& from) {
  const auto name = throttle_name(user, directory_ != nullptr);
  const std::lock_guard lock(throttle_lock_);
  throttle_.give_back(name, from);
}

awaitable<result<identity>>
authenticator::ask_directory(const std::string& user,
                             const std::string& password) {
  auto start = [this, &user, &password](auto then) {
    directory_->ask(user, password, std::move(then));
  };
  auto said = co_await wait_for<pb::UserAdopt>(std::move(start));
  if (!said && said.error().code == errc::unauthenticated)
    co_return refuse(unknown_user);
  MUSTER_CO_TRY(said);
  auto known = co_await adopt(std::move(*said));
  if (known) {
    directory_->remember(user, password,
                         {known->who->name, known->credentials});
    // This entry admits nobody. It marks the name as having a cached password.
    directory_->remember(user, {}, {});
  } else if (known.error().code == errc::already_exists
             || known.error().code == errc::invalid_argument) {
    known = refuse(known.error().message); // the name cannot be used here
  }
  co_return known;
}

awaitable<result<identity>> authenticator::adopt(pb::UserAdopt who) {
  auto table_snapshot = node_.account_snapshot();
  if (!table_snapshot)
    co_return accounts_not_loaded();
  const auto known = accounts::is_adopted(*table_snapshot, who);
  MUSTER_CO_TRY(known);
  if (!*known) {
    pb::Command command;
    *command.mutable_user_adopt() = who;
    MUSTER_CO_TRY(co_await change(std::move(command)));
    table_snapshot = node_.account_snapshot();
  }
  const auto user = table_snapshot->users().find(who.name());
  if (!user)
    co_return fail(errc::unavailable, "the user was deleted during the login");
  co_return identity_of(*table_snapshot, user->name, user->credentials);
}

access::principal_ptr authenticator::who_now(const identity& shown) const {
  const auto table_snapshot = node_.account_snapshot();
  return table_snapshot && shown.who
             ? table_snapshot->directory()->find(shown.who->name)
             : nullptr;
}

bool authenticator::still_counts(const identity& shown) const {
  if (shown.until && *shown.until < node_.time().wall())
    return false;
  const auto table_snapshot = node_.account_snapshot();
  const auto user = table_snapshot && shown.who
                        ? table_snapshot->users().find(shown.who->name)
                        : nullptr;
  return user && user->credentials <= shown.credentials;
}

/// If several nodes generate a key at once, all of them use the first one.
awaitable<result<void>> authenticator::generate_token_key() {
  pb::Command command;
  auto& new_secret = *command.mutable_secret_draw();
  new_secret.set_name(std::string(token_key_name));
  new_secret.set_value(accounts::signing_key::generate());
  return change(std::move(command));
}

awaitable<result<void>> authenticator::change(pb::Command command) {
  command.set_time_ms(to_unix_ms(node_.time().wall()));
  api::change_accounts message{
      {}, std::make_shared<const pb::Command>(std::move(command))};
  const auto done = co_await ask(node_.account_cache(), std::move(message));
  MUSTER_CO_TRY(done);
  if (done->code != errc::ok)
    co_return std::unexpected(done->to_error());
  co_return result<void>{};
}

awaitable<result<authenticator::tokens_ptr>> authenticator::tokens_with_key() {
  auto with = tokens();
  if (!with) {
    const auto drawn = co_await generate_token_key();
    MUSTER_CO_TRY(drawn);
    with = tokens();
  }
  if (!with)
    co_return fail(errc::unavailable,
                   "the token signing key is not available yet; retry later");
  co_return with;
}

awaitable<result<std::string>> authenticator::make_token(identity of) {
  const auto with = co_await tokens_with_key();
  MUSTER_CO_TRY(with);
  co_return (*with)->make(of.who->name, of.credentials, node_.time().wall());
}

awaitable<result<std::vector<std::string>>>
authenticator::derive_keys(std::string purpose) {
  const auto with = co_await tokens_with_key();
  MUSTER_CO_TRY(with);
  co_return (*with)->derive_keys(purpose);
}

} // namespace muster::common
