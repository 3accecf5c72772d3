#pragma once

#include <memory>
#include <string>
#include <variant>

#include <poll.h>

#include "actors/core/naming/check_schedule.hpp"
#include "protocols/nacos/checks/cause.hpp"

namespace muster::nacos::checks {

using naming::probe_result;

struct verdict {
  probe_result what = probe_result::not_run;
  cause why = {};
};
inline constexpr verdict passed{probe_result::passed};
/// This machine lacks descriptors, ports or memory.
inline constexpr verdict shortage{probe_result::not_run, {"shortage"}};
constexpr verdict failed(std::string_view word, unsigned number = 0) {
  return {probe_result::failed, {word, number}};
}

/// One connection to one address of a target. Never blocks; may be destroyed at
/// any step.
class attempt {
public:
  /// What it waits for, or what it came to.
  using progress = std::variant<pollfd, verdict>;

  attempt() = default;
  attempt(const attempt&) = delete;
  attempt& operator=(const attempt&) = delete;
  virtual ~attempt() = default;

  /// `ip` is an address in numbers.
  virtual progress begin(const std::string& ip) = 0;
  /// What it waited for has come.
  virtual progress go_on() = 0;
};

/// The target outlives the attempt.
std::unique_ptr<attempt>
tcp_or_http_attempt(const naming::check_target& target);
std::unique_ptr<attempt> mysql_attempt(const naming::check_target& target);

} // namespace muster::nacos::checks
