// The small types that the records of instances are made of.
#include <doctest/doctest.h>

#include <map>
#include <memory>
#include <random>
#include <string>
#include <vector>

#include "actors/core/base/compact_string.hpp"
#include "actors/core/base/on_demand.hpp"
#include "actors/core/base/pointer_list.hpp"
#include "actors/core/distro/key_pool.hpp"
#include "actors/core/naming/view.hpp"

using namespace muster;

TEST_CASE("an instance's record has 64 bytes, and its entry in a list 64") {
  CHECK(sizeof(naming::instance) == 64);
  CHECK(sizeof(naming::hosted_instance) == 64);
}

TEST_CASE("compact string: any bytes survive copies and moves, at any length") {
  for (std::size_t size = 0; size < 40; ++size) {
    CAPTURE(size);
    std::string text(size, '\0');
    for (std::size_t n = 1; n < size; ++n)
      text[n] = static_cast<char>(n * 37);
    compact_string first = text;
    const auto copy = first;
    const auto moved = std::move(first);
    first = "something else entirely";
    const compact_address address = text;
    CHECK(copy.view() == text);
    CHECK(moved.view() == text);
    CHECK(address.view() == text);
    CHECK(copy.empty() == text.empty());
    CHECK(address == copy);
    CHECK(copy < text + "x");
    CHECK("<" + copy + '>' == "<" + text + '>');
    CHECK((copy.view().data() == moved.view().data()) == (size >= 8));
  }
}

TEST_CASE("compact string: equal texts that arrive separately are shared") {
  const std::string id = "1700000000000_10.0.0.1_50000";
  CHECK(intern(id).view().data() == intern(id).view().data());
  for (int n = 0; n < 5'000; ++n)
    REQUIRE(intern(id + std::to_string(n)) == id + std::to_string(n));
}

TEST_CASE("metadata: it behaves like a map, at each width of its offsets") {
  using entries = std::vector<naming::metadata_map::value_type>;
  std::mt19937 random(1);
  for (const std::size_t longest : {3U, 40U, 300U, 20'000U}) {
    std::map<std::string, std::string> expected;
    naming::metadata_map map;
    for (int step = 0; step < 100; ++step) {
      const auto key =
          std::string(random() % 3, '\xFF') + std::string(random() % 4, '\0');
      const std::string value(random() % longest, static_cast<char>(step));
      REQUIRE(map.contains(key) == expected.contains(key));
      const auto before = map;
      const bool is_same = expected.contains(key) && expected[key] == value;
      map.set(key, expected[key] = value);
      REQUIRE((map == before) == is_same);
      REQUIRE(map.get(key) == value);
      REQUIRE(map.size() == expected.size());
      REQUIRE(map == naming::metadata_map::copy_of(expected));
      const bool has_same_entries =
          entries(map.begin(), map.end())
          == entries(expected.begin(), expected.end());
      REQUIRE(has_same_entries);
    }
  }
}

TEST_CASE("metadata: sizes at the limits of an offset's width") {
  for (const std::size_t limit : {255U, 65'535U})
    for (auto size = limit - 24; size <= limit + 4; ++size) {
      const std::string value(size, 'v');
      const naming::metadata_map map{{"a", value}, {"b", "last"}};
      REQUIRE(map.size() == 2);
      REQUIRE(map.get("a") == value);
      REQUIRE(map.get("b") == "last");
    }
}

TEST_CASE("metadata: the last entry of a key counts, and a key can be empty") {
  const naming::metadata_map map{{"b", "1"}, {"", ""}, {"b", "2"}};
  CHECK(map == naming::metadata_map{{"", ""}, {"b", "2"}});
  CHECK(map.contains(""));
  CHECK_FALSE(map.contains("a"));
  CHECK_FALSE(naming::metadata_map{{"", ""}}.empty());
}

TEST_CASE("an instance without a custom ID has the ID that Nacos gives it") {
  const key_view service{"public", "g", "s"};
  naming::instance one;
  one.ip = "10.0.0.1";
  one.port = 80;
  const std::string expected = "10.0.0.1#80#DEFAULT#g@@s";
  CHECK(id_of(one, service) == expected);
  CHECK(is_default_id(expected, one, service));
  CHECK_FALSE(is_default_id(expected + "x", one, service));
  CHECK_FALSE(is_default_id("10.0.0.1#8#DEFAULT#g@@s", one, service));
  CHECK_FALSE(is_default_id("", one, service));
  one.custom_id = "own";
  CHECK(id_of(one, service) == "own");
}

TEST_CASE("pointer list: it grows beyond one element and shrinks again") {
  using pointers = std::vector<std::shared_ptr<int>>;
  pointers all;
  pointer_list<int> list;
  for (int n = 0; n < 3; ++n) {
    list.push_back(all.emplace_back(std::make_shared<int>(n)));
    CHECK(pointers(list.begin(), list.end()) == all);
  }
  for (; !all.empty(); all.pop_back()) {
    CHECK(pointers(list.begin(), list.end()) == all);
    list.remove(all.back());
  }
  CHECK(list.empty());
}

TEST_CASE("a part on demand is allocated by a change, and not by a read") {
  on_demand<std::vector<int>> part;
  CHECK(part->empty());
  CHECK_FALSE(part.is_allocated());
  part.edit().push_back(1);
  CHECK(*part == std::vector{1});
  part.reset();
  CHECK(part->empty());
}

TEST_CASE("key pool: it shares keys that are in use, and forgets the others") {
  distro::key_pool pool;
  const auto held = pool.share({"public", "g", "held"});
  for (int n = 0; n < 10'000; ++n)
    pool.share({"public", "g", std::to_string(n)});
  CHECK(pool.size() < 100);
  CHECK(pool.share({"public", "g", "held"}) == held);
}
