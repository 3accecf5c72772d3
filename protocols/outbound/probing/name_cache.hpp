#pragma once

#include <map>
#include <string>
#include <utility>

#include "actors/support/resolver/look_up.hpp"

namespace muster::probing {

/// Caches resolved host names for a thread that must not block.
class name_cache {
public:
  struct answer {
    /// The last known addresses, so that a DNS outage does not fail checks.
    ip_addresses addresses;
    bool is_final = false; ///< if false, the caller should retry soon
  };

  /// Uses the system resolver if `by` is empty.
  explicit name_cache(name_look_up::resolve_function by) : by_(std::move(by)) {}

  answer find(const std::string& name, steady_time now);

private:
  struct known {
    ip_addresses addresses;
    steady_time fresh_until{};
  };
  void collect(steady_time now);

  name_look_up::resolve_function by_;
  std::map<std::string, name_look_up> asked_;
  std::map<std::string, known> known_;
  steady_time collected_{};
  steady_time swept_{};
};

} // namespace muster::probing
