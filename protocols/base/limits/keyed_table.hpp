#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <limits>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <unordered_map>

#include "actors/core/base/invariant.hpp"

namespace muster::common {

/// For a table whose owner removes every entry and limits their number itself.
inline constexpr std::size_t no_eviction =
    std::numeric_limits<std::size_t>::max();

template <class Key>
using lookup_key =
    std::conditional_t<std::is_same_v<Key, std::string>, std::string_view, Key>;

/// Per-key state that a request needs at once on whichever thread it runs, such
/// as a token bucket or a cache entry. It is thread-safe.
///
/// Beyond `keys_max`, the least recently updated key is evicted. The limit
/// applies per shard, so eviction may begin slightly earlier. With one shard,
/// the limit and the order are exact.
///
/// Callbacks run with the key's shard locked. They must be short and must not
/// use the same table.
template <class Key, class Value, class Hash = std::hash<lookup_key<Key>>>
class keyed_table {
public:
  explicit keyed_table(std::size_t keys_max, std::size_t shards = 64)
      : shard_keys_max_(keys_max / shards), shard_count_(shards),
        shards_(std::make_unique<shard[]>(shards)) {
    MUSTER_INVARIANT(shard_keys_max_ > 0, "a shard without keys");
  }

  /// Returns `change(std::optional<Value>&)`. The optional is empty for an
  /// unknown key, and leaving it empty removes the key.
  template <class Change>
  auto update(lookup_key<Key> key, const Change& change) {
    auto& in = shard_of(key);
    const std::lock_guard lock(in.mutex);
    const trim_on_exit trim{in, shard_keys_max_};
    return change(in.make_newest(key).value);
  }

  /// Returns `use(const Value*)`, which gets null for an unknown key.
  template <class Use>
  auto read(lookup_key<Key> key, const Use& use) const {
    const auto& in = shard_of(key);
    const std::lock_guard lock(in.mutex);
    const auto found = in.index.find(key);
    const Value* const value =
        found == in.index.end() ? nullptr : &*found->second->value;
    return use(value);
  }

  /// Calls `use(const Value&)` for all entries, one shard at a time.
  template <class Use>
  void for_each(const Use& use) const {
    for_shards([&use](const shard& in) {
      for (const auto& each : in.entries)
        use(*each.value);
    });
  }

  /// Removes the entries for which `is_done(Value&)` returns true.
  template <class Predicate>
  void erase_if(const Predicate& is_done) {
    for_shards([&is_done](shard& in) {
      for (auto at = in.entries.begin(); at != in.entries.end();)
        at = is_done(*at->value) ? in.erase(at) : std::next(at);
    });
  }

  /// The same for each shard's oldest entries, up to the first that stays.
  template <class Predicate>
  void erase_oldest_while(const Predicate& is_done) {
    for_shards([&is_done](shard& in) {
      while (!in.entries.empty() && is_done(*in.entries.front().value))
        in.erase(in.entries.begin());
    });
  }

  std::size_t size() const {
    std::size_t count = 0;
    for_shards([&count](const shard& in) { count += in.entries.size(); });
    return count;
  }

private:
  struct entry {
    explicit entry(lookup_key<Key> name) : key(name) {}
    const Key key;
    std::optional<Value> value; ///< empty only during `update`
  };
  using entry_list = std::list<entry>;

  struct alignas(64) shard {
    using position = typename entry_list::iterator;

    entry& make_newest(lookup_key<Key> key) {
      if (const auto found = index.find(key); found != index.end()) {
        entries.splice(entries.end(), entries, found->second);
      } else {
        entry_list added; // `entries` stays unchanged if the index throws
        added.emplace_back(key);
        index.emplace(added.front().key, added.begin());
        entries.splice(entries.end(), added);
      }
      return entries.back();
    }
    position erase(position at) {
      index.erase(at->key);
      return entries.erase(at);
    }

    /// Every event loop updates the same keys and needs the result at once. An
    /// actor would add a round trip to each request.
    mutable std::mutex mutex;
    entry_list entries; ///< least recently updated first
    std::unordered_map<lookup_key<Key>, position, Hash> index;
  };

  /// Ends an update, also if its callback throws.
  struct trim_on_exit {
    shard& in;
    std::size_t keys_max;
    ~trim_on_exit() {
      if (!in.entries.back().value)
        in.erase(std::prev(in.entries.end()));
      else if (in.entries.size() > keys_max)
        in.erase(in.entries.begin());
    }
  };

  shard& shard_of(lookup_key<Key> key) const {
    // The hash of a pointer is its address, whose low bits are all the same.
    constexpr std::uint64_t golden_ratio = 0x9E3779B97F4A7C15;
    return shards_[(Hash{}(key)*golden_ratio >> 32U) % shard_count_];
  }

  template <class Use>
  void for_shards(const Use& use) const {
    for (std::size_t i = 0; i < shard_count_; ++i) {
      const std::lock_guard lock(shards_[i].mutex);
      use(shards_[i]);
    }
  }

  const std::size_t shard_keys_max_;
  const std::size_t shard_count_;
  const std::unique_ptr<shard[]> shards_;
};

} // namespace muster::common
