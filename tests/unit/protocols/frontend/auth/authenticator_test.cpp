// By what a client shows it is known, and for how long.
#include <doctest/doctest.h>

#include <exception>
#include <optional>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/io_context.hpp>

#include "actors/core/base/base64.hpp"
#include "protocols/frontend/auth/authenticator.hpp"
#include "tests/unit/protocols/frontend/auth/account_node.hpp"

using namespace muster;
using namespace muster::common;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

/// Waits for what a coroutine gives.
template <class T>
T wait_for(boost::asio::awaitable<T> what) {
  boost::asio::io_context io;
  auto work = boost::asio::make_work_guard(io);
  std::optional<T> out;
  boost::asio::co_spawn(io, std::move(what),
                        [&](const std::exception_ptr& failed, T value) {
                          CHECK_FALSE(failed);
                          out = std::move(value);
                          work.reset();
                        });
  io.run();
  return std::move(*out);
}

struct fixture {
  explicit fixture(authenticator_settings settings = quick())
      : by(settings, node) {
    tables.put_user("ann", "right");
    node.table_snapshot = [this] { return tables.table_snapshot(); };
  }

  static authenticator_settings quick() {
    authenticator_settings s;
    s.token_key = test_key();
    s.token_ttl = 1h;
    s.checker_limits.cost = quick_cost;
    s.checker_limits.threads = 1;
    return s;
  }
  result<identity> log_in(std::string user, std::string password,
                          std::string from = "10.0.0.7") {
    return wait_for(
        by.log_in(std::move(user), std::move(password), std::move(from)));
  }
  result<identity> show(std::string_view token) {
    const auto known = by.recognise({.token = token});
    REQUIRE(known);
    return *known;
  }
  /// Why the token is refused; empty: it is not.
  std::string refusal_of(std::string_view token) {
    const auto known = show(token);
    if (known)
      return {};
    CHECK(known.error().code == errc::unauthenticated);
    return known.error().message;
  }

  account_tables tables;
  timed_node node;
  authenticator by;
};

} // namespace

TEST_CASE("authenticator: the right password passes, and failures look alike") {
  fixture f;
  const auto ann = f.log_in("ann", "right");
  REQUIRE(ann);
  CHECK(ann->who == f.tables.table_snapshot()->directory()->find("ann"));
  CHECK(ann->by == access::credential::password);
  CHECK(f.by.still_counts(*ann));
  for (const auto& [user, password] : {std::pair{"ann", "wrong"},
                                       {"bob", "right"},
                                       {"", "right"},
                                       {"ann", ""}}) {
    const auto refused = f.log_in(user, password);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().code == errc::unauthenticated);
    CHECK(refused.error().message == authenticator::unknown_user);
  }
}

TEST_CASE("authenticator: a verified password is cached") {
  fixture f;
  const shown_credentials shown{.user = "ann", .password = "right"};
  CHECK_FALSE(f.by.recognise(shown, "10.0.0.7"));
  REQUIRE(f.log_in("ann", "right"));
  const auto known = f.by.recognise(shown, "10.0.0.7");
  REQUIRE(known);
  CHECK((*known)->who->name == "ann");
  CHECK_FALSE(f.by.recognise(shown)); // the throttle needs an address
  f.tables.put_user("ann", "another", pb::UserPut::UPDATE);
  CHECK_FALSE(f.by.recognise(shown, "10.0.0.7"));
  CHECK_FALSE(f.log_in("ann", "right"));
}

TEST_CASE("authenticator: a token lasts as long as it says") {
  fixture f;
  const auto token = wait_for(f.by.make_token(*f.log_in("ann", "right")));
  REQUIRE(token);
  const auto ann = f.show(*token);
  REQUIRE(ann);
  CHECK(ann->who->name == "ann");
  f.node.now.passed = 1h;
  CHECK(f.refusal_of(*token).empty());
  CHECK(f.by.still_counts(*ann));
  f.node.now.passed = 1h + 1s;
  CHECK(f.refusal_of(*token) == "token expired!");
  CHECK_FALSE(f.by.still_counts(*ann));
  CHECK(f.refusal_of("nonsense") == "token invalid!");
}

TEST_CASE("authenticator: a token ends with its password and its user") {
  fixture f;
  const auto token = f.tables.token_of("ann", f.node.now.wall());
  const auto ann = f.show(token);
  REQUIRE(ann);
  SUBCASE("a new password") {
    f.tables.put_user("ann", "right", pb::UserPut::UPDATE);
    CHECK(f.refusal_of(token) == "token expired!");
  }
  SUBCASE("no user") {
    f.tables.apply(user_remove("ann"));
    CHECK(f.refusal_of(token) == authenticator::unknown_user);
  }
  SUBCASE("another user of that name") {
    f.tables.apply(user_remove("ann"));
    f.tables.put_user("ann", "right");
    CHECK(f.refusal_of(token) == "token expired!");
  }
  CHECK_FALSE(f.by.still_counts(*ann));
}

TEST_CASE("authenticator: another node may know of a password earlier") {
  fixture f;
  const auto before = f.tables.table_snapshot();
  f.tables.put_user("ann", "newer", pb::UserPut::UPDATE);
  const auto token = f.tables.token_of("ann", f.node.now.wall());
  f.node.table_snapshot = [before] { return before; };
  const auto ann = f.show(token);
  REQUIRE(ann);
  f.node.table_snapshot = [&] { return f.tables.table_snapshot(); };
  CHECK(f.by.still_counts(*ann));
}

