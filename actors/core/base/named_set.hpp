#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>

#include "actors/core/base/shared_list.hpp"

namespace muster {

/// A set of objects that is ordered and searched by their member `name`. If
/// they have a function `changed_at`, it also tracks the maximum for any name
/// prefix.
///
/// Never changes: `with` makes another one in O(log n) for each change, which
/// shares the rest (`shared_list`). Readers take no lock. Any thread.
template <class T>
class named_set {
public:
  using pointer = std::shared_ptr<const T>;
  /// The new objects by name. Null removes the name.
  using changes = std::map<std::string, pointer, std::less<>>;

  bool empty() const noexcept { return all_.empty(); }
  std::size_t size() const noexcept { return all_.size(); }

  /// They point at `pointer`s, in name order.
  auto begin() const noexcept { return all_.begin(); }
  auto end() const noexcept { return all_.end(); }

  /// Returns null if there is no such name.
  pointer find(std::string_view name) const {
    const auto at = lower_bound(name);
    return at != all_.end() && (*at)->name == name ? *at : nullptr;
  }

  /// Calls `visit(const T&)` from that name on, while it returns true.
  template <class Visit>
  void visit(std::string_view from, Visit&& visit) const {
    for (auto at = lower_bound(from); at != all_.end(); ++at)
      if (!visit(**at))
        return;
  }

  /// The greatest `changed_at` among names that begin with `prefix`, or 0.
  std::uint64_t newest_below(std::string_view prefix) const {
    return all_.newest(lower_bound(prefix).index(), end_of(prefix).index());
  }

  /// How many names begin with `prefix`.
  std::size_t count_below(std::string_view prefix) const {
    return end_of(prefix).index() - lower_bound(prefix).index();
  }

  /// Calls `visit(const T* was, const T* is)` for what differs from an earlier
  /// set, with null for the side that lacks it. Skips what the sets share.
  template <class Visit>
  void compare_with(const named_set& earlier, const Visit& visit) const {
    all_.compare_with(
        earlier.all_,
        [](const pointer& a, const pointer& b) { return a->name < b->name; },
        [&](const pointer* was, const pointer* is) {
          if (!was || !is || *was != *is)
            visit(was ? was->get() : nullptr, is ? is->get() : nullptr);
        });
  }

  named_set with(const changes& updates) const {
    auto out = *this;
    for (const auto& [name, one] : updates) {
      const auto at = out.lower_bound(name);
      const bool is_known = at != out.all_.end() && (*at)->name == name;
      if (one && is_known)
        out.all_.replace(at.index(), one);
      else if (one)
        out.all_.insert(at.index(), one);
      else if (is_known)
        out.all_.erase(at.index());
    }
    return out;
  }

private:
  using iterator = typename shared_list<pointer>::iterator;

  iterator lower_bound(std::string_view name) const {
    return all_.partition_point(
        [name](const pointer& one) { return one->name < name; });
  }
  iterator end_of(std::string_view prefix) const {
    return all_.partition_point([prefix](const pointer& one) {
      return std::string_view(one->name).substr(0, prefix.size()) <= prefix;
    });
  }

  shared_list<pointer> all_;
};

} // namespace muster
