// Names of hosts, and name servers that do not answer.
#include <doctest/doctest.h>

#include <atomic>
#include <condition_variable>
#include <mutex>

#include "actors/support/resolver/look_up.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

steady_time in(milliseconds time) {
  return system_clock().steady() + time;
}

/// Responds when the test releases it.
class slow_server {
public:
  ~slow_server() { answer(); }

  name_look_up::resolve_function resolve_function() {
    return [this](const std::string&) -> result<ip_addresses> {
      std::unique_lock lock(mutex_);
      ++asked;
      changed_.notify_all();
      changed_.wait(lock, [this] { return told_; });
      ++answered;
      changed_.notify_all();
      return ip_addresses{"127.0.0.9"};
    };
  }
  void answer() {
    std::unique_lock lock(mutex_);
    told_ = true;
    changed_.notify_all();
    changed_.wait(lock, [this] { return answered == asked; });
  }

  int asked = 0;
  int answered = 0;

private:
  std::mutex mutex_;
  std::condition_variable changed_;
  bool told_ = false;
};

} // namespace

TEST_CASE("resolver: an IP address resolves to itself") {
  CHECK(look_up("127.0.0.1", 0ms) == ip_addresses{"127.0.0.1"});
  CHECK(look_up("::1", 0ms) == ip_addresses{"::1"});
}

TEST_CASE("resolver: a lookup ends at its timeout") {
  slow_server server;
  const name_look_up one("slow.example", server.resolve_function());
  const auto late = one.wait_until(in(20ms));
  REQUIRE_FALSE(late);
  CHECK(late.error().code == errc::deadline_exceeded);
  CHECK(late.error().message.find("slow.example") != std::string::npos);
  // A second lookup waits for the same result: no thread piles up.
  const name_look_up again("slow.example", [](const std::string&) {
    return result<ip_addresses>{ip_addresses{"another"}};
  });
  CHECK_FALSE(again.wait_until(in(1ms)));
  server.answer();
  CHECK(one.wait_until(in(20s)) == ip_addresses{"127.0.0.9"});
  CHECK(again.wait_until(in(20s)) == ip_addresses{"127.0.0.9"});
  CHECK(server.asked == 1);
}

TEST_CASE("resolver: results are not cached") {
  std::atomic<int> asked = 0;
  const auto count = [&](const std::string&) -> result<ip_addresses> {
    return ip_addresses{std::to_string(++asked)};
  };
  CHECK(name_look_up("a.example", count).wait_until(in(20s))
        == ip_addresses{"1"});
  CHECK(name_look_up("a.example", count).wait_until(in(20s))
        == ip_addresses{"2"});
}
