#pragma once

#include <cstddef>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/shared_list.hpp"

namespace muster {

/// A sorted map from strings for immutable snapshots. Its costs and its rules
/// for threads and iterators are those of `shared_list`.
template <class Value>
class shared_map {
public:
  using mapped_type = Value;
  using value_type = std::pair<std::string, Value>;
  using iterator = typename shared_list<value_type>::iterator;
  using const_iterator = iterator;

  bool empty() const noexcept { return entries_.empty(); }
  std::size_t size() const noexcept { return entries_.size(); }
  iterator begin() const noexcept { return entries_.begin(); }
  iterator end() const noexcept { return entries_.end(); }

  iterator lower_bound(std::string_view key) const {
    return entries_.partition_point(
        [key](const value_type& one) { return one.first < key; });
  }
  iterator find(std::string_view key) const {
    const auto found = lower_bound(key);
    return found != end() && found->first == key ? found : end();
  }
  bool contains(std::string_view key) const { return find(key) != end(); }
  const Value& at(std::string_view key) const {
    const auto found = find(key);
    if (found == end())
      throw std::out_of_range("shared_map::at");
    return found->second;
  }
  /// A default value if the key is missing.
  Value get(std::string_view key) const {
    const auto found = find(key);
    return found == end() ? Value{} : found->second;
  }

  void insert_or_assign(std::string_view key, Value value) {
    const auto found = lower_bound(key);
    value_type entry(std::string(key), std::move(value));
    if (found != end() && found->first == key)
      entries_.replace(found.index(), std::move(entry));
    else
      entries_.insert(found.index(), std::move(entry));
  }
  void erase(std::string_view key) {
    if (const auto found = find(key); found != end())
      entries_.erase(found.index());
  }

  /// As `shared_list::compare_with`.
  template <class Visit>
  void compare_with(const shared_map& earlier, const Visit& visit) const {
    entries_.compare_with(
        earlier.entries_,
        [](const value_type& a, const value_type& b) {
          return a.first < b.first;
        },
        visit);
  }

  bool operator==(const shared_map&) const = default;

private:
  shared_list<value_type> entries_;
};

} // namespace muster
