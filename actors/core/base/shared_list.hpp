#pragma once

#include <algorithm>
#include <compare>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <iterator>
#include <memory>
#include <stdexcept>
#include <utility>
#include <vector>

namespace muster {

/// A sequence for immutable snapshots. Copying it takes constant time, and a
/// change copies only the path to one leaf of a B-tree, so that a snapshot with
/// one more element costs O(log n) and shares the rest with its predecessor.
///
/// Like a vector, a list is changed by one thread, a change invalidates its
/// iterators and references, and any thread may read a list that nobody
/// changes. Copies are independent of each other.
template <class T>
class shared_list {
  struct node;

public:
  class iterator;
  using const_iterator = iterator;
  using value_type = T;

  shared_list() = default;
  shared_list(std::initializer_list<T> all)
      : shared_list(all.begin(), all.end()) {}
  template <std::input_iterator Iterator>
  shared_list(Iterator first, Iterator last) {
    for (; first != last; ++first)
      push_back(*first);
  }

  bool empty() const noexcept { return !root_; }
  std::size_t size() const noexcept { return root_ ? root_->size : 0; }
  iterator begin() const noexcept { return iterator_at(0); }
  iterator end() const noexcept { return {root_.get(), size(), nullptr, 0}; }
  iterator iterator_at(std::size_t index) const noexcept {
    iterator out{root_.get(), index, nullptr, 0};
    out.find_leaf();
    return out;
  }

  const T& operator[](std::size_t index) const noexcept {
    const auto* leaf = descend(root_.get(), index);
    return leaf->values[index];
  }
  const T& at(std::size_t index) const {
    if (index >= size())
      throw std::out_of_range("shared_list::at");
    return (*this)[index];
  }
  const T& front() const noexcept { return (*this)[0]; }
  const T& back() const noexcept { return (*this)[size() - 1]; }

  /// The first element for which `is_before` is false, in a list that is
  /// partitioned by it.
  template <class Predicate>
  iterator partition_point(const Predicate& is_before) const {
    const node* in = root_.get();
    if (in == nullptr)
      return end();
    std::size_t first = 0;
    while (!in->children.empty()) {
      const auto next = std::partition_point(
          in->children.begin() + 1, in->children.end(),
          [&](const child& one) { return is_before(*one.first); });
      first += std::prev(next)->offset;
      in = std::prev(next)->to.get();
    }
    const auto found =
        std::partition_point(in->values.begin(), in->values.end(), is_before);
    iterator out{root_.get(),
                 first + static_cast<std::size_t>(found - in->values.begin()),
                 in, first};
    out.find_leaf();
    return out;
  }

  /// For elements that point to something with a function `changed_at`: its
  /// maximum over the positions [from, to), or 0.
  std::uint64_t newest(std::size_t from, std::size_t to) const {
    return root_ && from < to ? newest_in(*root_, from, to) : 0;
  }

  void push_back(T value) { insert(size(), std::move(value)); }
  void insert(std::size_t index, T value) {
    if (!root_)
      root_ = std::make_shared<node>();
    edit(index, [&](std::vector<T>& values, auto position) {
      const auto at = position - values.begin();
      // Doubling would leave up to half of every leaf unused.
      if (values.size() == values.capacity())
        values.reserve(values.size() + values.size() / 4 + 1);
      values.insert(values.begin() + at, std::move(value));
    });
  }
  void replace(std::size_t index, T value) {
    edit(index,
         [&](std::vector<T>&, auto position) { *position = std::move(value); });
  }
  void erase(std::size_t index) {
    edit(index,
         [](std::vector<T>& values, auto position) { values.erase(position); });
  }

  /// Compares this list with an earlier one; both are sorted by `less`. Calls
  /// `visit(const T* was, const T* is)` in order, with null for the side that
  /// lacks an element. Parts that the lists share are skipped, but unchanged
  /// neighbors of a change are visited too.
  template <class Less, class Visit>
  void compare_with(const shared_list& earlier, const Less& less,
                    const Visit& visit) const {
    const T* const none = nullptr;
    auto was = earlier.begin();
    auto is = begin();
    while (was != earlier.end() || is != end()) {
      const bool has_both = was != earlier.end() && is != end();
      if (has_both && &*was == &*is) {
        const auto run = shared_run(earlier, was.index(), is.index());
        was += run;
        is += run;
      } else if (has_both ? less(*was, *is) : is == end()) {
        visit(&*was++, none);
      } else if (!has_both || less(*is, *was)) {
        visit(none, &*is++);
      } else {
        visit(&*was++, &*is++);
      }
    }
  }

