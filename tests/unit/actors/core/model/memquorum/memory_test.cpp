#include <doctest/doctest.h>

#include <fnmatch.h>

#include <map>
#include <random>
#include <string>
#include <vector>

#include "actors/core/model/memquorum/domain.hpp"
#include "actors/core/model/memquorum/glob.hpp"
#include "tests/harness/support/map_state.hpp"

using namespace muster;
using namespace muster::model::memory;
using model::memory_domain;
using pb::memory::Change;
using pb::memory::Found;
using pb::memory::Read;

namespace {

struct shard {
  test::map_state state;
  log_index index;
  std::uint64_t time_ms = 1;
  std::size_t pages = 0;

  model::outcome apply(const Change& what) {
    REQUIRE(memory_domain::check(what));
    index = index.next();
    return memory_domain::apply({time_ms, partition_id{1}, index, state}, what)
        .result;
  }

  Found read(const Read& what) const {
    Found out;
    memory_domain::query(state, what, out);
    return out;
  }

  bool write(const std::string& user, const std::string& key,
             const std::optional<std::string>& value) {
    Change what;
    what.mutable_write()->set_user(user);
    what.mutable_write()->set_key(key);
    if (value)
      what.mutable_write()->set_value(*value);
    return apply(what).existed;
  }

  std::optional<std::string> get(const std::string& user,
                                 const std::string& key) const {
    Read what;
    what.mutable_value()->set_user(user);
    what.mutable_value()->set_key(key);
    const auto found = read(what);
    return found.has_value() ? std::optional(found.value()) : std::nullopt;
  }

  std::vector<std::string> list(const std::string& user,
                                const std::string& pattern) {
    Read what;
    what.mutable_keys()->set_user(user);
    what.mutable_keys()->set_pattern(pattern);
    std::vector<std::string> out;
    pages = 0;
    do {
      const auto page = read(what);
      out.insert(out.end(), page.keys().begin(), page.keys().end());
      what.mutable_keys()->set_from(page.next_key());
      ++pages;
    } while (!what.keys().from().empty());
    return out;
  }

  model::outcome append(const std::string& topic, const std::string& value,
                        std::optional<std::uint64_t> at = {}) {
    Change what;
    what.mutable_append()->set_topic(topic);
    what.mutable_append()->mutable_entry()->set_value(value);
    if (at)
      what.mutable_append()->set_at(*at);
    return apply(what);
  }

  Found entries(const std::string& topic, std::uint64_t from,
                std::uint32_t count) const {
    Read what;
    what.mutable_entries()->set_topic(topic);
    what.mutable_entries()->set_from(from);
    what.mutable_entries()->set_count(count);
    return read(what);
  }

  model::outcome turn(const std::string& group, std::uint64_t member,
                      std::uint64_t next = 0, bool leaves = false) {
    Change what;
    what.mutable_turn()->set_group(group);
    what.mutable_turn()->set_member(member);
    what.mutable_turn()->set_next(next);
    what.mutable_turn()->set_leaves(leaves);
    return apply(what);
  }
};

bool fits(std::string_view pattern, std::string_view text) {
  std::size_t steps = 0;
  return glob(pattern).matches(text, steps);
}

std::string draw(std::mt19937& random, const std::vector<std::string>& parts,
                 std::size_t most) {
  std::string out;
  for (auto left = 1 + random() % most; left > 0; --left)
    out += parts[random() % parts.size()];
  return out;
}

} // namespace

TEST_CASE("users are in the shards that a JVM computes") {
  struct known {
    std::string_view user;
    std::int32_t hash;
    std::uint32_t of_16, of_10;
  };
  constexpr known all[] = {
      {"", 0, 0, 0},
      {"a", 97, 1, 7},
      {"test", 3556498, 2, 8},
      {"user123", -147178873, 7, 7},
      {"user456", -147175894, 10, 6},
      {"user789", -147172915, 13, 5},
      {"alice", 92903040, 0, 0},
      {"bob", 97717, 5, 7},
      {"carol", 94431409, 1, 9},
      {"default", 1544803905, 1, 5},
      {"unknown", -284840886, 10, 4},
      {"123", 48690, 2, 0},
      {"456", 51669, 5, 9},
      {"polygenelubricants", -2147483648, 0, 2},
      {"user-1", -836031825, 15, 5},
      {"user_42", -147134606, 2, 4},
      {"用户", 954895, 15, 5},
      {"🙂", 1772965, 5, 5},
      {"tenant-a", -1306694658, 14, 2},
      {"hello world", 1794106052, 4, 2},
      {"Zürich", -1482116162, 14, 8},
      {"node-1", -1040172250, 6, 0},
      {"user:123", -267310589, 3, 1},
  };
  for (const auto& each : all) {
    CAPTURE(each.user);
    CHECK(java_hash(each.user) == each.hash);
    CHECK(shard_of(each.user, 16) == each.of_16);
    CHECK(shard_of(each.user, 10) == each.of_10);
  }
  CHECK(java_hash("\xFF") == 0xFFFD);
}

