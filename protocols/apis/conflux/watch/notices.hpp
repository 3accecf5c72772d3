#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/base/limits/limits.hpp"

/// Which configs a stream watches, and the events that it has not sent yet.
namespace muster::conflux {

/// A config change event, shared by all streams that send it.
struct notice {
  /// `unread` is never queued or sent: the release must be read first.
  enum class kind : std::uint8_t { upsert, removed, lagged, unread };
  kind what = kind::upsert;
  std::string key; ///< tenant/app/env/name
  std::uint64_t version = 0;
  std::string description = {};
  std::uint64_t time_ms = 0;
  /// The revision of the config's release rules; 0 if unknown.
  std::uint64_t revision = 0;
};
using notice_ptr = std::shared_ptr<const notice>;

/// The limits of this node's watches, and their use. Any thread.
struct watch_limits {
  explicit watch_limits(std::size_t per_stream = 1'000,
                        std::size_t per_node = 1'000'000)
      : keys(per_stream), keys_in_all(per_node) {}

  static constexpr std::size_t kept = 128; ///< unsent notices of one stream
  const std::size_t keys;                  ///< of one stream
  common::permits keys_in_all;
  /// Streams with at least one key.
  std::atomic<std::size_t> subscribers{0};
};

/// The keys and unsent notices of one stream. Used by one thread.
class notice_queue {
public:
  explicit notice_queue(std::shared_ptr<watch_limits> limits);
  ~notice_queue();
  notice_queue(const notice_queue&) = delete;
  notice_queue& operator=(const notice_queue&) = delete;

  /// Adds all keys, or none if that would exceed a limit.
  result<void> add(std::span<const std::string> keys);
  /// Also drops their unsent notices.
  void remove(std::span<const std::string> keys);
  std::vector<std::string> keys() const;

  /// Ignores other keys, and a revision that is not newer than the key's last.
  /// A full queue drops its oldest notice.
  void push(const notice_ptr& change);
  /// Oldest first, after one `lagged` for each key that has lost notices.
  std::vector<notice_ptr> take();

private:
  struct key_state {
    std::uint64_t revision = 0;
    bool has_lost = false;
  };

  const std::shared_ptr<watch_limits> limits_;
  std::map<std::string, key_state, std::less<>> keys_;
  std::vector<notice_ptr> waiting_;
  bool has_lost_ = false;
};

} // namespace muster::conflux
