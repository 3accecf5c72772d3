#pragma once

#include <atomic>
#include <cstdint>

namespace muster::runtime {

/// Lets any thread see whether an actor has published all changes that were
/// sent to it, without asking the actor.
class input_progress {
public:
  /// Call it after sending a change, and before acknowledging it to anybody.
  void raise() { ++sent_; }
  std::uint64_t generation() const { return sent_; }

  /// For the actor: it has published all changes up to this generation.
  void publish(std::uint64_t generation) {
    if (generation > published_)
      published_ = generation;
  }

  bool is_behind() const { return sent_ > published_; }

private:
  std::atomic<std::uint64_t> sent_{0};
  std::atomic<std::uint64_t> published_{0};
};

} // namespace muster::runtime
