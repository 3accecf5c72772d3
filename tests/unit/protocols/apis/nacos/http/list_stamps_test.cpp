// The `lastRefTime` that an SDK gets after it has had a list from another node.
#include <doctest/doctest.h>

#include "protocols/apis/nacos/codec/list_stamps.hpp"

using namespace muster;
using namespace std::chrono_literals;
using nacos::connection_stamps;
using nacos::polled_stamp;

namespace {

constexpr std::uint64_t start_ms = 1'800'000'000'400;
constexpr wall_time start{milliseconds{start_ms}};
constexpr std::size_t cart = 7;

} // namespace

TEST_CASE("list stamps: an old list is as new as the connection") {
  connection_stamps stamps;
  CHECK(stamps.of_view(cart, start_ms - 60'000, start, 0ms) == start_ms);
  CHECK(stamps.of_view(cart, start_ms - 60'000, start + 1h, 0ms) == start_ms);
  CHECK(stamps.of_view(cart, start_ms + 500, start + 1h, 0ms)
        == start_ms + 500);
}

TEST_CASE("list stamps: every change rises above the floor and the last one") {
  connection_stamps stamps;
  auto lead = 0ms;
  auto now = start;
  std::uint64_t changed_ms = start_ms - 3;
  SUBCASE("it was stamped just before the first list was sent") {}
  SUBCASE("another member's clock is ahead") {
    lead = 4s;
  }
  SUBCASE("the clock was set back") {
    now -= 1h;
    changed_ms = to_unix_ms(now);
  }
  auto last = stamps.of_view(cart, start_ms - 7'200'000, start, lead);
  CHECK(last == to_unix_ms(start + lead));
  for (const std::uint64_t step : {0U, 1U, 1U, 1U, 1U, 1U, 3'000U, 2'000U}) {
    changed_ms += step;
    const auto stamp = stamps.of_view(cart, changed_ms, now, lead);
    CHECK(stamp > last);
    CHECK(stamps.of_view(cart, changed_ms, now, lead) == stamp);
    last = stamp;
  }
}

TEST_CASE("list stamps: a late response stays older than the push before it") {
  connection_stamps stamps;
  const auto pushed = stamps.of_view(cart, start_ms - 1, start, 0ms);
  const auto late = stamps.of_view(cart, start_ms - 2, start, 0ms);
  CHECK(late < pushed);
  CHECK(late >= start_ms);
  CHECK(stamps.of_view(cart, start_ms - 1, start, 0ms) == pushed);
}

TEST_CASE("list stamps: a service's first list follows the empty one") {
  connection_stamps stamps;
  const auto empty = stamps.of_unknown(start, 4s);
  CHECK(empty == start_ms + 4'000);
  CHECK(stamps.of_view(cart, start_ms + 1, start + 1ms, 4s) > empty);
}

TEST_CASE("list stamps: the floor also holds beyond the limit of services") {
  connection_stamps stamps;
  for (std::size_t n = 0; n < connection_stamps::raised_max; ++n)
    stamps.of_view(n, start_ms - 2, start, 0ms);
  const auto extra = connection_stamps::raised_max;
  CHECK(stamps.of_view(extra, start_ms - 2, start, 0ms) == start_ms + 1);
  CHECK(stamps.of_view(extra, start_ms - 1, start, 0ms) == start_ms + 1);
  CHECK(stamps.of_view(cart, start_ms - 1, start, 0ms) == start_ms + 2);
}

TEST_CASE("list stamps: a polled list advances with each second") {
  CHECK(polled_stamp(1, start, 0ms) == start_ms - 400);
  CHECK(polled_stamp(1, start + 599ms, 0ms) == start_ms - 400);
  CHECK(polled_stamp(1, start + 600ms, 0ms) == start_ms + 600);
  CHECK(polled_stamp(start_ms, start, 0ms) == start_ms);
  CHECK(polled_stamp(start_ms, start, 3s) == start_ms + 2'600);
}

TEST_CASE("list stamps: only a clock that is slightly ahead gives a lead") {
  CHECK(api::largest_clock_lead({{node_id{1}, -3s}}) == 0ms);
  CHECK(api::largest_clock_lead(
            {{node_id{1}, 2s}, {node_id{2}, 24h}, {node_id{3}, 1s}})
        == 2s);
}
