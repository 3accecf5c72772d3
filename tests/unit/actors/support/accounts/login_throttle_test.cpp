// How often passwords may be tried, also against a plain account of tries.
#include <doctest/doctest.h>

#include <algorithm>
#include <map>
#include <random>
#include <string>

#include "actors/support/accounts/login_throttle.hpp"

using namespace muster;
using namespace muster::accounts;
using namespace std::chrono_literals;

namespace {

constexpr steady_time start{1h};
constexpr auto none = 0ms;

/// 3 tries of a user and 5 of an address at once.
constexpr login_limits few{{3, 10'000ms}, {5, 1'000ms}, 100};

/// Tries until there are none left, and counts them.
int tries(login_throttle& by, const std::string& user,
          const std::string& address, steady_time now) {
  int count = 0;
  while (by.begin(user, address, now) == none)
    ++count;
  return count;
}

/// The same rules as an account: it grows with time up to a sum, and a try
/// takes from it.
class account {
public:
  explicit account(const attempts& limit)
      : price_(limit.every), most_(limit.at_once * limit.every), has_(most_) {}

  milliseconds missing(steady_time now) {
    has_ = std::min(most_, has_ + (now - since_));
    since_ = now;
    return std::max(none, price_ - has_);
  }
  void pay() { has_ -= price_; }
  void give_back() { has_ = std::min(most_, has_ + price_); }

private:
  milliseconds price_, most_, has_;
  steady_time since_ = start;
};

} // namespace

TEST_CASE("login throttle: guessing does not lock out other addresses") {
  login_throttle throttle(few);
  CHECK(tries(throttle, "nacos", "10.0.0.1", start) == 3);
  CHECK(throttle.begin("nacos", "10.0.0.1", start) == 10s);
  CHECK(tries(throttle, "nacos", "10.0.0.2", start) == 3);
  // Nor other users there, until the address has had its share.
  CHECK(tries(throttle, "ops", "10.0.0.1", start) == 2);
  CHECK(throttle.begin("dev", "10.0.0.1", start) == 1s);
}

TEST_CASE("login throttle: it reports how long to wait") {
  login_throttle throttle(few);
  tries(throttle, "a", "::1", start);
  CHECK(throttle.begin("a", "::1", start + 4s) == 6s);
  CHECK(throttle.begin("a", "::1", start + 10s - 1ms) == 1ms);
  CHECK(tries(throttle, "a", "::1", start + 10s) == 1);
  CHECK(tries(throttle, "a", "::1", start + 1h) == 3);
}

TEST_CASE("login throttle: right passwords cost nothing") {
  login_throttle throttle(few);
  for (int i = 0; i < 50; ++i) {
    REQUIRE(throttle.begin("a", "10.0.0.1", start) == none);
    throttle.give_back("a", "10.0.0.1");
  }
  CHECK(tries(throttle, "a", "10.0.0.1", start) == 3);
  // What was never taken cannot be given back.
  throttle.give_back("b", "10.0.0.2");
  throttle.give_back("b", "10.0.0.2");
  CHECK(tries(throttle, "b", "10.0.0.2", start) == 3);
}

TEST_CASE("login throttle: addresses of one network share a limit") {
  const auto is_one = [](const char* a, const char* b) {
    login_throttle throttle(few);
    tries(throttle, "x", a, start);
    return throttle.begin("x", b, start) > none;
  };
  CHECK(is_one("2001:db8:0:1::1", "2001:db8:0:1:ffff::2"));
  CHECK_FALSE(is_one("2001:db8:0:1::1", "2001:db8:0:2::1"));
  CHECK(is_one("10.0.0.1", "::ffff:10.0.0.1"));
  CHECK_FALSE(is_one("::ffff:10.0.0.1", "::ffff:10.0.0.2"));
  CHECK(is_one("fe80::1%eth0", "fe80::1"));
  CHECK(is_one("unix", "unix"));
  CHECK_FALSE(is_one("unix", ""));
}

TEST_CASE("login throttle: the number of entries is limited") {
  login_throttle throttle(few);
  CHECK(tries(throttle, "victim", "10.0.0.1", start) == 3);
  for (int i = 0; i < 500; ++i) {
    const auto address =
        "10.1." + std::to_string(i / 250) + '.' + std::to_string(i % 250);
    CHECK(throttle.begin("x", address, start) == none);
    CHECK(throttle.keys() <= 100);
  }
  // The oldest are out.
  CHECK(throttle.begin("victim", "10.0.0.1", start) == none);
  // A caller whose attempts are all restored is forgotten.
  for (int i = 0; i < 60; ++i)
    throttle.begin("y", "10.0.0.9", start + 1h);
  CHECK(throttle.keys() == 2);
}

TEST_CASE("login throttle: random attempts match a reference model") {
  std::mt19937_64 chance(11);
  const auto below = [&](unsigned n) {
    return static_cast<unsigned>(chance() % n);
  };
  for (int round = 0; round < 50; ++round) {
    const login_limits limits{{1 + below(5), milliseconds{1 + below(5000)}},
                              {1 + below(9), milliseconds{1 + below(2000)}},
                              1000};
    login_throttle throttle(limits);
    std::map<std::string, account> accounts;
    auto now = start;
    for (int step = 0; step < 400; ++step) {
      now += milliseconds{below(3) == 0 ? below(4000) : below(50)};
      const auto user = std::to_string(below(3));
      const auto address = "10.0.0." + std::to_string(below(3));
      auto& one = accounts.try_emplace(user + '@' + address, limits.of_user)
                      .first->second;
      auto& all =
          accounts.try_emplace(address, limits.of_address).first->second;
      const auto expected = std::max(one.missing(now), all.missing(now));
      CAPTURE(round);
      CAPTURE(step);
      REQUIRE(throttle.begin(user, address, now) == expected);
      if (expected > none)
        continue;
      one.pay();
      all.pay();
      if (below(3) == 0) {
        throttle.give_back(user, address);
        one.give_back();
        all.give_back();
      }
    }
  }
}
