// What is logged about partitions without a leader.
#include <doctest/doctest.h>

#include "actors/core/cluster/leaderless.hpp"

using namespace muster;
using cluster::leader_watch;

TEST_CASE("leaderless: numbers are formatted as ranges") {
  CHECK(cluster::ranges_of({}).empty());
  CHECK(cluster::ranges_of({3}) == "3");
  CHECK(cluster::ranges_of({0, 1, 2, 5, 7, 8}) == "0-2, 5, 7-8");
}

TEST_CASE("leaderless: start and end are reported once, with the duration") {
  leader_watch watch{milliseconds{5'000}};
  const auto at = [](int ms) { return steady_time{milliseconds{ms}}; };
  const auto none = std::optional<steady_time>{};
  // An election is nothing to tell.
  CHECK(watch.look({none, at(1'000), none}, at(3'000)).lost.empty());
  CHECK(watch.look({none, none, none}, at(4'000)).back.empty());
  const std::vector<std::optional<steady_time>> lost{at(5'000), at(5'100),
                                                     none};
  CHECK(watch.look(lost, at(9'900)).lost.empty());
  const auto told = watch.look(lost, at(10'100)).lost;
  CHECK(told.starts_with("partitions 0-1 have had no leader for 5.0 s"));
  CHECK(watch.look(lost, at(20'000)).lost.empty());
  const auto over = watch.look({none, at(5'100), none}, at(21'200));
  CHECK(over.lost.empty());
  CHECK(over.back == "partition 0 has a leader again, after 16.2 s");
  CHECK(watch.look({none, none, none}, at(30'000)).back
        == "partition 1 has a leader again, after 24.9 s");
  CHECK(watch.look({none, none, none}, at(31'000)).back.empty());
}
