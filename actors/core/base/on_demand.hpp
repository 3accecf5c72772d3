#pragma once

#include <memory>

namespace muster {

/// A lazily allocated member that few objects need. Until it is changed, it
/// takes one pointer and reads as a default-constructed `T`.
template <class T>
class on_demand {
public:
  const T& operator*() const noexcept {
    static const T unused{};
    return value_ ? *value_ : unused;
  }
  const T* operator->() const noexcept { return &**this; }

  /// Allocates the part if necessary.
  T& edit() {
    if (!value_)
      value_ = std::make_unique<T>();
    return *value_;
  }
  bool is_allocated() const noexcept { return value_ != nullptr; }
  void reset() noexcept { value_.reset(); }

private:
  std::unique_ptr<T> value_;
};

} // namespace muster
