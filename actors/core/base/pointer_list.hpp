#pragma once

#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

namespace muster {

/// A list of smart pointers that are not null. It allocates nothing for its
/// usual length of one.
template <class Pointer>
class pointer_list {
public:
  pointer_list() = default;
  pointer_list(const std::vector<Pointer>& all) {
    if (all.size() == 1)
      only_ = all.front();
    else if (!all.empty())
      several_ = std::make_unique<std::vector<Pointer>>(all);
  }

  std::size_t size() const noexcept {
    return several_ ? several_->size() : only_ ? 1 : 0;
  }
  bool empty() const noexcept { return size() == 0; }
  Pointer* begin() noexcept { return several_ ? several_->data() : &only_; }
  Pointer* end() noexcept { return begin() + size(); }
  const Pointer* begin() const noexcept {
    return several_ ? several_->data() : &only_;
  }
  const Pointer* end() const noexcept { return begin() + size(); }
  const Pointer& front() const noexcept { return *begin(); }

  void push_back(Pointer one) {
    if (!several_ && !only_) {
      only_ = std::move(one);
      return;
    }
    if (!several_) {
      several_ = std::make_unique<std::vector<Pointer>>();
      several_->push_back(std::exchange(only_, nullptr));
    }
    several_->push_back(std::move(one));
  }
  void remove(const Pointer& one) {
    if (several_)
      std::erase(*several_, one);
    else if (only_ == one)
      only_ = nullptr;
  }

private:
  Pointer only_;
  std::unique_ptr<std::vector<Pointer>> several_;
};

} // namespace muster
