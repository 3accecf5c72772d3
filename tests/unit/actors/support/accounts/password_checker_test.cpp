// Passwords that are checked on other threads: who gets which answer, and how
// often one is worked on.
#include <doctest/doctest.h>

#include <atomic>
#include <future>
#include <string>
#include <thread>
#include <vector>

#include "actors/support/accounts/password_checker.hpp"
#include "actors/support/accounts/passwords.hpp"

using namespace muster;
using namespace muster::accounts;
using namespace std::chrono_literals;

namespace {

class set_clock final : public clock {
public:
  wall_time wall() const override { return {}; }
  steady_time steady() const override {
    return steady_time{1h + passed.load()};
  }
  std::atomic<milliseconds> passed{0ms};
};

/// Finds the password "right" to be right, but only while it is open.
class gate {
public:
  password_checker::verifier verifier() {
    return [this](const std::string& password, const std::string&) {
      std::unique_lock lock(mutex_);
      ++asked_;
      changed_.notify_all();
      changed_.wait(lock, [this] { return is_open_; });
      return password.starts_with("right");
    };
  }
  void open() {
    const std::lock_guard lock(mutex_);
    is_open_ = true;
    changed_.notify_all();
  }
  /// False if so many were not asked for in time.
  bool wait_for(int asked) {
    std::unique_lock lock(mutex_);
    return changed_.wait_for(lock, 20s, [&] { return asked_ >= asked; });
  }
  int asked() {
    const std::lock_guard lock(mutex_);
    return asked_;
  }

private:
  std::mutex mutex_;
  std::condition_variable changed_;
  bool is_open_ = false;
  int asked_ = 0;
};

using later = std::future<result<bool>>;

later check(password_checker& by, password_check_request what) {
  std::promise<result<bool>> told;
  auto out = told.get_future();
  by.check(std::move(what), [told = std::move(told)](result<bool> r) mutable {
    told.set_value(std::move(r));
  });
  return out;
}

/// "yes", "no", or the name of the error.
std::string answer_of(later& one) {
  if (one.wait_for(20s) != std::future_status::ready)
    return "none";
  const auto said = one.get();
  if (!said)
    return std::string(to_string(said.error().code));
  return *said ? "yes" : "no";
}
std::string answer_of(later&& one) {
  return answer_of(one);
}

password_check_request ask(std::string password, std::uint64_t credentials = 1,
                           std::string user = "nacos") {
  return {std::move(user), log_index{credentials}, std::move(password), {}};
}

bool is_answered(const later& one) {
  return one.wait_for(0s) == std::future_status::ready;
}

} // namespace

TEST_CASE("password checker: bcrypt decides") {
  password_checker checker;
  const auto hash = hash_password("Wide-0pen", 4).value();
  const auto of = [&](const std::string& password, const std::string& stored) {
    return answer_of(check(checker, {"nacos", log_index{7}, password, stored}));
  };
  CHECK(of("wide-0pen", hash) == "no");
  CHECK(of("Wide-0pen", hash) == "yes");
  CHECK(of("anything", "") == "no");
}

TEST_CASE("password checker: a correct password is cached for a while") {
  gate verifying;
  verifying.open();
  set_clock time;
  password_checker checker({.remembered_for = 60s}, time, verifying.verifier());
  CHECK_FALSE(checker.remembers(ask("right")));
  CHECK(answer_of(check(checker, ask("right"))) == "yes");
  CHECK(checker.remembers(ask("right")));
  time.passed = 59s;
  CHECK(is_answered(check(checker, ask("right")))); // on this very thread
  CHECK(verifying.asked() == 1);
  // Another password of that user, another user, the time before a change; and
  // where a name ends matters.
  for (const auto& other : {ask("right2"), ask("right", 1, "other"),
                            ask("right", 2), ask("sright", 1, "naco")})
    CHECK_FALSE(checker.remembers(other));
  // Asking does not make it last longer.
  time.passed = 60s;
  CHECK_FALSE(checker.remembers(ask("right")));
  CHECK(answer_of(check(checker, ask("right"))) == "yes");
  CHECK(verifying.asked() == 2);
}

TEST_CASE("password checker: a wrong password is cached too") {
  gate verifying;
  verifying.open();
  set_clock time;
  password_checker checker({.remembered_for = 60s}, time, verifying.verifier());
  for (int i = 1; i <= 3; ++i) {
    CHECK(answer_of(check(checker, ask("wrong"))) == "no");
    CHECK(verifying.asked() == 1);
  }
  CHECK_FALSE(checker.remembers(ask("wrong")));
  // It may be right by now, once the user's password has been changed.
  CHECK(answer_of(check(checker, ask("wrong", 2))) == "no");
  CHECK(verifying.asked() == 2);
  time.passed = 60s;
  CHECK(answer_of(check(checker, ask("wrong"))) == "no");
  CHECK(verifying.asked() == 3);
}

