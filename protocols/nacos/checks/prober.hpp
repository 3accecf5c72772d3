#pragma once

#include <list>
#include <utility>
#include <vector>

#include "protocols/nacos/checks/attempt.hpp"
#include "protocols/probing/name_cache.hpp"
#include "protocols/probing/networks.hpp"

namespace muster::nacos::checks {

/// Carries out probes side by side, and never waits. All sockets are looked at
/// with one call at each `step`: a wake-up for each of thousands a second would
/// cost more than the probes. One thread.
class prober {
public:
  struct finding {
    naming::probe_order order;
    probe_result what = probe_result::not_run;
    /// What a probe stays with if no address of it may be tried.
    cause why = {"not-allowed"};
  };

  /// Without `names` the system is asked.
  explicit prober(probing::networks allowed, name_look_up::answerer names = {})
      : allowed_(std::move(allowed)), names_(std::move(names)) {}

  /// False if it is certain without a look-up that no probe may go there.
  bool may_reach(const std::string& host) const;

  /// Goes on with all probes, begins these, and gives those that have ended.
  std::vector<finding> step(std::vector<naming::probe_order> orders,
                            steady_time now);

  std::size_t under_way() const noexcept { return probes_.size(); }

private:
  struct probe {
    finding so_far;
    steady_time deadline{};
    ip_addresses untried = {};
    std::unique_ptr<attempt> current = {}; ///< none: its name is looked up
    pollfd awaited{-1, 0, 0};
  };

  /// These are true once the probe has ended.
  bool resolve(probe& one, steady_time now);
  static bool follow(probe& one, attempt::progress progress, steady_time now);

  probing::networks allowed_;
  probing::name_cache names_;
  std::list<probe> probes_;
};

} // namespace muster::nacos::checks
