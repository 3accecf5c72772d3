#include "actors/api/service_directory.hpp"

#include <atomic>
#include <mutex>
#include <set>
#include <shared_mutex>
#include <unordered_set>

#include "actors/core/model/cached_key_hash.hpp"

namespace muster::api {

namespace {
namespace slots {

using pointer = std::shared_ptr<service_slot>;

key_view name_of(const key_view& key) { return key; }
key_view name_of(const pointer& slot) { return slot->key().view(); }

struct hash {
  using is_transparent = void;
  std::size_t operator()(const auto& one) const {
    return cached_key_hash{}(name_of(one));
  }
};

struct equal {
  using is_transparent = void;
  bool operator()(const auto& a, const auto& b) const {
    return name_of(a) == name_of(b);
  }
};

} // namespace slots
} // namespace

struct service_directory::shard {
  mutable std::shared_mutex mutex;
  std::unordered_set<slots::pointer, slots::hash, slots::equal> map;
  /// Its own cache line, because readers write to the mutex.
  alignas(64) std::atomic<std::size_t> size{0};
};

service_directory::service_directory()
  : shards_(std::make_unique<std::array<shard, shard_count>>()) {
  // nop
}

service_directory::~service_directory() = default;

std::shared_ptr<service_slot>
service_directory::find(const key_view& key) const {
  const auto& s = (*shards_)[key_hash{}(key) % shard_count];
  const std::shared_lock lock(s.mutex);
  const auto it = s.map.find(key);
  return it == s.map.end() ? nullptr : *it;
}

std::shared_ptr<service_slot>
service_directory::insert(const service_key& key) {
  auto& s = (*shards_)[key_hash{}(key) % shard_count];
  const std::unique_lock lock(s.mutex);
  if (const auto known = s.map.find(key.view()); known != s.map.end())
    return *known;
  auto slot = std::make_shared<service_slot>(key);
  auto view = std::make_shared<naming::service_view>();
  view->key = key;
  slot->publish(std::move(view));
  s.map.insert(slot);
  s.size = s.map.size();
  return slot;
}

void service_directory::erase(const service_key& key) {
  auto& s = (*shards_)[key_hash{}(key) % shard_count];
  const std::unique_lock lock(s.mutex);
  if (const auto known = s.map.find(key.view()); known != s.map.end())
    s.map.erase(known);
  s.size = s.map.size();
}

std::vector<std::shared_ptr<service_slot>>
service_directory::in_space(std::string_view space) const {
  std::vector<std::shared_ptr<service_slot>> found;
  for (const auto& s : *shards_) {
    const std::shared_lock lock(s.mutex);
    for (const auto& slot : s.map)
      if (slot->key().space == space)
        found.push_back(slot);
  }
  return found;
}

std::vector<std::string> service_directory::spaces() const {
  std::set<std::string> found;
  for (const auto& s : *shards_) {
    const std::shared_lock lock(s.mutex);
    for (const auto& slot : s.map)
      found.insert(slot->key().space);
  }
  return {found.begin(), found.end()};
}

std::size_t service_directory::size() const noexcept {
  std::size_t n = 0;
  for (const auto& s : *shards_)
    n += s.size.load(std::memory_order_relaxed);
  return n;
}

} // namespace muster::api
