#pragma once

#include <list>
#include <memory>
#include <mutex>
#include <span>
#include <string_view>
#include <utility>

#include "protocols/nacos/codec/listening.hpp"

namespace muster::nacos {

struct topology_parts;

/// Where those are found who watch through this node: long polls are entered
/// here, streams know their own. Any thread.
class watchers {
public:
  struct poll {
    std::string_view ip;
    std::span<const listened> items;
  };

  /// Shows a poll for as long as it lives, which what the poll views must too.
  class entry {
  public:
    /// `in` may be null.
    entry(watchers* in, poll held) : in_(in) {
      if (!in_)
        return;
      const std::lock_guard lock(in_->mutex_);
      place_ = in_->polls_.insert(in_->polls_.end(), held);
    }
    ~entry() {
      if (!in_)
        return;
      const std::lock_guard lock(in_->mutex_);
      in_->polls_.erase(place_);
    }
    entry(const entry&) = delete;
    entry& operator=(const entry&) = delete;

  private:
    watchers* const in_;
    std::list<poll>::iterator place_;
  };

  explicit watchers(std::shared_ptr<const topology_parts> of_streams)
      : topology_(std::move(of_streams)) {}

  const topology_parts& topology() const noexcept { return *topology_; }

  template <class Visit>
  void visit_polls(const Visit& visit) const {
    const std::lock_guard lock(mutex_);
    for (const auto& each : polls_)
      visit(each);
  }

private:
  const std::shared_ptr<const topology_parts> topology_;
  mutable std::mutex mutex_;
  std::list<poll> polls_;
};

} // namespace muster::nacos
