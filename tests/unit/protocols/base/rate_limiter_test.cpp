// How often something may be done: by hand, and against a bucket that is filled
// millisecond by millisecond.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <atomic>
#include <random>
#include <string>
#include <thread>
#include <vector>

#include "actors/core/base/network.hpp"
#include "protocols/base/limits/rate_limiter.hpp"
#include "tests/harness/support/environment.hpp"

using namespace muster;
using common::rate;
using common::rate_limiter;
using common::token_bucket;
using std::chrono::seconds;

namespace {

constexpr milliseconds taken{0};

steady_time at(std::int64_t ms) {
  return steady_time{milliseconds{ms}};
}

/// The same as it is told: keys in the order of their last visit, each with a
/// bucket that gets its shares one millisecond after the other.
class slow_limiter {
public:
  explicit slow_limiter(std::size_t keys_max) : keys_max_(keys_max) {}

  bool take(const std::string& key, const rate& of) {
    auto found = std::ranges::find(all_, key, &entry::key);
    entry now{key, full(of), of};
    if (found != all_.end()) {
      now = *found;
      all_.erase(found);
    } else if (all_.size() == keys_max_) {
      all_.erase(all_.begin());
    }
    const auto token = of.per.count();
    const bool fine = now.has >= token;
    now.has -= fine ? token : 0;
    all_.push_back(now);
    return fine;
  }
  void pass_a_millisecond() {
    for (auto& one : all_)
      one.has = std::min(one.has + one.of.count, full(one.of));
  }
  std::size_t keys() const { return all_.size(); }

private:
  struct entry {
    std::string key;
    std::int64_t has;
    rate of;
  };
  static std::int64_t full(const rate& of) { return of.count * of.per.count(); }

  const std::size_t keys_max_;
  std::vector<entry> all_;
};

} // namespace

TEST_CASE("a rate: a burst, then evenly spaced requests") {
  token_bucket b;
  const rate of{4, milliseconds{1000}};
  for (int i = 0; i < 4; ++i)
    CHECK(b.take(of, at(5)) == taken);
  CHECK(b.take(of, at(5)) == milliseconds{250});
  CHECK(b.take(of, at(254)) == milliseconds{1});
  CHECK(b.take(of, at(255)) == taken);
  CHECK(b.take(of, at(255)) == milliseconds{250});
  // A clock read before another thread's is no time gone.
  CHECK(b.take(of, at(100)) == milliseconds{250});
  CHECK(b.take(of, at(505)) == taken);
  for (int i = 0; i < 4; ++i)
    CHECK(b.take(of, at(1'000'000)) == taken);
  CHECK(b.take(of, at(1'000'000)) == milliseconds{250});
}

TEST_CASE("a rate: the extremes of its settings") {
  token_bucket none;
  CHECK(none.take({0, milliseconds{1000}}, at(1)) == milliseconds{1000});
  CHECK(none.take({0, milliseconds{1000}}, at(9000)) == milliseconds{1000});
  token_bucket many;
  const rate most{4'294'967'295, std::chrono::hours{24}};
  CHECK(many.take(most, at(0)) == taken);
  CHECK(many.take(most, at(86'399'999)) == taken);
  token_bucket rare;
  const rate once{1, std::chrono::hours{1}};
  CHECK(rare.take(once, at(0)) == taken);
  CHECK(rare.take(once, at(1)) == seconds{3600} - milliseconds{1});
  CHECK(rare.take(once, at(3'600'000)) == taken);
}

TEST_CASE("a limiter: keys and rules do not share") {
  rate_limiter l;
  const rate one{1, milliseconds{1000}};
  CHECK(l.take(0, "a", one, at(1)) == taken);
  CHECK(l.take(0, "a", one, at(1)) > taken);
  CHECK(l.take(0, "b", one, at(1)) == taken);
  CHECK(l.take(1, "a", one, at(1)) == taken);
  CHECK(l.take(0, "", one, at(1)) == taken);
  CHECK(l.keys() == 4);
}

TEST_CASE("a limiter: a million keys stay within the size limit") {
  rate_limiter l;
  const rate one{1, milliseconds{1000}};
  for (int i = 0; i < 1'000'000; ++i)
    l.take(0, std::to_string(i), one, at(1));
  CHECK(l.keys() <= rate_limiter::default_keys_max);
  CHECK(l.keys() > rate_limiter::default_keys_max / 2);
  // Who came last is still known.
  CHECK(l.take(0, "999999", one, at(1)) > taken);
}

TEST_CASE("a limiter matches a reference model") {
  const auto seed = test::number_from("MUSTER_RATES_SEED", 1);
  for (std::uint64_t round = seed; round < seed + 50; ++round) {
    CAPTURE(round);
    std::mt19937_64 random(round);
    const auto any = [&](std::uint64_t n) { return random() % n; };
    const auto keys_max = 1 + any(6);
    const rate of{static_cast<std::uint32_t>(any(8)),
                  milliseconds{1 + static_cast<int>(any(40))}};
    rate_limiter quick(keys_max, 1);
    slow_limiter slow(keys_max);
    std::int64_t now = 0;
    for (int i = 0; i < 400; ++i) {
      for (auto passing = any(4) == 0 ? any(30) : any(3); passing > 0;
           --passing, ++now)
        slow.pass_a_millisecond();
      const std::string key(1, static_cast<char>('a' + any(8)));
      const auto wait = quick.take(0, key, of, at(now));
      REQUIRE((wait == taken) == slow.take(key, of));
      REQUIRE(quick.keys() == slow.keys());
    }
  }
}

TEST_CASE("a limiter: threads get no more than the rate, all together") {
  rate_limiter l;
  const rate of{1000, milliseconds{1000}};
  std::atomic<int> got{0};
  {
    std::array<std::jthread, 4> all;
    for (auto& each : all)
      each = std::jthread([&] {
        for (int i = 0; i < 2000; ++i)
          got += l.take(0, "one", of, at(7)) == taken ? 1 : 0;
      });
  }
  CHECK(got == 1000);
}

TEST_CASE("addresses are grouped by network") {
  CHECK(network_of("10.0.0.1") == network_of("::ffff:10.0.0.1"));
  CHECK(network_of("10.0.0.1") != network_of("10.0.0.2"));
  CHECK(network_of("2001:db8:0:1::1") == network_of("2001:db8:0:1:ffff::2"));
  CHECK(network_of("2001:db8:0:1::1") != network_of("2001:db8:0:2::1"));
  CHECK(network_of("no address") != network_of("another one"));
}

TEST_CASE("a key is not refused during its grace period") {
  rate_limiter limiter;
  const steady_time first{};
  const milliseconds grace{500};
  for (int i = 0; i < 3; ++i)
    CHECK(limiter.take(0, "a", {}, first, grace) == milliseconds{0});
  CHECK(limiter.take(0, "a", {}, first + grace, grace) > milliseconds{0});
}
