#pragma once

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

namespace muster {

/// A list of shared pointers that are not null. It has the size of one, and
/// allocates nothing for its usual length of one.
template <class T>
class pointer_list {
public:
  using pointer = std::shared_ptr<T>;

  pointer_list() = default;
  pointer_list(const std::vector<pointer>& all) {
    for (const auto& each : all)
      push_back(each);
  }
  pointer_list(pointer_list&&) noexcept = default;
  pointer_list& operator=(pointer_list&&) noexcept = default;

  std::size_t size() const noexcept {
    if (held_)
      return 1;
    return several() != nullptr ? several()->size() : 0;
  }
  bool empty() const noexcept { return size() == 0; }
  pointer* begin() noexcept {
    return several() != nullptr ? several()->data() : &held_;
  }
  const pointer* begin() const noexcept {
    return several() != nullptr ? several()->data() : &held_;
  }
  pointer* end() noexcept { return begin() + size(); }
  const pointer* end() const noexcept { return begin() + size(); }
  const pointer& front() const noexcept { return *begin(); }

  void push_back(pointer item) {
    if (held_)
      held_ = pointer(nullptr, overflow{{held_, std::move(item)}});
    else if (several() != nullptr)
      several()->push_back(std::move(item));
    else
      held_ = std::move(item);
  }
  void remove(const pointer& item) {
    if (several() != nullptr)
      std::erase(*several(), item);
    else if (held_ == item)
      held_ = nullptr;
  }

private:
  struct overflow {
    std::vector<pointer> all;
    void operator()(T* /*null*/) const noexcept {}
  };

  std::vector<pointer>* several() const noexcept {
    auto* const found = held_ ? nullptr : std::get_deleter<overflow>(held_);
    return found != nullptr ? &found->all : nullptr;
  }

  /// The only element, or else a null pointer whose deleter holds several.
  pointer held_;
};

} // namespace muster
