#pragma once

#include <cstddef>
#include <initializer_list>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/compact_string.hpp"

namespace muster::naming {

/// Instance metadata: a string map, sorted by key and packed into one buffer
/// that copies share. A change copies the buffer and invalidates all iterators
/// and views, so build a large map at once.
class metadata_map {
public:
  using mapped_type = std::string_view;
  using value_type = std::pair<std::string_view, std::string_view>;

  class iterator {
  public:
    using iterator_category = std::input_iterator_tag;
    using iterator_concept = std::forward_iterator_tag;
    using value_type = metadata_map::value_type;
    using difference_type = std::ptrdiff_t;
    using reference = value_type;
    struct pointer {
      value_type entry;
      const value_type* operator->() const noexcept { return &entry; }
    };

    iterator() = default;
    iterator(const metadata_map* of, std::size_t index) noexcept
        : of_(of), index_(index) {}

    value_type operator*() const noexcept { return of_->entry(index_); }
    pointer operator->() const noexcept { return {**this}; }
    iterator& operator++() noexcept {
      ++index_;
      return *this;
    }
    iterator operator++(int) noexcept { return {of_, index_++}; }
    bool operator==(const iterator&) const = default;

  private:
    const metadata_map* of_ = nullptr;
    std::size_t index_ = 0;
  };
  using const_iterator = iterator;

  metadata_map() = default;
  metadata_map(std::initializer_list<value_type> entries)
      : metadata_map(from(entries)) {}

  /// Of entries with the same key, the last one counts.
  static metadata_map from(std::vector<value_type> entries);
  /// Copies a standard or Protobuf map.
  template <class Map>
  static metadata_map copy_of(const Map& map) {
    std::vector<value_type> entries;
    entries.reserve(map.size());
    for (const auto& each : map)
      entries.emplace_back(each.first, each.second);
    return from(std::move(entries));
  }

  bool empty() const noexcept { return packed_.empty(); }
  std::size_t size() const noexcept;
  iterator begin() const noexcept { return {this, 0}; }
  iterator end() const noexcept { return {this, size()}; }
  iterator find(std::string_view key) const noexcept;
  bool contains(std::string_view key) const noexcept {
    return find(key) != end();
  }
  /// Returns an empty text if the key is missing.
  std::string_view get(std::string_view key) const noexcept;

  /// Adds these entries, in place of those with the same keys.
  void set_all(const metadata_map& added);
  void set(std::string_view key, std::string_view value) {
    set_all({{key, value}});
  }

  bool operator==(const metadata_map& other) const noexcept {
    return packed_ == other.packed_;
  }

private:
  value_type entry(std::size_t index) const noexcept;

  /// The offsets at which the keys and values start, the total size, and then
  /// the texts. An offset has the fewest bytes that can hold the total size.
  compact_string packed_;
};

} // namespace muster::naming
