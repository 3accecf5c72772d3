#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "actors/core/model/state_view.hpp"

namespace muster::raft {

/// An optional interface of a `state_store`: it reads single committed rows for
/// threads that must not wait for the disk. It does not know whether the node
/// currently serves these tables. It can be used on any thread.
class quick_reader {
public:
  enum class finding : std::uint8_t { there, absent, not_at_hand };

  virtual ~quick_reader() = default;

  /// An error is also `not_at_hand`, so that the state worker is the one to
  /// handle it.
  virtual finding peek(partition_id group, table_id table, std::string_view key,
                       std::string& value) const = 0;
};

} // namespace muster::raft
