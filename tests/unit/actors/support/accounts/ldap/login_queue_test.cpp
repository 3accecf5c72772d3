// Logins on worker threads: limits and shutdown.
#include <doctest/doctest.h>

#include <future>
#include <latch>
#include <vector>

#include "actors/support/accounts/ldap/login_queue.hpp"
#include "tests/unit/actors/support/accounts/ldap/listener.hpp"

using namespace muster;
using ldap::identity;
using ldap::login_queue;

namespace {

/// An answer that can be waited for.
struct caller {
  std::promise<result<identity>> promise;
  std::future<result<identity>> callback = promise.get_future();

  login_queue::callback then() {
    return
        [this](result<identity> what) { promise.set_value(std::move(what)); };
  }
};

errc code_of(caller& who) {
  const auto callback = who.callback.get();
  return callback ? errc::ok : callback.error().code;
}

} // namespace

TEST_CASE("the directory's result reaches the caller") {
  login_queue queue([](const std::string& name, const std::string& password,
                       const std::stop_token&) -> result<identity> {
    if (password != "secret")
      return fail(errc::unauthenticated, "no");
    return identity{"LDAP_" + name, {}, {}, {}};
  });
  caller good;
  caller bad;
  queue.log_in("ann", "secret", good.then());
  queue.log_in("ann", "other", bad.then());
  const auto who = good.callback.get();
  REQUIRE(who);
  CHECK(who->name == "LDAP_ann");
  CHECK(code_of(bad) == errc::unauthenticated);
}

TEST_CASE("queued logins are limited, and shutdown completes them all") {
  std::latch working(2);
  std::latch asked_to_stop(2);
  login_queue queue(
      [&](const std::string&, const std::string&,
          const std::stop_token& stop) -> result<identity> {
        working.count_down();
        const std::stop_callback on_stop(stop,
                                         [&] { asked_to_stop.count_down(); });
        asked_to_stop.wait();
        return fail(errc::unavailable, "stopped");
      },
      {.threads = 2, .waiting_max = 3});
  std::vector<caller> all(7);
  for (std::size_t i = 0; i < 2; ++i)
    queue.log_in("ann", "secret", all[i].then());
  working.wait();
  for (std::size_t i = 2; i < 6; ++i)
    queue.log_in("ann", "secret", all[i].then());
  CHECK(code_of(all[5]) == errc::resource_exhausted);
  queue.stop();
  queue.log_in("ann", "secret", all[6].then());
  for (const std::size_t i : {0U, 1U, 2U, 3U, 4U, 6U})
    CHECK(code_of(all[i]) == errc::unavailable);
}

TEST_CASE("shutdown does not wait for an unresponsive directory") {
  test::listener silent;
  ldap_settings values;
  values.password.text = "of the service";
  values.timeout = std::chrono::hours(1);
  for (const std::string scheme : {"ldap://", "ldaps://"}) {
    CAPTURE(scheme);
    values.urls = scheme + silent.address();
    const auto from = ldap::check(values);
    REQUIRE(from);
    ldap::directory whom(*from);
    login_queue queue([&whom](const std::string& name,
                              const std::string& password,
                              const std::stop_token& stop) {
      return whom.log_in(name, password, stop);
    });
    caller ann;
    queue.log_in("ann", "secret", ann.then());
    silent.wait_for_request();
    queue.stop();
    const auto callback = ann.callback.get();
    REQUIRE(!callback);
    CHECK(callback.error().code == errc::unavailable);
    CHECK(callback.error().message.ends_with("this node is stopping"));
  }
}
