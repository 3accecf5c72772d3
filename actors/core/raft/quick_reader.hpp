#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/core/model/state_view.hpp"

namespace muster::raft {

/// What a `state_store` may be besides: single rows, as last committed, for
/// threads that must not wait for a disk. It does not know whether the node
/// shows these tables. Any thread.
class quick_reader {
public:
  enum class finding : std::uint8_t { there, absent, not_at_hand };

  virtual ~quick_reader() = default;

  /// A fault is `not_at_hand`, too: it is for the state worker to meet.
  virtual finding peek(partition_id group, table_id table, std::string_view key,
                       std::string& value) const = 0;
};

} // namespace muster::raft
