// Shared pointers that several threads read and replace.
#include <memory>
#include <thread>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/base/atomic_ptr.hpp"

using namespace muster;

TEST_CASE("atomic_ptr: no thread loses another's update") {
  constexpr int threads = 4;
  constexpr int additions = 20'000;
  atomic_ptr<std::shared_ptr<const int>> sum{std::make_shared<const int>(0)};
  {
    std::vector<std::jthread> adders;
    adders.reserve(threads);
    for (int i = 0; i < threads; ++i)
      adders.emplace_back([&sum] {
        for (int n = 0; n < additions; ++n) {
          auto seen = sum.load();
          while (!sum.compare_exchange(
              seen, std::make_shared<const int>(*seen + 1))) {
          }
        }
      });
  }
  const auto last = sum.exchange(nullptr);
  CHECK(*last == threads * additions);
  CHECK(last.use_count() == 1);
}

TEST_CASE(
    "atomic_ptr: the destructor of a replaced value may use the pointer") {
  atomic_ptr<std::shared_ptr<int>> cell;
  int calls = 0;
  const auto reading_at_its_end = [&] {
    return std::shared_ptr<int>(new int, [&](const int* value) {
      delete value;
      cell.load();
      ++calls;
    });
  };
  cell.store(reading_at_its_end());
  cell.store(nullptr);
  CHECK(calls == 1);

  auto outdated = reading_at_its_end();
  CHECK_FALSE(cell.compare_exchange(outdated, reading_at_its_end()));
  CHECK(outdated == nullptr);
  CHECK(calls == 3);
}
