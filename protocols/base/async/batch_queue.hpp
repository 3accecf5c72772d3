#pragma once

#include <algorithm>
#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <mutex>
#include <span>
#include <utility>
#include <vector>

namespace muster::common {

enum class push_result : std::uint8_t {
  queued,
  completed_batch, ///< the queue has just reached its batch size
  full,            ///< nothing was queued
};

/// A bounded queue from any number of threads to one consumer, which owns it
/// and takes the items in batches. Producers never wait for room. A consumer on
/// an event loop must not call the two functions that wait.
template <class Item>
class batch_queue {
public:
  using batch = std::vector<Item>;

  /// `wait_for_batch` returns when `batch_size` items are queued.
  explicit batch_queue(std::size_t capacity, std::size_t batch_size = 1)
      : capacity_(capacity), batch_size_(batch_size) {}

  /// After this, pushes allocate nothing until the next `take_all`.
  void reserve() {
    const std::lock_guard lock(mutex_);
    items_.reserve(capacity_);
  }

  push_result push(Item item) {
    return add(1, [&] { items_.push_back(std::move(item)); });
  }
  /// Queues all of the items or none, for example the characters of a line.
  push_result push_all(std::span<const Item> all) {
    return add(all.size(),
               [&] { items_.insert(items_.end(), all.begin(), all.end()); });
  }

  /// The queue reuses the memory of `spare`.
  batch take_all(batch spare = {}) {
    spare.clear();
    const std::lock_guard lock(mutex_);
    items_.swap(spare);
    return spare;
  }
  /// Takes the oldest items.
  batch take(std::size_t at_most) {
    const std::lock_guard lock(mutex_);
    const auto end = std::next(
        items_.begin(),
        static_cast<std::ptrdiff_t>(std::min(at_most, items_.size())));
    batch out(std::make_move_iterator(items_.begin()),
              std::make_move_iterator(end));
    items_.erase(items_.begin(), end);
    return out;
  }

  /// Ends the current wait and all later ones. Items are still accepted.
  void interrupt() {
    const std::lock_guard lock(mutex_);
    is_interrupted_ = true;
    changed_.notify_one();
  }
  /// Both block for at most `time`, and return false after `interrupt`.
  bool wait_for_batch(std::chrono::milliseconds time) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, time, [this] {
      return is_interrupted_ || items_.size() >= batch_size_;
    });
    return !is_interrupted_;
  }
  bool pause(std::chrono::milliseconds time) {
    std::unique_lock lock(mutex_);
    return !changed_.wait_for(lock, time, [this] { return is_interrupted_; });
  }

private:
  template <class Append>
  push_result add(std::size_t count, const Append& append) {
    const std::lock_guard lock(mutex_);
    const auto before = items_.size();
    if (count > capacity_ - before)
      return push_result::full;
    append();
    if (before >= batch_size_ || before + count < batch_size_)
      return push_result::queued;
    changed_.notify_one();
    return push_result::completed_batch;
  }

  const std::size_t capacity_;
  const std::size_t batch_size_;
  /// Producers include threads of libraries and code that runs after the actor
  /// system has stopped. A mailbox would also have no limit.
  std::mutex mutex_;
  std::condition_variable changed_;
  batch items_;
  bool is_interrupted_ = false;
};

} // namespace muster::common
