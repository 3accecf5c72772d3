// A set that never changes, against a map.
#include <doctest/doctest.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <random>
#include <ranges>
#include <set>
#include <string>

#include "actors/core/base/named_set.hpp"
#include "actors/core/base/shared_list.hpp"
#include "actors/core/base/shared_map.hpp"

using namespace muster;

namespace {

struct thing {
  std::string name;
  unsigned value = 0;
};
using things = named_set<thing>;
using expected_things = std::map<std::string, unsigned>;

expected_things content(const things& of, std::string_view from = {}) {
  expected_things out;
  std::string last;
  of.visit(from, [&](const thing& each) {
    CHECK((out.empty() || last < each.name));
    last = each.name;
    out[each.name] = each.value;
    return true;
  });
  return out;
}

} // namespace

TEST_CASE("named set: changes of any size do what they do to a map") {
  constexpr unsigned names_max = 2'000;
  for (unsigned seed = 1; seed <= 5; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    things set;
    expected_things expected;
    for (unsigned round = 0; round < 60; ++round) {
      things::changes changes;
      // Some rounds bring many, some take most of them away.
      for (auto left = random() % (round % 10 == 0 ? 1'500 : 5); left > 0;
           --left) {
        auto name = std::to_string(random() % names_max);
        if (random() % 10 < (round % 20 == 10 ? 9 : 3)) {
          changes[name] = nullptr;
          expected.erase(name);
        } else {
          changes[name] = std::make_shared<const thing>(thing{name, round});
          expected[name] = round;
        }
      }
      const auto before = set;
      const auto was = content(before);
      set = set.with(changes);
      REQUIRE(content(set) == expected);
      CHECK(set.size() == expected.size());
      CHECK(set.empty() == expected.empty());
      CHECK(content(before) == was);
    }
    for (unsigned n = 0; n < names_max; ++n) {
      const auto name = std::to_string(n);
      const auto found = set.find(name);
      REQUIRE((found != nullptr) == expected.contains(name));
      if (found)
        CHECK(found->value == expected[name]);
    }
    const std::string middle = "5";
    CHECK(content(set, middle)
          == expected_things(expected.lower_bound(middle), expected.end()));
  }
}

TEST_CASE("named set: iteration can stop early") {
  const auto set =
      things{}.with({{"a", std::make_shared<const thing>(thing{"a", 1})},
                     {"b", std::make_shared<const thing>(thing{"b", 2})}});
  unsigned seen = 0;
  set.visit({}, [&](const thing& each) {
    seen = each.value;
    return false;
  });
  CHECK(seen == 1);
  CHECK(content(things{}).empty());
  CHECK(things{}.find("a") == nullptr);
}

namespace {

/// Counts how often it is copied.
struct counted_number {
  static inline std::size_t copies = 0;
  unsigned value = 0;

  explicit counted_number(unsigned of) : value(of) {}
  counted_number(const counted_number& other) : value(other.value) { ++copies; }
  counted_number& operator=(const counted_number& other) {
    return *this = counted_number(other);
  }
  counted_number(counted_number&&) noexcept = default;
  counted_number& operator=(counted_number&&) noexcept = default;
};

struct dated_thing {
  std::string name;
  std::uint64_t index = 0;
  std::uint64_t changed_at() const { return index; }
};

static_assert(std::ranges::random_access_range<shared_list<int>>);
static_assert(std::ranges::random_access_range<shared_map<int>>);

} // namespace

TEST_CASE("shared list: copies keep their content, and differences add up") {
  std::mt19937 random(1);
  shared_list<unsigned> list;
  std::set<unsigned> expected;
  for (unsigned round = 0; round < 80; ++round) {
    const auto before = list;
    auto replayed = expected;
    const bool shrinks = round % 40 >= 20;
    for (auto left = random() % (round % 4 == 0 ? 2'000 : 4); left > 0;
         --left) {
      const auto value = static_cast<unsigned>(random() % 5'000);
      const auto at =
          list.partition_point([&](unsigned one) { return one < value; });
      if (shrinks && !list.empty()) {
        const auto index = at.index() % list.size();
        expected.erase(list[index]);
        list.erase(index);
      } else if (expected.insert(value).second) {
        list.insert(at.index(), value);
      } else {
        list.replace(at.index(), value);
      }
    }
    REQUIRE(std::ranges::equal(list, expected));
    REQUIRE(std::ranges::equal(list | std::views::reverse,
                               expected | std::views::reverse));
    REQUIRE(std::ranges::equal(before, replayed));
    list.compare_with(before, std::less<>{},
                      [&](const unsigned* was, const unsigned* is) {
                        if (was)
                          replayed.erase(*was);
                        if (is)
                          replayed.insert(*is);
                      });
    REQUIRE(replayed == expected);
  }
}

TEST_CASE("shared list: a change copies and compares only a few elements") {
  shared_list<counted_number> list;
  for (unsigned n = 0; n < 20'000; ++n)
    list.push_back(counted_number(2 * n));
  counted_number::copies = 0;
  const auto before = list;
  list.insert(10'001, counted_number(20'001));
  CHECK(counted_number::copies <= 32);
  std::size_t visited = 0;
  std::size_t added = 0;
  list.compare_with(
      before, [](const auto& a, const auto& b) { return a.value < b.value; },
      [&](const counted_number* was, const counted_number*) {
        ++visited;
        added += was == nullptr ? 1U : 0U;
      });
  CHECK(added == 1);
  CHECK(visited <= 33);
}

TEST_CASE("named set: the count and the newest change below a prefix") {
  std::mt19937 random(2);
  named_set<dated_thing>::changes all;
  for (unsigned n = 0; n < 3'000; ++n)
    all[std::to_string(n)] =
        std::make_shared<const dated_thing>(std::to_string(n), random());
  const auto set = named_set<dated_thing>{}.with(all);
  for (const char* prefix : {"", "1", "2", "29", "299", "2999", "7", "x"}) {
    std::uint64_t newest = 0;
    std::size_t count = 0;
    for (const auto& [name, one] : all)
      if (name.starts_with(prefix)) {
        newest = std::max(newest, one->index);
        ++count;
      }
    CHECK(set.newest_below(prefix) == newest);
    CHECK(set.count_below(prefix) == count);
  }
}
