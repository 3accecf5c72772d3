#pragma once

#include <atomic>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/intrusive/list_hook.hpp>

#include "actors/api/row_watches.hpp"
#include "actors/core/base/clock.hpp"
#include "protocols/base/http/http_types.hpp"
#include "protocols/base/limits/drain_count.hpp"

/// Lets long polls and streams wait for changes to rows of the node's tables.
namespace muster::frontend {

using api::row_selector;

/// The watchers of one product. Made by the wiring and shared by all threads.
/// `source` outlives it.
class watch_group {
public:
  explicit watch_group(api::row_watches& source) : source_(source) {}

  /// Watchers that exist, with or without watches.
  std::size_t size() const noexcept { return watchers_.size(); }
  bool is_stopped() const noexcept { return is_stopped_; }
  /// Wakes every watcher, so that it sees `is_stopped`.
  void stop();
  /// After `stop`, blocks until no watcher is left. Not on an event loop.
  bool wait_empty(milliseconds at_most) {
    return watchers_.wait_empty(at_most);
  }

private:
  friend class watcher;

  api::row_watches& source_;
  common::drain_count watchers_;
  std::atomic<bool> is_stopped_{false};
};

/// One change, shown to all watchers of one event loop in turn.
class row_change {
public:
  row_change(const row_selector& matched, const model::row_changed* changed)
      : rows(matched), row(changed) {}

  /// What `decode` makes of this change, computed once for all its watchers.
  template <class Value>
  std::shared_ptr<const Value>
  decoded(std::shared_ptr<const Value> (*decode)(const row_change&)) const {
    const auto by = reinterpret_cast<void (*)()>(decode);
    if (decoded_by_ != by) {
      decoded_ = decode(*this);
      decoded_by_ = by;
    }
    return std::static_pointer_cast<const Value>(decoded_);
  }

  /// The selector that matched.
  const row_selector& rows;
  /// Null if any of those rows may have changed: compare again. Its `record` is
  /// null after a snapshot, and on a node without a replica.
  const model::row_changed* const row;

private:
  mutable std::shared_ptr<const void> decoded_;
  mutable void (*decoded_by_)() = nullptr;
};

/// Names the topic of a changed row, for watchers that a key prefix cannot
/// describe. An empty topic concerns all of them.
using topic_function = std::string (*)(const row_change&);

class watch_loop;
struct watch_membership;

/// The watches of one request or stream, and its wake-up signal. Made and used
/// on one event loop of an `io_pool`.
///
/// A watch is in place when `watch` returns: a later read sees a change, or the
/// watcher is woken for it. Wake-ups merge, so waiting costs no memory.
class watcher {
public:
  explicit watcher(std::shared_ptr<watch_group> group);
  virtual ~watcher();
  watcher(const watcher&) = delete;
  watcher& operator=(const watcher&) = delete;

  /// `tag` comes back in `on_change`. Watching the same again does nothing.
  void watch(const row_selector& rows, std::size_t tag = 0);
  /// Only those of `rows` for which `topic_of` gives `topic`.
  void watch(const row_selector& rows, topic_function topic_of,
             std::string topic, std::size_t tag = 0);
  void unwatch(const row_selector& rows);

  /// Ends the current wait, or the next one.
  void wake();
  /// True if it was woken; false if `until` passed or the client has gone.
  /// `client` may be null. One waiter at a time.
  boost::asio::awaitable<bool> wait(steady_time until,
                                    http::client_link* client = nullptr);

  const watch_group& group() const noexcept { return *group_; }
  steady_time now() const { return time_.steady(); }

protected:
  /// Wakes by default. Must not add or remove watches, or destroy a watcher.
  virtual void on_change(const row_change& change, std::size_t tag);

private:
  friend class watch_loop;

  boost::intrusive::list_member_hook<> in_loop_;
  const std::shared_ptr<watch_group> group_;
  const std::shared_ptr<watch_loop> loop_;
  const clock& time_;
  std::vector<watch_membership> watches_;
  boost::asio::steady_timer timer_;
  bool is_woken_ = false;
};

} // namespace muster::frontend
