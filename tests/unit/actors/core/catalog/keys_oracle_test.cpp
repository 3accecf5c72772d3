// Any operations on keys and sessions do what a naive reading says, and whoever
// waits for keys below a text sees its index rise with each change.
#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <map>
#include <random>
#include <string>
#include <string_view>

#include "tests/unit/actors/core/catalog/tables.hpp"

using namespace muster;
using namespace muster::test;

namespace {

using text = std::string;
constexpr std::uint64_t delay_ms = 20'000;

/// What the rules say, with maps and loops.
struct naive_keys {
  struct entry {
    text value;
    text session;
    std::uint64_t locks = 0;
    std::uint64_t modified = 0;
    bool operator==(const entry&) const = default;
  };
  std::map<text, entry> keys;
  std::map<text, bool> sessions; ///< whether its end deletes
  std::map<text, std::uint64_t> delays;

  bool put(const text& key, entry next, std::uint64_t index) {
    const auto was = keys.find(key);
    next.modified = was == keys.end() ? 0 : was->second.modified;
    if (was == keys.end() || !(was->second == next)) {
      next.modified = index;
      keys[key] = next;
    }
    return true;
  }

  /// False: refused.
  bool apply(const pb::KvOp& op, std::uint64_t index, std::uint64_t now_ms) {
    const auto was = keys.find(op.key());
    const bool known = was != keys.end();
    const auto held_by = known ? was->second.session : text{};
    const auto locks = known ? was->second.locks : 0;
    const auto modified = known ? was->second.modified : 0;
    switch (op.verb()) {
    case verb::CAS:
      if (op.index() != modified)
        return false;
      [[fallthrough]];
    case verb::SET:
      return put(op.key(), {op.value(), held_by}, index);
    case verb::LOCK:
      if (delays[op.key()] > now_ms || !sessions.contains(op.session())
          || (!held_by.empty() && held_by != op.session()))
        return false;
      return put(op.key(),
                 {op.value(), op.session(), locks + (held_by.empty() ? 1 : 0)},
                 index);
    case verb::UNLOCK:
      if (held_by.empty() || held_by != op.session())
        return false;
      return put(op.key(), {op.value(), "", locks}, index);
    case verb::DELETE_TREE:
      std::erase_if(keys, [&](const auto& each) {
        return each.first.starts_with(op.key());
      });
      return true;
    default:
      keys.erase(op.key());
      return true;
    }
  }

  void end(const text& session, std::uint64_t index, std::uint64_t now_ms) {
    const auto found = sessions.find(session);
    if (found == sessions.end())
      return;
    const bool deletes = found->second;
    sessions.erase(found);
    for (auto at = keys.begin(); at != keys.end();) {
      if (at->second.session != session) {
        ++at;
        continue;
      }
      delays[at->first] = now_ms + delay_ms;
      if (deletes) {
        at = keys.erase(at);
      } else {
        at->second.session.clear();
        at->second.modified = index;
        ++at;
      }
    }
  }
};

naive_keys::entry entry_of(const pb::KvRecord& r) {
  return {r.value(), r.session(), r.lock_index(), r.modify_index()};
}

/// What a reader of all keys below a text is told as their index.
std::uint64_t index_below(const state_reader& state, std::string_view prefix) {
  const auto forgotten =
      catalog::index_table::get(state, catalog::forgotten_keys);
  auto newest = forgotten ? forgotten->index() : 0;
  scan_prefix(state, catalog::kv_table::id, prefix, [&](auto, auto value) {
    newest = std::max(newest, catalog::kv_table::parse(value).modify_index());
    return true;
  });
  scan_prefix(state, catalog::tombstone_table::id, {},
              [&](std::string_view key, std::string_view value) {
                const auto grave = catalog::tombstone_table::parse(value);
                if (key.starts_with(prefix)
                    || (grave.is_tree() && prefix.starts_with(key)))
                  newest = std::max(newest, grave.index());
                return true;
              });
  return newest;
}

constexpr std::array prefixes{"", "a", "a/", "a/b", "b"};

/// All that is below each prefix, and its index.
struct reading {
  std::map<text, naive_keys::entry> keys;
  std::uint64_t index = 0;
};
std::array<reading, prefixes.size()> read_all(const catalog_tables& t) {
  std::array<reading, prefixes.size()> out;
  for (std::size_t n = 0; n < prefixes.size(); ++n) {
    scan_prefix(t.state, catalog::kv_table::id, prefixes.at(n),
                [&](std::string_view key, std::string_view value) {
                  out.at(n).keys[text(key)] =
                      entry_of(catalog::kv_table::parse(value));
                  return true;
                });
    out.at(n).index = index_below(t.state, prefixes.at(n));
  }
  return out;
}

struct chance {
  std::mt19937 random;

  std::size_t below(std::size_t end) { return random() % end; }
  text one_of(std::initializer_list<const char*> some) {
    return some.begin()[below(some.size())];
  }
  pb::TxnOp op(const naive_keys& now) {
    const auto what =
        std::array{
            verb::SET,    verb::SET,    verb::CAS,    verb::LOCK,
            verb::LOCK,   verb::UNLOCK, verb::DELETE, verb::DELETE_TREE,
            verb::UNLOCK, verb::SET,
        }
            .at(below(10));
    const auto key = one_of({"a", "a/", "a/b", "a/b/c", "ab", "b"});
    const auto known = now.keys.find(key);
    const auto index = known == now.keys.end() || below(3) == 0
                           ? below(2)
                           : known->second.modified;
    return kv_op(what, key, one_of({"", "1", "2"}), one_of({"s", "t", "u"}),
                 index);
  }
};

} // namespace

TEST_CASE("kv: random operations match a reference model") {
  std::size_t refused = 0;
  for (unsigned seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    chance by{std::mt19937(seed)};
    catalog_tables real;
    naive_keys naive;
    real.host("h");
    auto before = read_all(real);
    for (int n = 0; n < 250; ++n) {
      real.now_ms += by.below(20) == 0 ? 1'000'000 : by.below(9'000);
      const auto id = by.one_of({"s", "t", "u"});
      if (by.below(6) == 0) {
        const bool deletes = by.below(2) == 0;
        if (real.session(id, "h", delay_ms, deletes).code == errc::ok)
          naive.sessions[id] = deletes;
      } else if (by.below(8) == 0) {
        real.end(id);
        naive.end(id, real.index, real.now_ms);
      } else {
        catalog::forget_old_keys(real.next());
        const auto op = by.op(naive);
        CAPTURE(op.ShortDebugString());
        const auto done = real.txn(op);
        const bool fine = naive.apply(op.kv(), real.index, real.now_ms);
        REQUIRE(done.failures().empty() == fine);
        refused += fine ? 0 : 1;
      }
      const auto after = read_all(real);
      REQUIRE(after.front().keys == naive.keys);
      for (std::size_t p = 0; p < prefixes.size(); ++p) {
        CAPTURE(prefixes.at(p));
        REQUIRE(after.at(p).index >= before.at(p).index);
        if (after.at(p).keys != before.at(p).keys)
          REQUIRE(after.at(p).index > before.at(p).index);
      }
      before = after;
    }
  }
  CHECK(refused > 500);
}
