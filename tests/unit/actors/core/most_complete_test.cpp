// Which of several survivors' replicas a recovery takes.
#include <doctest/doctest.h>

#include <cstdint>
#include <vector>

#include "actors/core/raft/most_complete.hpp"

namespace muster::test {
namespace {

raft::replica_extent extent_at(std::uint64_t term, std::uint64_t last,
                               std::uint64_t applied) {
  return {{term_id{term}, log_index{last}}, log_index{applied}};
}

std::size_t winner_among(const std::vector<raft::replica_extent>& all) {
  return raft::most_complete(all);
}

} // namespace

TEST_CASE("recovery: the most complete replica wins") {
  const auto missing = extent_at(0, 0, 0);
  CHECK(winner_among({missing, missing}) == 0);
  CHECK(winner_among({missing, extent_at(1, 1, 0)}) == 1);
  // The log counts, however little of it was applied.
  CHECK(winner_among({extent_at(2, 9, 9), extent_at(2, 10, 0)}) == 1);
  CHECK(winner_among({extent_at(2, 9, 3), extent_at(2, 9, 9)}) == 0);
  // A deposed leader's long tail was never committed.
  CHECK(winner_among({extent_at(2, 50, 5), extent_at(3, 7, 5)}) == 1);
  // Figure 8 of the Raft paper: entry 8 of term 2 was committed after term 3.
  CHECK(winner_among({extent_at(3, 6, 5), extent_at(2, 8, 8)}) == 1);
}

} // namespace muster::test
