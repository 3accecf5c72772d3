#include <doctest/doctest.h>

#include <array>
#include <atomic>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "actors/core/base/render_cache.hpp"

using namespace muster;

namespace {

constexpr std::size_t entry_bytes = 10'000;

/// It has room for four entries.
struct small_budget {
  static constexpr std::size_t bytes = 4 * entry_bytes + entry_bytes / 2;
  const render_cache::usage before = render_cache::total_usage();

  small_budget() { render_cache::set_budget(bytes); }
  ~small_budget() { render_cache::set_budget(render_cache::default_budget); }
};

void fill(const render_cache& cache, char with = 'x') {
  cache.keep(0, std::string(entry_bytes, with));
}

} // namespace

TEST_CASE_FIXTURE(small_budget,
                  "render cache: what is read stays within the budget") {
  std::array<render_cache, 20> all;
  for (const auto& each : all) {
    fill(each);
    CHECK(all[0].find(0));
    CHECK(render_cache::total_usage().bytes <= bytes);
  }
  CHECK_FALSE(all[1].find(0));
  CHECK(all.back().find(0));
  CHECK(render_cache::total_usage().evictions == before.evictions + 16);
}

TEST_CASE_FIXTURE(small_budget,
                  "render cache: replacing or destroying returns the bytes") {
  {
    const render_cache one;
    fill(one, 'a');
    const auto used = render_cache::total_usage().bytes;
    fill(one, 'b');
    CHECK(render_cache::total_usage().bytes == used);
    CHECK(one.find(0)->front() == 'b');
    CHECK_FALSE(one.find(1));
  }
  CHECK(render_cache::total_usage().bytes == before.bytes);
}

TEST_CASE_FIXTURE(small_budget,
                  "render cache: a few entries above the budget can stay") {
  std::array<render_cache, 3> large;
  for (const auto& each : large)
    each.keep(0, std::string(2 * bytes, 'x'));
  const render_cache small;
  fill(small);
  CHECK(render_cache::total_usage().evictions == before.evictions);
  CHECK(render_cache::total_usage().bytes > 6 * bytes);
  std::array<render_cache, 4> others;
  for (const auto& each : others)
    fill(each);
  CHECK(render_cache::total_usage().bytes <= bytes);
}

TEST_CASE_FIXTURE(small_budget,
                  "render cache: rendering does not evict its own source") {
  std::array<render_cache, 3> others;
  const render_cache outer;
  for (const auto& each : others)
    fill(each);
  const auto source = std::make_shared<const render_cache>();
  outer.keep(0, source, entry_bytes);
  for (const auto& each : others)
    CHECK(each.find(0));
  fill(*source);
  CHECK(outer.find<render_cache>(0) == source);
}

TEST_CASE_FIXTURE(small_budget,
                  "render cache: an evicted object can own a cache itself") {
  const render_cache outer;
  auto inner = std::make_shared<const render_cache>();
  outer.keep(0, inner, entry_bytes);
  fill(*inner);
  const std::weak_ptr<const render_cache> watched = inner;
  inner.reset();
  std::array<render_cache, 5> others;
  for (const auto& each : others)
    fill(each);
  CHECK(watched.expired());
}

TEST_CASE_FIXTURE(small_budget,
                  "render cache: threads read, write, evict and destroy") {
  std::atomic<int> wrong{0};
  {
    std::array<render_cache, 8> shared;
    const auto work = [&](std::size_t start) {
      for (auto n = start; n < start + 2'000; ++n) {
        const auto letter = static_cast<char>('a' + n % shared.size());
        const auto& cache = shared[n % shared.size()];
        if (const auto kept = cache.find(0); !kept)
          fill(cache, letter);
        else if (kept->back() != letter)
          ++wrong;
        fill(render_cache());
      }
    };
    std::vector<std::jthread> threads;
    threads.reserve(3);
    for (std::size_t n = 0; n < 3; ++n)
      threads.emplace_back(work, n);
  }
  CHECK(wrong == 0);
  CHECK(render_cache::total_usage().bytes == before.bytes);
}
