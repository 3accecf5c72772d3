#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster {

/// A set of objects that is ordered and searched by their member `name`. If
/// they have a function `changed_at`, it also tracks the maximum for any name
/// prefix.
///
/// The set is immutable: `with` returns a new one that shares everything except
/// the changes and a few hundred pointers. Changing one of 100,000 objects
/// therefore takes microseconds, and readers on any thread need no lock.
template <class T>
class named_set {
public:
  using pointer = std::shared_ptr<const T>;
  /// The new objects by name. Null removes the name.
  using changes = std::map<std::string, pointer, std::less<>>;

  bool empty() const noexcept { return chunks_.empty(); }
  std::size_t size() const noexcept { return size_; }

  /// Returns null if there is no such name.
  pointer find(std::string_view name) const {
    const auto behind = std::ranges::upper_bound(chunks_, name, {}, first_name);
    if (behind == chunks_.begin())
      return nullptr;
    const auto& here = **std::prev(behind);
    const auto at = std::ranges::lower_bound(here, name, {}, name_of);
    return at != here.end() && (*at)->name == name ? *at : nullptr;
  }

  /// Calls `visit(const T&)` from that name on, while it returns true.
  template <class Visit>
  void visit(std::string_view from, Visit&& visit) const {
    auto chunk = chunk_of(from);
    if (chunk == chunks_.end())
      return;
    const auto wants_more = [&](const pointer& one) { return visit(*one); };
    if (!std::all_of(std::ranges::lower_bound(**chunk, from, {}, name_of),
                     (*chunk)->end(), wants_more))
      return;
    for (++chunk; chunk != chunks_.end(); ++chunk)
      if (!std::ranges::all_of(**chunk, wants_more))
        return;
  }

  /// Returns the greatest `changed_at` among the names that start with `front`,
  /// or 0 if there are none. It reads one number per few hundred objects.
  std::uint64_t newest_below(std::string_view front) const {
    const auto front_of = [&](const pointer& one) {
      return name_of(one).substr(0, front.size());
    };
    const auto first = chunk_of(front);
    const auto behind =
        std::partition_point(first, chunks_.end(), [&](const auto& one) {
          return front_of(one->front()) <= front;
        });
    std::uint64_t newest = 0;
    for (auto chunk = first; chunk != behind; ++chunk) {
      const auto of_chunk = newest_[index_of(chunk)];
      if (of_chunk <= newest)
        continue;
      if (chunk != first && std::next(chunk) != behind) {
        newest = of_chunk;
        continue;
      }
      for (const auto& each :
           std::ranges::equal_range(**chunk, front, {}, front_of))
        newest = std::max(newest, each->changed_at());
    }
    return newest;
  }

  named_set with(const changes& what) const {
    named_set out;
    if (chunks_.empty())
      out.add(merged({}, what.begin(), what.end()));
    auto next = what.begin();
    for (auto chunk = chunks_.begin(); chunk != chunks_.end(); ++chunk) {
      const auto behind = std::next(chunk);
      const auto end = behind == chunks_.end()
                           ? what.end()
                           : what.lower_bound(first_name(*behind));
      if (next == end) {
        if constexpr (is_dated)
          out.newest_.push_back(newest_[index_of(chunk)]);
        out.chunks_.push_back(*chunk);
        out.size_ += (*chunk)->size();
      } else {
        out.add(merged(**chunk, next, end));
      }
      next = end;
    }
    return out;
  }

private:
  /// Ordered, and never empty.
  using chunk_type = std::vector<pointer>;
  using chunk_pointer = std::shared_ptr<const chunk_type>;
  using change = typename changes::const_iterator;
  static constexpr std::size_t chunk_max = 256;
  static constexpr bool is_dated = requires(const T& one) { one.changed_at(); };

  static std::string_view name_of(const pointer& one) { return one->name; }
  static std::string_view first_name(const chunk_pointer& of) {
    return of->front()->name;
  }

  /// Returns the chunk that has, or would have, that name.
  typename std::vector<chunk_pointer>::const_iterator
  chunk_of(std::string_view name) const {
    const auto behind = std::ranges::upper_bound(chunks_, name, {}, first_name);
    return behind == chunks_.begin() ? behind : std::prev(behind);
  }

  std::size_t
  index_of(typename std::vector<chunk_pointer>::const_iterator chunk) const {
    return static_cast<std::size_t>(chunk - chunks_.begin());
  }

  static chunk_type merged(const chunk_type& old, change next, change end) {
    chunk_type out;
    out.reserve(old.size()
                + static_cast<std::size_t>(std::distance(next, end)));
    auto at = old.begin();
    for (; next != end; ++next) {
      const auto same =
          std::lower_bound(at, old.end(), next->first,
                           [](const pointer& one, const std::string& name) {
                             return one->name < name;
                           });
      out.insert(out.end(), at, same);
      at = same != old.end() && (*same)->name == next->first ? std::next(same)
                                                             : same;
      if (next->second)
        out.push_back(next->second);
    }
    out.insert(out.end(), at, old.end());
    return out;
  }

  /// Appends the objects, split into equal chunks if they do not fit into one.
  void add(chunk_type all) {
    size_ += all.size();
    const auto parts = (all.size() + chunk_max - 1) / chunk_max;
    for (std::size_t n = 0; n < parts; ++n) {
      const auto at = [&](std::size_t part) {
        return all.begin()
               + static_cast<std::ptrdiff_t>(all.size() * part / parts);
      };
      chunks_.push_back(std::make_shared<const chunk_type>(at(n), at(n + 1)));
      if constexpr (is_dated)
        newest_.push_back((*std::ranges::max_element(*chunks_.back(), {},
                                                     [](const pointer& one) {
                                                       return one->changed_at();
                                                     }))
                              ->changed_at());
    }
  }

  std::vector<chunk_pointer> chunks_;
  std::vector<std::uint64_t> newest_; ///< per chunk, if `is_dated`
  std::size_t size_ = 0;
};

} // namespace muster