  friend bool operator==(const shared_list& a, const shared_list& b) {
    return a.root_ == b.root_
           || (a.size() == b.size()
               && std::equal(a.begin(), a.end(), b.begin()));
  }

  class iterator {
  public:
    using iterator_category = std::random_access_iterator_tag;
    using value_type = T;
    using difference_type = std::ptrdiff_t;
    using pointer = const T*;
    using reference = const T&;

    iterator() = default;

    /// The position in the list.
    std::size_t index() const noexcept { return index_; }

    const T& operator*() const noexcept {
      return leaf_->values[index_ - first_];
    }
    const T* operator->() const noexcept { return &**this; }
    const T& operator[](difference_type n) const noexcept {
      return *(*this + n);
    }
    iterator& operator+=(difference_type n) noexcept {
      index_ += static_cast<std::size_t>(n);
      find_leaf();
      return *this;
    }
    iterator& operator-=(difference_type n) noexcept { return *this += -n; }
    iterator& operator++() noexcept { return *this += 1; }
    iterator& operator--() noexcept { return *this -= 1; }
    iterator operator++(int) noexcept {
      return std::exchange(*this, *this + 1);
    }
    iterator operator--(int) noexcept {
      return std::exchange(*this, *this - 1);
    }
    friend iterator operator+(iterator from, difference_type n) noexcept {
      return from += n;
    }
    friend iterator operator+(difference_type n, iterator from) noexcept {
      return from += n;
    }
    friend iterator operator-(iterator from, difference_type n) noexcept {
      return from -= n;
    }
    friend difference_type operator-(const iterator& a,
                                     const iterator& b) noexcept {
      return static_cast<difference_type>(a.index_ - b.index_);
    }
    friend bool operator==(const iterator& a, const iterator& b) noexcept {
      return a.index_ == b.index_;
    }
    friend std::strong_ordering operator<=>(const iterator& a,
                                            const iterator& b) noexcept {
      return a.index_ <=> b.index_;
    }

  private:
    friend shared_list;

    iterator(const node* root, std::size_t index, const node* leaf,
             std::size_t first) noexcept
        : root_(root), leaf_(leaf), index_(index), first_(first) {}

    void find_leaf() noexcept {
      // A position before the leaf wraps around, and so is beyond it too.
      if (root_ == nullptr
          || (leaf_ != nullptr && index_ - first_ < leaf_->size))
        return;
      auto rest = index_;
      leaf_ = descend(root_, rest);
      first_ = index_ - rest;
    }

    const node* root_ = nullptr;
    const node* leaf_ = nullptr;
    std::size_t index_ = 0;
    std::size_t first_ = 0; ///< the position of the leaf's first element
  };

private:
  using node_ptr = std::shared_ptr<node>;
  static constexpr std::size_t width_max = 32;

  struct child {
    node_ptr to;
    const T* first = nullptr;
    std::size_t size = 0;
    std::uint64_t newest = 0;
    std::size_t offset = 0; ///< the elements below the children before it
  };
  /// Has either values or children. Nodes are removed when they are empty, but
  /// not merged: the depth follows the largest size that the list has had.
  struct node {
    std::size_t size = 0;
    std::vector<T> values;
    std::vector<child> children;
  };

  template <class Vector>
  static auto nth(Vector& of, std::size_t index) noexcept {
    return of.begin() + static_cast<std::ptrdiff_t>(index);
  }

  /// Makes `index` relative to the child. The last one takes what is beyond.
  static std::size_t child_at(const node& in, std::size_t& index) noexcept {
    const auto next = std::partition_point(
        in.children.begin() + 1, in.children.end(),
        [index](const child& one) { return one.offset <= index; });
    index -= std::prev(next)->offset;
    return static_cast<std::size_t>(next - in.children.begin()) - 1;
  }

