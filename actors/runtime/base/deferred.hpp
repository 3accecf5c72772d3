#pragma once

#include <functional>
#include <memory>
#include <utility>
#include <vector>

namespace muster::runtime {

/// Callbacks that run when the last reference is released, on that thread.
/// Actors pass it along with a message and keep it until they have acted on
/// that. An actor that dies also releases it, so nothing waits for that actor.
class deferred {
public:
  deferred() = default;
  deferred(const deferred&) = delete;
  deferred& operator=(const deferred&) = delete;
  ~deferred() {
    for (auto& each : work_)
      each();
  }

  /// Only the actor that created this object may call it.
  void add(std::move_only_function<void()> work) {
    work_.push_back(std::move(work));
  }

private:
  std::vector<std::move_only_function<void()>> work_;
};

using deferred_ptr = std::shared_ptr<deferred>;

} // namespace muster::runtime
