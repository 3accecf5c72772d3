#include "actors/api/config_index.hpp"

#include <list>
#include <mutex>
#include <shared_mutex>
#include <unordered_map>
#include <utility>

#include "actors/core/cluster/feed_position.hpp"
#include "actors/core/model/cached_key_hash.hpp"

namespace muster::api {

namespace {

/// What an entry costs beside the texts: map node, shared_ptr block, object.
constexpr std::size_t entry_overhead_bytes = 320;

std::size_t cost(const config_key& key, const config_snapshot_ptr& s) {
  std::size_t n = entry_overhead_bytes + 2 * key.data_id.size();
  if (!s)
    return n;
  if (s->formal)
    n += s->formal->content.size() + sizeof(config_version);
  for (const auto& gray : s->grays)
    n += gray->body.content.size() + sizeof(gray_version);
  return n;
}

struct entry {
  config_snapshot_ptr snapshot;
  /// Null unless the snapshot is a copy from another node.
  std::shared_ptr<const cluster::feed_position> position;
  log_index read_at;
  std::list<const config_key*>::iterator in_ring;
  std::size_t bytes = 0;
  /// Set by readers, cleared by the evicting writer (second chance), so that a
  /// read takes the shared lock only.
  std::atomic<bool> used{true};
};

} // namespace

struct config_index::shard {
  using map_type =
      std::unordered_map<config_key, entry, cached_key_hash, key_equal>;
  mutable std::shared_mutex mutex;
  map_type map;
  /// Entries in clock order; the hand is the front.
  std::list<const config_key*> ring;
  std::size_t bytes = 0;

  void erase(map_type::iterator it) {
    bytes -= it->second.bytes;
    ring.erase(it->second.in_ring);
    map.erase(it);
  }

  template <class Predicate>
  void erase_if(const Predicate& is_gone) {
    const std::unique_lock lock(mutex);
    for (auto it = map.begin(); it != map.end();)
      if (const auto one = it++; is_gone(one->first, one->second))
        erase(one);
  }

  void evict(std::size_t bytes_max) {
    auto chances = ring.size() * 2;
    while (bytes > bytes_max && ring.size() > 1 && chances-- > 0) {
      const auto* key = ring.front();
      const auto it = map.find(*key);
      if (it->second.used.exchange(false, std::memory_order_relaxed)) {
        ring.splice(ring.end(), ring, ring.begin());
        continue;
      }
      erase(it);
    }
  }

  /// The size of an entry that alone exceeds the shard's limit, or 0.
  std::size_t oversized_bytes(std::size_t bytes_max) const {
    const std::shared_lock lock(mutex);
    return bytes > bytes_max ? bytes : 0;
  }

  void drop_oversized(std::size_t bytes_max) {
    map_type old; // destroyed after the lock is gone
    const std::unique_lock lock(mutex);
    if (bytes <= bytes_max)
      return;
    old.swap(map);
    ring.clear();
    bytes = 0;
  }
};

config_index::config_index(std::size_t bytes_max)
  : shards_(std::make_unique<std::array<shard, shard_count>>()),
    shard_bytes_max_(bytes_max / shard_count) {
  // nop
}

config_index::~config_index() = default;

config_index::shard& config_index::shard_of(const key_view& key) const {
  return (*shards_)[key_hash{}(key) % shard_count];
}

std::optional<config_snapshot_ptr>
config_index::find(const key_view& key) const {
  const auto& s = shard_of(key);
  const std::shared_lock lock(s.mutex);
  const auto it = s.map.find(key);
  if (it == s.map.end())
    return std::nullopt;
  if (const auto& position = it->second.position;
      position && !position->is_current(it->second.read_at))
    return std::nullopt;
  auto& used = const_cast<std::atomic<bool>&>(it->second.used);
  if (!used.load(std::memory_order_relaxed))
    used.store(true, std::memory_order_relaxed);
  return it->second.snapshot;
}

void config_index::publish(const config_key& key,
                           config_snapshot_ptr snapshot) {
  publish_copy(key, {std::move(snapshot), {}}, nullptr);
}

std::optional<config_index::copy>
config_index::find_copy(const key_view& key,
                        const cluster::feed_position& position) const {
  const auto& s = shard_of(key);
  const std::shared_lock lock(s.mutex);
  const auto it = s.map.find(key);
  if (it == s.map.end() || it->second.position.get() != &position)
    return std::nullopt;
  return copy{it->second.snapshot, it->second.read_at};
}

void config_index::evict_copy(const key_view& key, log_index changed_at) {
  auto& s = shard_of(key);
  config_snapshot_ptr old; // destroyed after the lock is gone
  const std::unique_lock lock(s.mutex);
  const auto it = s.map.find(key);
  if (it == s.map.end() || !it->second.position
      || it->second.read_at >= changed_at)
    return;
  old = std::move(it->second.snapshot);
  s.erase(it);
}

void config_index::drop_copies(const cluster::feed_position& position) {
  for (auto& s : *shards_)
    s.erase_if([&](const config_key&, const entry& one) {
      return one.position.get() == &position;
    });
}

void config_index::publish_copy(
    const config_key& key, copy what,
    std::shared_ptr<const cluster::feed_position> position) {
  auto& s = shard_of(key.view());
  const auto bytes = cost(key, what.snapshot);
  // The replaced snapshot is destroyed after the lock is gone.
  config_snapshot_ptr old;
  std::unique_lock lock(s.mutex);
  const auto [it, fresh] = s.map.try_emplace(key);
  if (fresh)
    it->second.in_ring = s.ring.insert(s.ring.end(), &it->first);
  s.bytes += bytes - it->second.bytes;
  it->second.bytes = bytes;
  old = std::exchange(it->second.snapshot, std::move(what.snapshot));
  it->second.position = std::move(position);
  it->second.read_at = what.read_at;
  s.evict(shard_bytes_max_);
  lock.unlock();
  if (bytes <= shard_bytes_max_)
    return;
  // A shard keeps one entry of any size. All such entries together get as much
  // room as the whole index.
  const auto own = static_cast<std::size_t>(&s - shards_->data());
  auto oversized = bytes;
  for (std::size_t step = 1; step < shard_count; ++step) {
    auto& other = (*shards_)[(own + step) % shard_count];
    const auto other_bytes = other.oversized_bytes(shard_bytes_max_);
    if (oversized + other_bytes <= shard_bytes_max_ * shard_count)
      oversized += other_bytes;
    else if (other_bytes != 0)
      other.drop_oversized(shard_bytes_max_);
  }
}

void config_index::clear() {
  for (auto& s : *shards_) {
    const std::unique_lock lock(s.mutex);
    s.map.clear();
    s.ring.clear();
    s.bytes = 0;
  }
}

void config_index::drop(
    const std::function<bool(const config_key&)>& is_gone) {
  for (auto& s : *shards_)
    s.erase_if(
        [&](const config_key& key, const entry&) { return is_gone(key); });
}

std::size_t config_index::bytes() const noexcept {
  std::size_t n = 0;
  for (const auto& s : *shards_) {
    const std::shared_lock lock(s.mutex);
    n += s.bytes;
  }
  return n;
}

std::size_t config_index::size() const noexcept {
  std::size_t n = 0;
  for (const auto& s : *shards_) {
    const std::shared_lock lock(s.mutex);
    n += s.map.size();
  }
  return n;
}

} // namespace muster::api
