#pragma once

#include <cstdint>
#include <map>
#include <mutex>
#include <string>

namespace muster::runtime {

/// Counts the restarts of this process's actors by kind. It is thread-safe.
class actor_restarts {
public:
  using counts = std::map<std::string, std::uint64_t>;

  /// A count of 0 creates the series, so that its first increase is visible.
  static void add(const char* kind, std::uint64_t count = 1) {
    const std::lock_guard lock(mutex_);
    counts_[kind] += count;
  }
  static counts read() {
    const std::lock_guard lock(mutex_);
    return counts_;
  }

private:
  static inline std::mutex mutex_;
  static inline counts counts_{
      {"job", 0}, {"namespace", 0}, {"replica", 0}, {"service", 0}};
};

} // namespace muster::runtime