TEST_CASE(
    "authenticator: a token that Nacos made ends with the password, too") {
  fixture f;
  auto later = user_put("ann", pb::UserPut::UPDATE, "x");
  later.set_time_ms(to_unix_ms(f.node.now.wall() + 10s));
  // What Nacos writes has no `cred`.
  const std::string token = [&] {
    const auto end =
        std::chrono::floor<std::chrono::seconds>(f.node.now.wall()) + 1h;
    const std::string json = R"({"sub":"ann","exp":)"
                             + std::to_string(end.time_since_epoch().count())
                             + "}";
    std::string front = "eyJhbGciOiJIUzI1NiJ9." + encode(base64::url, json);
    return front + '.' + test_key().sign(accounts::signature::hs256, front);
  }();
  CHECK(f.refusal_of(token).empty());
  f.tables.apply(later);
  CHECK(f.refusal_of(token) == "token expired!");
}

TEST_CASE("authenticator: the previous key is still accepted") {
  auto settings = fixture::quick();
  settings.token_key = test_key('n');
  settings.previous_token_key = test_key('o');
  fixture f(settings);
  const auto now = f.node.now.wall();
  CHECK(f.refusal_of(f.tables.token_of("ann", now, test_key('n'))).empty());
  CHECK(f.refusal_of(f.tables.token_of("ann", now, test_key('o'))).empty());
  CHECK(f.refusal_of(f.tables.token_of("ann", now, test_key('k')))
        == "Invalid signature");
}

TEST_CASE("authenticator: only wrong passwords are counted") {
  auto settings = fixture::quick();
  settings.login_limits.of_user = {2, 10s};
  settings.checker_limits.remembered_for = 0ms;
  fixture f(settings);
  for (int i = 0; i < 5; ++i)
    CHECK(f.log_in("ann", "right"));
  CHECK_FALSE(f.log_in("ann", "wrong"));
  CHECK_FALSE(f.log_in("ann", "wrong"));
  CHECK(f.log_in("ann", "right").error().code == errc::resource_exhausted);
  // Elsewhere its owner still gets in.
  CHECK(f.log_in("ann", "right", "10.0.0.8"));
  f.node.now.passed = 10s;
  CHECK(f.log_in("ann", "right"));
}

TEST_CASE("authenticator: an old password that is repeated keeps nobody out") {
  auto settings = fixture::quick();
  settings.login_limits.of_user = {2, 10s};
  fixture f(settings);
  for (int i = 0; i < 5; ++i)
    CHECK(f.log_in("ann", "old").error().code == errc::unauthenticated);
  CHECK(f.log_in("ann", "right"));
  CHECK_FALSE(f.log_in("ann", "guess"));
  CHECK(f.log_in("ann", "guess 2").error().code == errc::resource_exhausted);
}

TEST_CASE("authenticator: a throttled address learns nothing from caches") {
  auto settings = fixture::quick();
  SUBCASE("the limit of the user") {
    settings.login_limits.of_user = {2, 10s};
  }
  SUBCASE("the limit of the address") {
    settings.login_limits.of_address = {2, 10s};
  }
  fixture f(settings);
  for (int i = 0; i < 5; ++i)
    REQUIRE(f.log_in("ann", "right"));
  for (const auto* guess : {"guess 1", "guess 2"})
    CHECK(f.log_in("ann", guess).error().code == errc::unauthenticated);
  for (const auto* password : {"right", "guess 1", "guess 3"}) {
    CAPTURE(password);
    const auto at_once =
        f.by.recognise({.user = "ann", .password = password}, "10.0.0.7");
    REQUIRE(at_once);
    REQUIRE_FALSE(*at_once);
    CHECK(at_once->error().code == errc::resource_exhausted);
    const auto refused = f.log_in("ann", password);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().code == errc::resource_exhausted);
  }
  CHECK(f.log_in("ann", "right", "10.0.0.8"));
  f.node.now.passed = 10s;
  CHECK(f.log_in("ann", "right"));
}

TEST_CASE("authenticator: attempts count while the checker is overloaded") {
  auto settings = fixture::quick();
  settings.login_limits.of_user = {2, 10s};
  settings.checker_limits.questions_max = 0;
  fixture f(settings);
  for (const auto* user : {"ann", "unknown"}) {
    for (const auto* guess : {"guess 1", "guess 2"})
      CHECK(f.log_in(user, guess)
                .error()
                .message.contains("password checks in progress"));
    CHECK(f.log_in(user, "guess 3").error().message.contains("attempts"));
  }
}

TEST_CASE("authenticator: new passwords are hashed, simple ones refused") {
  fixture f;
  const auto hash = wait_for(f.by.hash("Wide 0pen"));
  REQUIRE(hash);
  CHECK(accounts::verify_password("Wide 0pen", *hash));
  CHECK(wait_for(f.by.hash(authenticator::generate_password())));
  const auto simple = wait_for(f.by.hash("simple"));
  REQUIRE_FALSE(simple);
  CHECK(simple.error().code == errc::invalid_argument);
  f.by.stop();
  CHECK(wait_for(f.by.hash("Wide 0pen")).error().code == errc::unavailable);
}
