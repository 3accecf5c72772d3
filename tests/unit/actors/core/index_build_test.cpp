#include <doctest/doctest.h>

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/index_build.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;

namespace {

constexpr table_id first_table{1};
constexpr table_id second_table{2};
constexpr table_id index_table{3};

void add_key(state_writer& state, std::string_view key,
             std::string_view /*row*/) {
  state.put(index_table, key, "");
}

std::optional<std::string> skip_b(std::string_view key) {
  return key.starts_with('b') ? std::optional<std::string>("c") : std::nullopt;
}

constexpr std::array sources{model::index_source{first_table, add_key, skip_b},
                             model::index_source{second_table, add_key}};
constexpr model::index_build build{table_id{4}, sources};

struct build_fixture : test::model_fixture {
  void fill(table_id in, const std::string& prefix, std::size_t count,
            std::size_t bytes = 1) {
    for (std::size_t n = 0; n < count; ++n)
      state.put(in, prefix + std::to_string(n), std::string(bytes, 'x'));
  }

  std::size_t indexed() const {
    std::size_t count = 0;
    state.scan(index_table, "", [&count](std::string_view, std::string_view) {
      ++count;
      return true;
    });
    return count;
  }
};

} // namespace

TEST_CASE_FIXTURE(build_fixture, "all sources share the limit of one step") {
  fill(first_table, "a", 700);
  fill(second_table, "d", 1300);
  CHECK_FALSE(build.is_active(state));
  CHECK_FALSE(build.advance(state));
  CHECK(indexed() == model::index_batch_rows_max);
  CHECK(build.is_active(state));
  CHECK_FALSE(build.is_complete(state));
  CHECK(build.advance(state));
  CHECK(indexed() == 2000);
  CHECK(build.is_complete(state));
  fill(second_table, "e", 1);
  CHECK(build.advance(state));
  CHECK(indexed() == 2000);
}

TEST_CASE_FIXTURE(build_fixture, "a skipped range counts as one row") {
  fill(first_table, "a", 5);
  fill(first_table, "b", 2000);
  fill(first_table, "c", 5);
  CHECK(build.advance(state));
  CHECK(indexed() == 10);
}

TEST_CASE_FIXTURE(build_fixture, "large rows end a step early") {
  fill(second_table, "d", 3, model::index_batch_bytes_max / 2);
  CHECK_FALSE(build.advance(state));
  CHECK(indexed() == 2);
  CHECK(build.advance(state));
  CHECK(indexed() == 3);
}