TEST_CASE("password checker: a repeated attempt does not count as new") {
  gate verifying;
  set_clock time;
  password_checker checker({.remembered_for = 60s}, time, verifying.verifier());
  CHECK(checker.is_new(ask("right")));
  auto first = check(checker, ask("right"));
  CHECK_FALSE(checker.is_new(ask("right")));
  CHECK(checker.is_new(ask("wrong")));
  verifying.open();
  CHECK(answer_of(first) == "yes");
  CHECK(answer_of(check(checker, ask("wrong"))) == "no");
  CHECK_FALSE(checker.is_new(ask("right")));
  CHECK_FALSE(checker.is_new(ask("wrong")));
  CHECK(checker.is_new(ask("wrong", 2)));
  time.passed = 60s;
  CHECK(checker.is_new(ask("right")));
  CHECK(checker.is_new(ask("wrong")));
}

TEST_CASE("password checker: the cache size is limited") {
  gate verifying;
  verifying.open();
  password_checker checker({.remembered_max = 2}, system_clock(),
                           verifying.verifier());
  for (const auto* each : {"right1", "right2", "right3"})
    CHECK(answer_of(check(checker, ask(each))) == "yes");
  CHECK_FALSE(checker.remembers(ask("right1")));
  CHECK(checker.remembers(ask("right2")));
  CHECK(checker.remembers(ask("right3")));
}

TEST_CASE("password checker: identical concurrent checks run once") {
  gate verifying;
  password_checker checker({.callers_max = 50}, system_clock(),
                           verifying.verifier());
  std::vector<later> same;
  same.reserve(50);
  for (int i = 0; i < 50; ++i)
    same.push_back(check(checker, ask("right")));
  CHECK(answer_of(check(checker, ask("right"))) == "resource_exhausted");
  verifying.open();
  for (auto& each : same)
    CHECK(answer_of(each) == "yes");
  CHECK(verifying.asked() == 1);
  CHECK(answer_of(check(checker, ask("wrong"))) == "no"); // there is room again
}

TEST_CASE("password checker: above its limit it refuses at once") {
  gate verifying;
  password_checker checker({.threads = 1, .questions_max = 2}, system_clock(),
                           verifying.verifier());
  auto first = check(checker, ask("right0"));
  REQUIRE(verifying.wait_for(1)); // no longer waits
  auto second = check(checker, ask("right1"));
  auto third = check(checker, ask("wrong"));
  auto fourth = check(checker, ask("right2"));
  CHECK(is_answered(fourth));
  CHECK(answer_of(fourth) == "resource_exhausted");
  auto like_second = check(checker, ask("right1"));
  CHECK_FALSE(is_answered(first));
  verifying.open();
  CHECK(answer_of(first) == "yes");
  CHECK(answer_of(second) == "yes");
  CHECK(answer_of(like_second) == "yes");
  CHECK(answer_of(third) == "no");
}

TEST_CASE("password checker: stopping completes all pending checks") {
  gate verifying;
  password_checker checker({.threads = 1}, system_clock(),
                           verifying.verifier());
  auto at_work = check(checker, ask("right"));
  REQUIRE(verifying.wait_for(1));
  auto waits = check(checker, ask("right1"));
  std::thread stopping([&] { checker.stop(); });
  CHECK(answer_of(waits) == "unavailable");
  CHECK(answer_of(check(checker, ask("right1"))) == "unavailable");
  CHECK_FALSE(is_answered(at_work));
  verifying.open();
  CHECK(answer_of(at_work) == "yes");
  stopping.join();
  CHECK(verifying.asked() == 1);
}

TEST_CASE("password checker: it hashes new passwords, too") {
  gate verifying;
  password_checker checker({.threads = 1, .questions_max = 1, .cost = 4},
                           system_clock(), verifying.verifier());
  const auto hash = [&](std::string password) {
    std::promise<result<std::string>> told;
    auto out = told.get_future();
    checker.hash(std::move(password),
                 [told = std::move(told)](result<std::string> r) mutable {
                   told.set_value(std::move(r));
                 });
    return out;
  };
  auto first = check(checker, ask("right"));
  REQUIRE(verifying.wait_for(1)); // the only thread is busy
  auto waits = hash("Wide-0pen");
  CHECK(hash("another").get().error().code == errc::resource_exhausted);
  verifying.open();
  const auto made = waits.get();
  REQUIRE(made);
  CHECK(made->starts_with("$2a$04$"));
  CHECK(verify_password("Wide-0pen", *made));
  CHECK(hash("").get().error().code == errc::invalid_argument);
  CHECK(answer_of(first) == "yes");
  checker.stop();
  CHECK(hash("Wide-0pen").get().error().code == errc::unavailable);
}
