#pragma once

#include <cstddef>
#include <deque>
#include <unordered_map>
#include <utility>

#include "actors/core/distro/table.hpp"

namespace muster::distro {

/// The latest deregistrations of HTTP clients. An owner that was cut off has
/// missed them, and would otherwise bring the clients back. Not thread-safe.
class tombstones {
public:
  static constexpr std::size_t count_max = 10'000;

  /// Ignores a removal that no HTTP client has requested.
  void add(const publication_ptr& removal) {
    if (!removal->asked || !naming::lives_by_beats(removal->client_id))
      return;
    const auto name = name_of(*removal);
    if (const auto known = find(name); known && removal->from <= known->from)
      return;
    erase(name);
    by_name_.emplace(name, removal);
    order_.push_back(removal);
    if (order_.size() <= count_max)
      return;
    const auto oldest = std::move(order_.front());
    order_.pop_front();
    if (find(name_of(*oldest)) == oldest)
      erase(name_of(*oldest));
  }

  void erase(const publication_name& name) {
    if (!by_name_.empty())
      by_name_.erase(name);
  }

  /// Null if there is none.
  publication_ptr find(const publication_name& name) const {
    if (by_name_.empty())
      return nullptr;
    const auto found = by_name_.find(name);
    return found != by_name_.end() ? found->second : nullptr;
  }

private:
  /// A key is a view into its value.
  std::unordered_map<publication_name, publication_ptr, publication_name_hash>
      by_name_;
  std::deque<publication_ptr> order_;
};

} // namespace muster::distro
