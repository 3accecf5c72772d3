#pragma once

#include <cstddef>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace muster::test {

/// What the server saw, for tests that look from outside. Any thread.
class counts {
public:
  /// A call that succeeds.
  void answer(std::string_view peer) {
    const std::lock_guard lock(mutex_);
    ++answered_;
    note(peer);
  }
  void open(std::string_view peer) {
    const std::lock_guard lock(mutex_);
    ++streams_;
    note(peer);
  }
  void close() {
    const std::lock_guard lock(mutex_);
    --streams_;
  }

  /// Unary calls that succeeded, streams that are open, connections that had a
  /// call since the last text: a client may get the port of an earlier one.
  std::string take_text() {
    const std::lock_guard lock(mutex_);
    const auto peers = std::exchange(peers_, {});
    return std::to_string(answered_) + ' ' + std::to_string(streams_) + ' '
           + std::to_string(peers.size());
  }

private:
  void note(std::string_view peer) {
    if (!peers_.contains(peer))
      peers_.emplace(peer);
  }

  std::mutex mutex_;
  std::size_t answered_ = 0;
  std::size_t streams_ = 0;
  std::set<std::string, std::less<>> peers_;
};

} // namespace muster::test
