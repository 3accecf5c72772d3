// A login from its beginning to its end, and how often the provider is asked.
#include <doctest/doctest.h>

#include <chrono>
#include <string>

#include "actors/support/accounts/oidc/provider.hpp"
#include "tests/harness/support/oidc_provider.hpp"

using namespace muster;
using namespace muster::test;
using namespace std::chrono_literals;

namespace {

class set_clock final : public muster::clock {
public:
  wall_time wall() const override { return wall_time{500'000h + passed}; }
  steady_time steady() const override { return steady_time{1h + passed}; }
  milliseconds passed{0};
};

struct fixture {
  template <class Advance>
  auto run(const Advance& advance) {
    for (oidc::login_step step(here);; step.receive(at(step.request())))
      if (auto done = advance(step))
        return std::move(*done);
  }
  result<std::string> begin(const oidc::pending_login& what) {
    return run([&](oidc::login_step& step) { return step.begin(what); });
  }
  result<oidc::identity> finish(const oidc::pending_login& what,
                                const oidc::callback& with) {
    return run([&](oidc::login_step& step) { return step.finish(what, with); });
  }

  result<oidc::identity> log_in() {
    const auto what = oidc::pending_login::begin(now.wall());
    const auto to = begin(what);
    if (!to)
      return std::unexpected(to.error());
    return finish(what, at.visit(*to));
  }

  set_clock now;
  oidc_provider at{now};
  oidc::provider here{checked(oidc_test_settings()), now};
};

} // namespace

TEST_CASE_FIXTURE(fixture, "oidc: a login, and what is remembered for the "
                           "next") {
  CHECK(log_in().value().name == "oauth_corp_ann");
  CHECK(at.asked.size() == 3);
  CHECK(log_in());
  CHECK(at.asked.size() == 4);
  CHECK(at.times_asked("/token") == 2);
}

TEST_CASE_FIXTURE(fixture, "oidc: the callback is validated before the "
                           "provider is called") {
  const auto what = oidc::pending_login::begin(now.wall());
  const auto to = begin(what).value();
  const auto good = at.visit(to);
  const auto fault = [&](auto change) {
    auto with = good;
    change(with);
    const auto got = finish(what, with);
    REQUIRE_FALSE(got);
    CHECK(got.error().code == errc::unauthenticated);
    return got.error().message;
  };
  CHECK(fault([](auto& c) { c.state = "x"; }).contains("(state)"));
  CHECK(fault([](auto& c) { c.state.clear(); }).contains("(state)"));
  CHECK(fault([](auto& c) {
          c.error = "access_denied";
        }).contains("access_denied"));
  CHECK(fault([](auto& c) { c.code.clear(); }).contains("without a reason"));
  CHECK(fault([](auto& c) { c.issuer = "https://x.test"; }).contains("(iss)"));
  CHECK(at.times_asked("/token") == 0);
  CHECK(finish(what, good));
  // The provider takes a code once.
  CHECK(fault([](auto&) {}).contains("invalid_grant"));
}

TEST_CASE_FIXTURE(fixture, "oidc: a provider that names itself always does") {
  at.metadata["authorization_response_iss_parameter_supported"] = true;
  const auto what = oidc::pending_login::begin(now.wall());
  auto with = at.visit(begin(what).value());
  CHECK_FALSE(finish(what, with));
  with.issuer = "https://login.test/main";
  CHECK(finish(what, with));
}

TEST_CASE_FIXTURE(fixture, "oidc: a code from another login is rejected") {
  const auto mine = oidc::pending_login::begin(now.wall());
  const auto other = oidc::pending_login::begin(now.wall());
  REQUIRE(begin(mine));
  auto with = at.visit(begin(other).value());
  with.state = mine.state;
  CHECK(finish(mine, with).error().message.contains("invalid_grant"));
}

TEST_CASE_FIXTURE(fixture, "oidc: new keys are asked for when a token names "
                           "one, once a minute") {
  CHECK(log_in());
  const auto asked = at.times_asked("/jwks");
  at.keys = {oidc_key(oidc::algorithm::eddsa, "two")};
  CHECK(log_in());
  CHECK(at.times_asked("/jwks") == asked + 1);
  at.keys = {oidc_key(oidc::algorithm::eddsa, "three")};
  now.passed += 59s;
  CHECK(log_in().error().message.contains("does not publish"));
  CHECK(at.times_asked("/jwks") == asked + 1);
  now.passed += 1s;
  CHECK(log_in());
  CHECK(at.times_asked("/jwks") == asked + 2);
}

TEST_CASE_FIXTURE(fixture, "oidc: concurrent logins with a new key succeed") {
  CHECK(log_in());
  at.keys = {oidc_key(oidc::algorithm::eddsa, "two")};
  const auto what = oidc::pending_login::begin(now.wall());
  const auto with = at.visit(begin(what).value());
  oidc::login_step slow(here);
  REQUIRE_FALSE(slow.finish(what, with).has_value());
  slow.receive(at(slow.request()));
  REQUIRE_FALSE(slow.finish(what, with).has_value());
  REQUIRE(slow.request().to.path == "/jwks");
  CHECK(log_in());
  slow.receive(at(slow.request()));
  CHECK(slow.finish(what, with).value().has_value());
}

TEST_CASE_FIXTURE(fixture, "oidc: cached provider metadata expires") {
  CHECK(log_in());
  now.passed += 1h - 1ms;
  CHECK(log_in());
  CHECK(at.times_asked("/jwks") == 1);
  now.passed += 1ms;
  CHECK(log_in());
  CHECK(at.times_asked("/jwks") == 2);
  CHECK(at.times_asked("/main/.well-known/openid-configuration") == 2);
}

TEST_CASE_FIXTURE(fixture, "oidc: an unavailable provider is retried") {
  at.is_down = true;
  CHECK(log_in().error().code == errc::unavailable);
  at.is_down = false;
  CHECK(log_in());
}
