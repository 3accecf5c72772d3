// A draft reads like tables in which its writes were done.
#include <doctest/doctest.h>

#include <random>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/model/draft_state.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;

namespace {

using shown = std::vector<std::pair<std::string, std::string>>;

shown rows_from(const state_reader& state, const std::string& from,
                std::size_t limit) {
  shown out;
  state.scan(table_id::config, from,
             [&](std::string_view key, std::string_view value) {
               out.emplace_back(key, value);
               return out.size() < limit;
             });
  return out;
}

} // namespace

TEST_CASE("draft: reads like tables in which its writes were done") {
  for (unsigned seed = 1; seed <= 50; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    const auto key = [&] { return std::string(1, "abcdefgh"[random() % 8]); };
    test::map_state base;
    for (int n = 0; n < 5; ++n)
      base.put(table_id::config, key(), "old");
    base.put(table_id::gray, "a", "of another table");
    auto expected = base;
    model::draft_state draft(base);
    for (int n = 0; n < 12; ++n) {
      const auto at = key();
      if (random() % 3 == 0) {
        draft.erase(table_id::config, at);
        expected.erase(table_id::config, at);
      } else {
        draft.put(table_id::config, at, std::to_string(n));
        expected.put(table_id::config, at, std::to_string(n));
      }
      const auto from = key();
      const auto limit = 1 + random() % 6;
      REQUIRE(draft.get(table_id::config, from)
              == expected.get(table_id::config, from));
      REQUIRE(rows_from(draft, from, limit)
              == rows_from(expected, from, limit));
    }
    CHECK(base.rows != expected.rows);
    draft.write_to(base);
    CHECK(base.rows == expected.rows);
  }
}
