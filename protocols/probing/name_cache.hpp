#pragma once

#include <map>
#include <string>
#include <utility>

#include "actors/resolver/look_up.hpp"

namespace muster::probing {

/// Addresses of names, for a thread that must not wait.
class name_cache {
public:
  struct answer {
    /// The last that were known, so that a name server's outage fails no check.
    ip_addresses addresses;
    bool is_final = false; ///< else it is worth asking again in a moment
  };

  /// Without an answerer the system is asked.
  explicit name_cache(name_look_up::answerer by) : by_(std::move(by)) {}

  answer find(const std::string& name, steady_time now);

private:
  struct known {
    ip_addresses addresses;
    steady_time fresh_until{};
  };
  void collect(steady_time now);

  name_look_up::answerer by_;
  std::map<std::string, name_look_up> asked_;
  std::map<std::string, known> known_;
  steady_time collected_{};
  steady_time swept_{};
};

} // namespace muster::probing
