#pragma once

#include <array>
#include <cstdint>
#include <mutex>
#include <optional>

#include "actors/core/raft/store_health.hpp"

namespace muster::storage {

/// Records which RocksDB databases have stopped accepting writes and why, and
/// notifies a listener. It is thread-safe and calls nothing but the listener.
class stop_notes {
public:
  enum class database : std::uint8_t { log, tables };

  /// What a stopped database needs in order to continue.
  enum class cure : std::uint8_t { resume, opening };

  /// Only the first reason is kept and reported.
  void stopped(database which, const error& why, cure needed = cure::resume);
  /// Marks the database as accepting writes, or as about to confirm that.
  void works(database which);
  /// Whether the database stays stopped until it is reopened.
  bool needs_opening(database which) const;

  std::optional<error> of(database which) const;
  /// Returns the reason of any stopped database.
  std::optional<error> first() const;

  /// See `raft::store_health::when_stopped`.
  void tell(raft::store_health::listener notify);

private:
  std::optional<error>& at(database which) {
    return reasons_[static_cast<std::size_t>(which)];
  }

  mutable std::mutex mutex_;
  std::array<std::optional<error>, 2> reasons_;
  std::array<bool, 2> needs_opening_{};
  /// Held during a call of `listener_`.
  std::mutex listener_mutex_;
  raft::store_health::listener listener_;
};

} // namespace muster::storage