TEST_CASE("one rule finds the user in a key") {
  CHECK(split_key("user:123:a:b") == owned_key{"123", "a:b"});
  CHECK(split_key("user:123") == owned_key{"123", "user:123"});
  CHECK(split_key("user:123:") == owned_key{"123", "user:123:"});
  CHECK(split_key("user:") == owned_key{"user", "user:"});
  CHECK(split_key("user::k") == owned_key{"user", ":k"});
  CHECK(split_key("a:b") == owned_key{"a", "b"});
  CHECK(split_key(":b") == owned_key{":b", ":b"});
  CHECK(split_key("plain") == owned_key{"plain", "plain"});
  CHECK(split_key("") == owned_key{"default", "unknown"});
}

TEST_CASE("names and values have limits") {
  const std::string longest(key_bytes_max, 'k');
  CHECK(check_key("u", longest));
  CHECK_FALSE(check_key("u", longest + "k"));
  CHECK_FALSE(check_key(std::string(name_bytes_max + 1, 'u'), "k"));
  CHECK_FALSE(check_key("", "k"));
  CHECK_FALSE(check_key("u", "\xFF"));
  CHECK(check_value(std::string(value_bytes_max, 'v')));
  CHECK_FALSE(check_value(std::string(value_bytes_max + 1, 'v')));
  CHECK_FALSE(memory_domain::check({}));
}

TEST_CASE("patterns count characters, and take what is broken as it stands") {
  CHECK(fits("?", "🙂"));
  CHECK(fits("Z[ä-ü]rich", "Zürich"));
  CHECK(fits("a[", "a["));
  CHECK(fits("a\\", "a\\"));
  CHECK(fits("[]]", "]"));
  CHECK(fits("[a-]", "-"));
  CHECK_FALSE(fits("\\*", "a"));
  CHECK(glob("a\\*b?c").prefix() == "a*b");
}

TEST_CASE("no pattern takes more than the product of the lengths") {
  std::string pattern;
  while (pattern.size() + 3 <= name_bytes_max)
    pattern += "*a";
  pattern += "b";
  const std::string text(key_bytes_max, 'a');
  for (const auto& each : {pattern, "*" + std::string(250, 'a') + "b"}) {
    std::size_t steps = 0;
    CHECK_FALSE(glob(each).matches(text, steps));
    CHECK(steps <= 2 * each.size() * text.size());
  }
}

TEST_CASE("a shard behaves like a map with fnmatch") {
  const std::vector<std::string> letters{"a", "b", ":", "*"};
  const std::vector<std::string> signs{"a", "b",     ":",    "*",   "*",
                                       "?", "[a-b]", "[!a]", "\\*", "[*:]"};
  for (const unsigned seed : {1U, 2U, 3U}) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    shard s;
    std::map<std::string, std::map<std::string, std::string>> oracle;
    for (int step = 0; step < 4'000; ++step) {
      const auto user = draw(random, letters, 2);
      const auto key = draw(random, letters, 4);
      auto& own = oracle[user];
      if (random() % 3 == 0) {
        REQUIRE(s.write(user, key, {}) == (own.erase(key) == 1));
      } else if (random() % 2 == 0) {
        own[key] = random() % 4 == 0 ? "" : std::to_string(step);
        s.write(user, key, own[key]);
      }
      REQUIRE(s.get(user, key)
              == (own.contains(key) ? std::optional(own[key]) : std::nullopt));
      const auto pattern = draw(random, signs, 4);
      std::vector<std::string> wanted;
      for (const auto& [name, _] : own)
        if (fnmatch(pattern.c_str(), name.c_str(), 0) == 0)
          wanted.push_back(name);
      CAPTURE(pattern);
      REQUIRE(s.list(user, pattern) == wanted);
    }
  }
}

