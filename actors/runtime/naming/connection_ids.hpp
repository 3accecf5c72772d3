#pragma once

#include <functional>
#include <optional>
#include <utility>

#include <caf/actor_addr.hpp>
#include <caf/actor_cast.hpp>
#include <caf/actor_control_block.hpp>

#include "actors/core/base/compact_string.hpp"
#include "actors/core/base/shared_list.hpp"

namespace muster::runtime {

/// The client IDs of the connections that registered instances of a service. A
/// sorted list takes about half the memory of a hash table.
class connection_ids {
public:
  struct entry {
    caf::actor_addr connection;
    compact_string client_id;
  };

  auto begin() const noexcept { return entries_.begin(); }
  auto end() const noexcept { return entries_.end(); }

  /// Returns false, and changes nothing, if the connection is known.
  bool add(caf::actor_addr connection, const compact_string& client_id) {
    const auto at = lower_bound(connection);
    if (is_at(at, connection))
      return false;
    entries_.insert(at.index(), {std::move(connection), client_id});
    return true;
  }

  std::optional<compact_string> take(const caf::actor_addr& connection) {
    const auto at = lower_bound(connection);
    if (!is_at(at, connection))
      return std::nullopt;
    auto out = at->client_id;
    entries_.erase(at.index());
    return out;
  }

private:
  using iterator = shared_list<entry>::iterator;

  /// Comparing the addresses themselves would read each actor's memory.
  static const void* key_of(const caf::actor_addr& one) {
    return caf::actor_cast<caf::actor_control_block*>(one);
  }
  bool is_at(iterator at, const caf::actor_addr& connection) const {
    return at != end() && key_of(at->connection) == key_of(connection);
  }
  iterator lower_bound(const caf::actor_addr& connection) const {
    return entries_.partition_point([&](const entry& each) {
      return std::less<>{}(key_of(each.connection), key_of(connection));
    });
  }

  shared_list<entry> entries_;
};

} // namespace muster::runtime
