#pragma once

#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/circuit_breaker.hpp"
#include "actors/core/base/result.hpp"

namespace muster::breakers {

/// The circuit breaker for one remote system. The code that calls the system
/// owns it; while it lives, it appears in `list`. Any thread.
class breaker {
public:
  /// Both names become metric labels, so they must contain no secret.
  explicit breaker(std::string system, std::string target = {});
  breaker(const breaker&) = delete;
  breaker& operator=(const breaker&) = delete;
  ~breaker();

  /// While it is open, fails with the error of the last failed call.
  result<void> admit();
  /// The system responded, even if it refused the request.
  void reached();
  /// Report only what a caller's input cannot provoke.
  void unreachable(error why);
  /// Closes it at once, for an owner that knows that the system is back.
  void reset();

  breaker_state state() const;
  /// Until the next call is admitted.
  milliseconds retry_in() const;
  const std::string& system() const noexcept { return system_; }
  const std::string& target() const noexcept { return target_; }

private:
  const std::string system_;
  const std::string target_;
  /// Calls end on many threads, and health and metrics read from others.
  mutable std::mutex mutex_;
  circuit_breaker machine_;
  error last_error_;
};

struct status {
  std::string system;
  std::string target;
  breaker_state state = breaker_state::closed;
};

/// Applies to the breakers that this process creates afterwards.
void configure(const breaker_rules& rules);

/// The breakers of this process, sorted by system and target.
std::vector<status> list();

/// "closed", "open" or "half-open".
std::string_view name_of(breaker_state state);

} // namespace muster::breakers
