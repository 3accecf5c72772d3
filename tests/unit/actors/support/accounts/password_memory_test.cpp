// What is remembered of passwords that were right.
#include <doctest/doctest.h>

#include <string>

#include "actors/support/accounts/password_memory.hpp"

using namespace muster;
using namespace muster::accounts;
using namespace std::chrono_literals;

TEST_CASE("password memory: an update keeps the original expiry") {
  password_memory<int> memory(2, 60s);
  const password_digester digest;
  const auto ann = digest("ann", {}, "x");
  const steady_time start{1h};
  CHECK(memory.find(ann, start) == nullptr);
  memory.put(ann, 1, start);
  memory.put(ann, 2, start + 30s);
  const auto* known = memory.find(ann, start + 59s);
  REQUIRE(known);
  CHECK(*known == 2);
  CHECK(memory.find(ann, start + 60s) == nullptr);
}

TEST_CASE("password memory: the oldest goes first") {
  password_memory<int> memory(2, 60s);
  const password_digester digest;
  const steady_time now{1h};
  for (int n = 0; n < 3; ++n)
    memory.put(digest("ann", {}, std::to_string(n)), n, now);
  CHECK(memory.find(digest("ann", {}, "0"), now) == nullptr);
  CHECK(memory.find(digest("ann", {}, "1"), now));
  CHECK(memory.find(digest("ann", {}, "2"), now));
}

TEST_CASE("password memory: digests tell users and passwords apart, and "
          "nothing elsewhere") {
  const password_digester digest;
  const auto one = digest("ann", log_index{1}, "x");
  CHECK(one == digest("ann", log_index{1}, "x"));
  CHECK(one != digest("an", log_index{1}, "nx"));
  CHECK(one != digest("ann", log_index{2}, "x"));
  CHECK(one != password_digester()("ann", log_index{1}, "x"));
}
