#pragma once

#include <list>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/nacos/codec/listening.hpp"

namespace muster::nacos {

struct topology_parts;

/// Finds the clients that watch through this node. Long polls are registered
/// here, and streams track their own watches. The handlers share it, and it is
/// thread-safe.
class watchers {
  struct locked_poll;
  using poll_list = std::list<std::shared_ptr<locked_poll>>;

public:
  struct poll {
    std::string_view ip;
    std::span<const listened> items;
  };

  /// Registers a poll for its lifetime. The data that the poll views must
  /// outlive the entry.
  class entry {
  public:
    /// `in` may be null.
    entry(watchers* in, poll held) : in_(in) {
      if (!in_)
        return;
      auto own = std::make_shared<locked_poll>();
      own->shown = held;
      const std::lock_guard lock(in_->mutex_);
      place_ = in_->polls_.insert(in_->polls_.end(), std::move(own));
    }
    ~entry() {
      if (!in_)
        return;
      {
        const std::lock_guard own_lock((*place_)->mutex);
        (*place_)->shown = {};
      }
      const std::lock_guard lock(in_->mutex_);
      in_->polls_.erase(place_);
    }
    entry(const entry&) = delete;
    entry& operator=(const entry&) = delete;

  private:
    watchers* const in_;
    poll_list::iterator place_;
  };

  explicit watchers(std::shared_ptr<const topology_parts> of_streams)
      : topology_(std::move(of_streams)) {}

  const topology_parts& topology() const noexcept { return *topology_; }

  /// Locks one poll at a time, because I/O threads wait for these locks. A poll
  /// that has just ended has no items.
  template <class Visit>
  void visit_polls(const Visit& visit) const {
    std::unique_lock list_lock(mutex_);
    const std::vector<std::shared_ptr<locked_poll>> all(polls_.begin(),
                                                        polls_.end());
    list_lock.unlock();
    for (const auto& each : all) {
      const std::lock_guard lock(each->mutex);
      visit(each->shown);
    }
  }

private:
  struct locked_poll {
    std::mutex mutex;
    poll shown;
  };

  const std::shared_ptr<const topology_parts> topology_;
  mutable std::mutex mutex_;
  poll_list polls_;
};

} // namespace muster::nacos
