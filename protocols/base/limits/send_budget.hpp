#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <string>
#include <utility>
#include <vector>

#include "protocols/base/limits/limits.hpp"
#include "protocols/base/limits/receive_shares.hpp"

namespace muster::common {

/// The memory that one client's unsent responses keep alive.
class unsent_memory {
public:
  void add(std::size_t bytes) noexcept { own_ += bytes; }
  /// A buffer that other responses may refer to. It counts once, and in full
  /// until its last byte is sent.
  void add_shared(const std::string& buffer);
  std::size_t total() const noexcept;

private:
  friend class send_budget;
  /// Address and size, because an address is reused after its buffer is freed.
  using buffer_id = std::pair<std::uintptr_t, std::size_t>;

  std::size_t own_ = 0;
  std::vector<buffer_id> shared_; ///< sorted, without duplicates
};

/// Limits the memory of all responses that wait for their clients. The node
/// owns one for all ports. Thread-safe.
///
/// Unlike a request body (`receive_shares`), a response cannot be refused: its
/// request has already taken effect. When the permits run out, they are taken
/// from the clients that have gone longest without reading, and those clients
/// are disconnected.
class send_budget {
public:
  /// Up to this much per client is not counted, and takes no lock.
  static constexpr std::size_t small_bytes_max =
      receive_shares::small_bytes_max;
  /// Reading less than this is not progress, so a trickle protects nobody.
  static constexpr std::size_t progress_bytes = std::size_t{64} << 10U;

  explicit send_budget(std::size_t bytes_max) : bytes_(bytes_max) {}

  std::size_t max() const noexcept { return bytes_.max(); }
  std::size_t in_use() const noexcept { return bytes_.in_use(); }
  /// Connections and streams that were ended to stay within the budget.
  std::uint64_t evictions() const noexcept { return evictions_.load(); }
  /// For an owner that ends a stream by its own rule.
  void count_eviction() noexcept { ++evictions_; }

  /// The part of the budget that one connection or queue holds. One thread at
  /// a time.
  class claim {
  public:
    /// `of` outlives this; null means no limit. `on_evicted` is called at most
    /// once, on any thread and with the budget locked. It must do nothing but
    /// post the disconnection to the owner's thread.
    claim(send_budget* of, std::function<void()> on_evicted)
        : of_(of), on_evicted_(std::move(on_evicted)) {}
    claim(const claim&) = delete;
    claim& operator=(const claim&) = delete;
    ~claim() { release(); }

    /// The owner now holds about `bytes`. If that differs enough from the last
    /// time, `describe(unsent_memory&)` is called for the details.
    template <class Describe>
    void update(std::size_t bytes, const Describe& describe) {
      if (bytes <= small_bytes_max || of_ == nullptr)
        return release();
      if (bytes <= reported_ + small_bytes_max
          && reported_ <= bytes + small_bytes_max)
        return;
      unsent_memory now;
      describe(now);
      reported_ = bytes;
      of_->replace(*this, std::move(now));
    }
    /// The client has taken `bytes`.
    void sent(std::size_t bytes) {
      if (reported_ == 0)
        return;
      sent_ += bytes;
      if (sent_ < progress_bytes)
        return;
      sent_ = 0;
      of_->move_to_back(*this);
    }
    void release() noexcept {
      if (std::exchange(reported_, 0) != 0)
        of_->remove(*this);
    }

  private:
    friend send_budget;

    send_budget* const of_;
    const std::function<void()> on_evicted_;
    std::size_t reported_ = 0;
    std::size_t sent_ = 0;
    // Guarded by the budget's mutex:
    unsent_memory memory_;
    std::list<claim*>::iterator place_;
    bool is_listed_ = false;
    bool is_evicted_ = false;
  };

private:
  void replace(claim& holder, unsent_memory now);
  void move_to_back(claim& holder);
  void remove(claim& holder) noexcept;
  std::size_t counted(std::size_t bytes) const noexcept;
  // With `mutex_` held:
  void unlist(claim& holder) noexcept;
  void subtract(const unsent_memory& memory) noexcept;
  void settle_permits() noexcept;

  permits bytes_;
  std::atomic<std::uint64_t> evictions_{0};
  /// The clients of all I/O threads are ordered in one list. Only a client that
  /// is behind by more than `small_bytes_max` takes the lock.
  std::mutex mutex_;
  std::list<claim*> by_progress_; ///< the longest without progress first
  std::map<unsent_memory::buffer_id, std::size_t> references_;
  std::size_t held_ = 0; ///< above `max()` only if one client holds it all
};

} // namespace muster::common
