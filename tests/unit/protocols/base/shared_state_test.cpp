// The table, the queue and the counter that the threads of a front end share.
#include <doctest/doctest.h>

#include <array>
#include <chrono>
#include <cstddef>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

#include "protocols/base/async/batch_queue.hpp"
#include "protocols/base/limits/drain_count.hpp"
#include "protocols/base/limits/keyed_table.hpp"

using namespace muster::common;
using namespace std::chrono_literals;

namespace {

using numbers = std::vector<int>;
using number_table = keyed_table<std::string, int>;

/// A wait that lasts this long has missed its wake-up.
constexpr std::chrono::milliseconds never = 24h;

void put(number_table& into, std::string_view key, std::optional<int> value) {
  into.update(key, [value](std::optional<int>& slot) { slot = value; });
}

numbers values_of(const number_table& table) {
  numbers out;
  table.for_each([&out](int each) { out.push_back(each); });
  return out;
}

} // namespace

TEST_CASE("a keyed table evicts the least recently updated key") {
  number_table table(2, 1);
  put(table, "a", 1);
  put(table, "b", 2);
  put(table, "a", 3);
  CHECK(table.read("b", [](const int* value) { return value && *value == 2; }));
  put(table, "c", 4);
  CHECK(table.read("b", [](const int* value) { return value == nullptr; }));
  CHECK(values_of(table) == numbers{3, 4});
}

TEST_CASE("an update that stores nothing adds and evicts nothing") {
  number_table table(1, 1);
  put(table, "a", 1);
  put(table, "b", std::nullopt);
  const auto throws = [](std::optional<int>&) { throw std::range_error("no"); };
  CHECK_THROWS_AS(table.update("c", throws), std::range_error);
  CHECK(values_of(table) == numbers{1});
  put(table, "a", std::nullopt);
  CHECK(table.size() == 0);
}

TEST_CASE("a keyed table erases by age or by value") {
  number_table table(no_eviction, 1);
  for (const int each : {1, 3, 4, 5, 6})
    put(table, std::to_string(each), each);
  const auto is_odd = [](int each) { return each % 2 == 1; };
  table.erase_oldest_while(is_odd);
  CHECK(values_of(table) == numbers{4, 5, 6});
  table.erase_if(is_odd);
  CHECK(values_of(table) == numbers{4, 6});
  CHECK(table.read("5", [](const int* value) { return value == nullptr; }));
}

TEST_CASE("a batch queue reports a complete batch once, and has a limit") {
  batch_queue<int> queue(4, 2);
  CHECK(queue.push(1) == push_result::queued);
  CHECK(queue.push(2) == push_result::completed_batch);
  CHECK(queue.push_all(numbers{7, 8, 9}) == push_result::full);
  CHECK(queue.push_all(numbers{3, 4}) == push_result::queued);
  CHECK(queue.push(5) == push_result::full);
  CHECK(queue.take(3) == numbers{1, 2, 3});
  CHECK(queue.push_all(numbers{5, 6}) == push_result::completed_batch);
  CHECK(queue.take_all({9}) == numbers{4, 5, 6});
  CHECK(queue.take(3).empty());
}

TEST_CASE("the consumer of a batch queue wakes for items and for the end") {
  constexpr int each_pushes = 500;
  batch_queue<int> queue(10'000);
  std::size_t taken = 0;
  {
    std::array<std::jthread, 4> producers;
    for (auto& each : producers)
      each = std::jthread([&queue] {
        for (int i = 0; i < each_pushes; ++i)
          queue.push(i);
      });
    while (taken < producers.size() * each_pushes) {
      REQUIRE(queue.wait_for_batch(never));
      taken += queue.take_all().size();
    }
  }
  CHECK(queue.pause(0ms));
  const std::jthread stopper([&queue] { queue.interrupt(); });
  CHECK_FALSE(queue.pause(never));
  CHECK_FALSE(queue.wait_for_batch(never));
  CHECK(queue.push(1) == push_result::completed_batch);
}

TEST_CASE("a drain count waits for those who are there at shutdown") {
  drain_count count;
  count.enter();
  count.leave();
  CHECK(count.wait_empty(never));
  count.enter();
  count.enter();
  CHECK_FALSE(count.wait_empty(0ms));
  count.leave();
  CHECK_FALSE(count.wait_empty(0ms));
  const std::jthread last([&count] { count.leave(); });
  CHECK(count.wait_empty(never));
  CHECK(count.size() == 0);
}
