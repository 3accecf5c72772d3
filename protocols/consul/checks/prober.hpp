#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "actors/resolver/look_up.hpp"
#include "protocols/consul/checks/finding.hpp"
#include "protocols/probing/networks.hpp"

namespace muster::consul::checks {

using probing::networks;

/// Carries out probes, all at once, on the thread that calls `run_for`. Those
/// that are on their way when it is destroyed tell nothing.
class prober {
public:
  struct settings {
    networks allowed = {};
    std::string ca_file = {};          ///< empty: the CAs of the system
    name_look_up::answerer names = {}; ///< none: the system
  };
  /// Without a finding: this process has no socket to spare.
  using listener = std::function<void(std::optional<finding>)>;

  static std::unique_ptr<prober> make(settings with);
  virtual ~prober() = default;

  /// Calls `tell` once, within the check's time-out; perhaps before it returns.
  virtual void begin(const pb::CheckRecord& check,
                     const std::string& host_address, listener tell) = 0;
  virtual void run_for(milliseconds time) = 0;
  /// Ends `run_for`, and each later one at once. Any thread.
  virtual void stop() = 0;
};

} // namespace muster::consul::checks
