#include "actors/core/base/render_cache.hpp"

#include <algorithm>
#include <array>
#include <list>
#include <mutex>
#include <numeric>
#include <utility>

#include "actors/core/base/atomic_ptr.hpp"

namespace muster {

struct render_cache::block {
  const render_cache* owner = nullptr;
  std::list<block>::iterator position;
  std::array<std::shared_ptr<const void>, slots> values;
  std::array<std::size_t, slots> sizes{};
  std::atomic<bool> was_read{false};

  std::size_t bytes() const {
    return std::accumulate(sizes.begin(), sizes.end(), sizeof(block));
  }
  /// A request holds what it has just derived, and may be rendering from it.
  bool is_in_use() const {
    return std::ranges::any_of(
        values, [](const auto& one) { return one.use_count() > 1; });
  }
};

/// Evicts by the second-chance algorithm, so that a read needs no mutex. Values
/// are destroyed after the mutex is released, because they can own caches.
class render_cache::budget {
public:
  /// It is never destroyed, because static objects can own caches.
  static budget& instance() {
    static auto* const only = new budget;
    return *only;
  }

  void set_limit(std::size_t bytes_max) {
    std::list<block> evicted;
    const std::lock_guard lock(mutex_);
    bytes_max_ = bytes_max;
    charged_ = 0;
    for (const auto& each : blocks_)
      charged_ += charge_of(each);
    evict(nullptr, evicted);
  }

  usage total() {
    const std::lock_guard lock(mutex_);
    return used_;
  }

  void store(const render_cache& in, std::size_t slot,
             std::shared_ptr<const void> value, std::size_t size) {
    std::list<block> evicted;
    const std::lock_guard lock(mutex_);
    auto* held = in.block_.load();
    if (held == nullptr) {
      held = &blocks_.emplace_back();
      held->owner = &in;
      held->position = std::prev(blocks_.end());
    } else {
      subtract(*held);
    }
    held->sizes[slot] = size;
    used_.bytes += held->bytes();
    charged_ += charge_of(*held);
    {
      const address_lock readers(&in);
      held->values[slot].swap(value);
      in.block_.store(held);
    }
    evict(held, evicted);
  }

  void clear(const render_cache& cache) {
    std::list<block> removed;
    const std::lock_guard lock(mutex_);
    if (auto* const held = cache.block_.load())
      take(*held, removed);
  }

private:
  /// A very large service needs up to three caches: for its view, its derived
  /// records and their responses. They must not evict each other on each read.
  std::size_t charge_of(const block& one) const {
    return std::min(one.bytes(), bytes_max_ / 4);
  }

  void subtract(const block& one) {
    used_.bytes -= one.bytes();
    charged_ -= charge_of(one);
  }

  void take(block& one, std::list<block>& into) {
    subtract(one);
    into.splice(into.end(), blocks_, one.position);
    const address_lock readers(one.owner);
    one.owner->block_.store(nullptr);
  }

  void evict(const block* spared, std::list<block>& into) {
    // Readers can set the flags again, so the second chances are limited.
    auto chances = blocks_.size();
    while (charged_ > bytes_max_) {
      auto& oldest = blocks_.front();
      if (&oldest == spared) {
        blocks_.splice(blocks_.end(), blocks_, oldest.position);
      } else if (chances > 0
                 && (oldest.was_read.exchange(false) || oldest.is_in_use())) {
        --chances;
        blocks_.splice(blocks_.end(), blocks_, oldest.position);
      } else {
        take(oldest, into);
        ++used_.evictions;
      }
    }
  }

  std::mutex mutex_;
  std::list<block> blocks_;
  std::size_t bytes_max_ = default_budget;
  std::size_t charged_ = 0;
  usage used_;
};

void render_cache::set_budget(std::size_t bytes_max) {
  budget::instance().set_limit(bytes_max);
}

render_cache::usage render_cache::total_usage() {
  return budget::instance().total();
}

std::shared_ptr<const void>
render_cache::load(std::size_t slot) const noexcept {
  const address_lock lock(this);
  auto* const held = block_.load(std::memory_order_relaxed);
  if (held == nullptr)
    return nullptr;
  if (!held->was_read.load(std::memory_order_relaxed))
    held->was_read.store(true, std::memory_order_relaxed);
  return held->values[slot];
}

render_cache::bytes render_cache::keep(std::size_t slot,
                                       std::string value) const {
  auto kept = std::make_shared<const std::string>(std::move(value));
  keep(slot, kept, sizeof(std::string) + kept->capacity());
  return kept;
}

void render_cache::keep(std::size_t slot, std::shared_ptr<const void> value,
                        std::size_t size) const {
  budget::instance().store(*this, slot, std::move(value), size);
}

void render_cache::clear() noexcept {
  budget::instance().clear(*this);
}

} // namespace muster