  static const node* descend(const node* from, std::size_t& index) noexcept {
    while (!from->children.empty())
      from = from->children[child_at(*from, index)].to.get();
    return from;
  }

  static std::uint64_t newest_in(const node& in, std::size_t from,
                                 std::size_t to) {
    std::uint64_t out = 0;
    if constexpr (requires(const T& item) { item->changed_at(); }) {
      for (auto n = from; n < std::min(to, in.values.size()); ++n)
        out = std::max<std::uint64_t>(out, in.values[n]->changed_at());
      for (const auto& each : in.children) {
        const auto behind = each.offset + each.size;
        if (from <= each.offset && behind <= to)
          out = std::max(out, each.newest);
        else if (from < behind && each.offset < to)
          out = std::max(out,
                         newest_in(*each.to, from - std::min(from, each.offset),
                                   to - each.offset));
      }
    }
    return out;
  }

  /// How many elements from these positions on are in one node of both lists.
  std::ptrdiff_t shared_run(const shared_list& other, std::size_t other_index,
                            std::size_t index) const noexcept {
    const node* mine = root_.get();
    const node* theirs = other.root_.get();
    // An ancestor is at least as large as the common node, and above it.
    while (mine != theirs) {
      if (theirs->children.empty()
          || (!mine->children.empty() && mine->size >= theirs->size))
        mine = mine->children[child_at(*mine, index)].to.get();
      else
        theirs = theirs->children[child_at(*theirs, other_index)].to.get();
    }
    return static_cast<std::ptrdiff_t>(mine->size - index);
  }

  /// The node, or a copy in its place if another list has it too.
  static node& writable(node_ptr& item) {
    // use_count() alone is a relaxed load. Releasing this reference orders the
    // following writes after the reads of threads that had the node before.
    if (node_ptr(item).use_count() > 2) {
      auto copy = std::make_shared<node>();
      copy->size = item->size;
      if (!item->values.empty())
        copy->values.reserve(item->values.size() + 1);
      copy->values = item->values;
      copy->children = item->children;
      item = std::move(copy);
    }
    return *item;
  }

  static child describe(node_ptr item) {
    const auto* first = item->children.empty() ? item->values.data()
                                               : item->children.front().first;
    const auto count = item->size;
    const auto latest = newest_in(*item, 0, count);
    return {std::move(item), first, count, latest, 0};
  }

  static void recount(node& in) noexcept {
    in.size = in.values.size();
    for (auto& each : in.children)
      each.offset = std::exchange(in.size, in.size + each.size);
  }

  template <class Vector>
  static void move_half(Vector& from, Vector& to) {
    const auto middle = nth(from, from.size() / 2);
    to.assign(std::make_move_iterator(middle),
              std::make_move_iterator(from.end()));
    from.erase(middle, from.end());
    from.shrink_to_fit();
  }

  /// Returns the second half of the node if it has grown too wide.
  template <class Change>
  static node_ptr edit_node(node& in, std::size_t index, const Change& change) {
    if (in.children.empty()) {
      change(in.values, nth(in.values, index));
    } else {
      const auto n = child_at(in, index);
      auto& below = in.children[n];
      auto added = edit_node(writable(below.to), index, change);
      if (below.to->size == 0)
        in.children.erase(nth(in.children, n));
      else
        below = describe(below.to);
      if (added)
        in.children.insert(nth(in.children, n + 1), describe(std::move(added)));
    }
    node_ptr half;
    if (in.values.size() + in.children.size() > width_max) {
      half = std::make_shared<node>();
      move_half(in.values, half->values);
      move_half(in.children, half->children);
      recount(*half);
    }
    recount(in);
    return half;
  }

  template <class Change>
  void edit(std::size_t index, const Change& change) {
    if (auto half = edit_node(writable(root_), index, change)) {
      auto above = std::make_shared<node>();
      above->children = {describe(root_), describe(std::move(half))};
      recount(*above);
      root_ = std::move(above);
    }
    while (root_->children.size() == 1)
      root_ = node_ptr(root_->children.front().to);
    if (root_->size == 0)
      root_ = nullptr;
  }

  node_ptr root_; ///< null if the list is empty
};

} // namespace muster