TEST_CASE("many keys come in pages, and a prefix spares the others") {
  shard s;
  for (int n = 0; n < 25'000; ++n)
    s.write("u", "k" + std::to_string(n), "");
  CHECK(s.list("u", "*").size() == 25'000);
  CHECK(s.pages > 1);
  s.state.visited = 0;
  CHECK(s.list("u", "k2499?").size() == 10);
  CHECK(s.state.visited <= 12);
}

TEST_CASE("an entry at an offset is stored once, and leaves no gap") {
  shard s;
  CHECK(s.append("t", "a", 1).code == errc::aborted);
  CHECK(s.state.rows.empty());
  CHECK_FALSE(s.append("t", "a", 0).existed);
  CHECK(s.append("t", "a", 0).existed);
  CHECK(s.append("t", "b", 0).code == errc::aborted);
  CHECK(s.append("t", "b").id == 1);
  CHECK(s.append("u", "c").id == 0);
  CHECK(s.entries("t", 0, 10).entries_size() == 2);
  CHECK(s.entries("t", 2, 10).entries().empty());
}

TEST_CASE("a stream keeps its newest entries") {
  shard s;
  SUBCASE("by count") {
    for (std::uint64_t n = 0; n < memory_domain::stream_entries_max + 5; ++n)
      s.append("t", std::to_string(n));
    const auto found = s.entries("t", 0, 1'000'000);
    CHECK(found.stream().first() == 5);
    CHECK(found.entries(0).value() == "5");
    CHECK(found.entries_size() == memory_domain::page_entries_max);
    CHECK(s.state.rows.size() == memory_domain::stream_entries_max + 2);
  }
  SUBCASE("by bytes") {
    for (int n = 0; n < 20; ++n)
      s.append("t", std::string(value_bytes_max, 'v'));
    const auto found = s.entries("t", 0, 10);
    CHECK(found.stream().first() == 4);
    CHECK(found.entries_size() == 1);
  }
}

TEST_CASE("a topic is deleted in batches, and leaves no row") {
  shard s;
  model::activate_set(s.state, memory_domain::drop_command_set);
  s.append("other", "kept");
  const auto before = s.state.rows;
  for (std::uint64_t n = 0; n < memory_domain::dropped_at_once_max + 2; ++n)
    s.append("", "x");
  s.turn("readers", 1);
  CHECK(s.turn("readers", 1, 7).id == 7);
  Change drop;
  drop.mutable_drop();
  CHECK(memory_domain::command_set_of(drop) == memory_domain::drop_command_set);
  CHECK(s.apply(drop).id == 2);
  CHECK(s.apply(drop).existed);
  CHECK((s.state.rows == before));
  CHECK_FALSE(s.apply(drop).existed);
  // The member's position was one in the deleted stream.
  CHECK(s.turn("readers", 1, 7).id == 0);
}

TEST_CASE("the offsets of one Kafka topic are deleted") {
  shard s;
  const auto consume = [&s](const std::string& topic, int partition) {
    Change change;
    change.mutable_consumed()->mutable_through()->set_topic(topic);
    change.mutable_consumed()->mutable_through()->set_partition(partition);
    s.apply(change);
  };
  consume("older", 0);
  const auto before = s.state.rows;
  consume("old", 0);
  consume("old", 1);
  Change drop;
  drop.set_drop_positions("old");
  CHECK(memory_domain::command_set_of(drop) == memory_domain::drop_command_set);
  CHECK(s.apply(drop).existed);
  CHECK((s.state.rows == before));
  CHECK_FALSE(s.apply(drop).existed);
}

TEST_CASE("a group serves one member at a time") {
  shard s;
  CHECK(s.turn("g", 1, 7).id == 7);
  s.time_ms += memory_domain::group_lease_ms - 1;
  CHECK(s.turn("g", 2).code == errc::aborted);
  CHECK(s.turn("other", 2).id == 0);
  s.time_ms += 1;
  CHECK(s.turn("g", 2).id == 7);
  CHECK(s.turn("g", 1, 9, true).code == errc::aborted);
  CHECK(s.turn("g", 2, 8, true).code == errc::ok);
  CHECK(s.turn("g", 1, 7).id == 8);
}

TEST_CASE("topics and groups are bounded, and old groups make room") {
  shard s;
  for (std::uint64_t n = 0; n < memory_domain::streams_max; ++n)
    REQUIRE(s.append(std::to_string(n), "v").code == errc::ok);
  CHECK(s.append("more", "v").code == errc::resource_exhausted);
  CHECK(s.append("0", "v").code == errc::ok);
  for (std::uint64_t n = 0; n < memory_domain::groups_max; ++n)
    REQUIRE(s.turn(std::to_string(n), 1, 3).code == errc::ok);
  s.time_ms += memory_domain::group_kept_ms - 1;
  CHECK(s.turn("more", 1).code == errc::resource_exhausted);
  CHECK(s.turn("0", 1).id == 3);
  s.time_ms += 1;
  CHECK(s.turn("more", 1).code == errc::ok);
  CHECK(s.turn("0", 1).id == 3);
  CHECK(s.turn("1", 1).id == 0);
}
