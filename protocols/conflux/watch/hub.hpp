#pragma once

#include <chrono>
#include <condition_variable>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/core/base/text.hpp"

/// Who watches which config, and what they have yet to be told.
namespace muster::conflux {

/// Shared by all who are told of it.
struct notice {
  enum class kind : std::uint8_t { upsert, removed, lagged };
  kind what = kind::upsert;
  std::string key; ///< tenant/app/env/name
  std::uint64_t version = 0;
  std::string description = {};
  std::uint64_t time_ms = 0;
  /// Of the rules; 0: not known.
  std::uint64_t revision = 0;
};
using notice_ptr = std::shared_ptr<const notice>;

struct watch_limits {
  std::size_t kept = 128; ///< notices, for one watcher that does not take them
  std::size_t keys = 1'000; ///< of one watcher
  std::size_t keys_in_all = 1'000'000;
};

/// Any thread. Knows no clock and no socket.
class hub {
public:
  class watcher;

  explicit hub(watch_limits limits = {}) : limits_(limits) {}

  const watch_limits& limits() const noexcept { return limits_; }
  /// Those with at least one key.
  std::size_t watchers() const;
  bool is_watched(std::string_view key) const;

  /// Dropped if a revision as new was told of that key.
  void tell(notice what);
  /// Changes may have gone untold: everybody lags in everything.
  void lose_track();
  /// Wakes everybody for the last time.
  void stop();
  /// Blocks until no watcher is left, so not on a thread that has some.
  void wait_empty(std::chrono::milliseconds at_most);
  bool is_stopped() const;

private:
  struct audience {
    std::unordered_set<watcher*> all;
    std::uint64_t revision = 0;
  };

  const watch_limits limits_;
  mutable std::mutex lock_;
  std::condition_variable emptied_; ///< also for the insides of watchers
  text_map<audience> by_key_;
  std::unordered_set<watcher*> present_;
  std::size_t watchers_ = 0;
  std::size_t keys_ = 0;
  bool is_stopped_ = false;
};

/// One stream's place at the hub. Used by one thread.
class hub::watcher {
public:
  /// `wake` says that there is something to take. It is called on any thread,
  /// once until the next `take`, and must neither block nor use the hub.
  watcher(std::shared_ptr<hub> at, std::function<void()> wake);
  ~watcher();
  watcher(const watcher&) = delete;
  watcher& operator=(const watcher&) = delete;

  /// All of them, or none if that would pass a limit.
  result<void> add(std::span<const std::string> keys);
  /// Also forgets what was not taken of them.
  void remove(std::span<const std::string> keys);
  std::vector<std::string> keys() const;

  /// The oldest first; before them one `lagged` for each key that has lost
  /// some.
  std::vector<notice_ptr> take();

private:
  friend hub;
  void push(const notice_ptr& what);
  void ring();
  void leave(const std::string& key);

  const std::shared_ptr<hub> at_;
  const std::function<void()> wake_;
  /// With whether it has lost notices.
  std::map<std::string, bool, std::less<>> keys_;
  std::vector<notice_ptr> waiting_;
  bool has_lost_ = false;
  bool is_woken_ = false;
};

} // namespace muster::conflux
