#pragma once

#include <functional>
#include <optional>
#include <string>

#include "tools/musterctl/client/node_client.hpp"
#include "tools/musterctl/operator/plan/planner.hpp"
#include "tools/musterctl/operator/run/kube_client.hpp"

namespace muster::k8s_operator {

/// Observes one MusterCluster, and sends the requests of its plan. Every
/// observation comes from the API server and not from a watch, whose cache can
/// lag behind the operator's own writes. No decision depends on what an
/// instance remembers.
class reconciler {
public:
  /// The references must outlive it. `is_leader` is checked before each write.
  reconciler(std::string name, const operator_settings& settings,
             kube_client& kube, std::function<bool()> is_leader)
      : name_(std::move(name)), settings_(settings), kube_(kube),
        is_leader_(std::move(is_leader)) {}

  /// Blocks. Returns the time after which it should run again.
  milliseconds run();

private:
  result<bool> reconcile();
  result<observation> observe(const cluster_resource& cluster);
  void observe_members(const cluster_resource& cluster, observation& seen);
  result<ctl::node_client> connect(const cluster_resource& cluster,
                                   const observation& seen,
                                   const json::value& pod);
  result<std::string> ask(const ctl::node_client& node,
                          const ctl::node_request& request);
  result<void> send(const planned_write& change);
  void record(const cluster_resource& cluster, const event& event);

  std::string name_;
  const operator_settings& settings_;
  kube_client& kube_;
  std::function<bool()> is_leader_;
  /// The node that has sent the member list.
  std::optional<ctl::node_client> node_;
  std::string password_, token_;
  /// Muster throttles an address that sends wrong passwords too often.
  steady_time next_login_{};
  std::string login_failure_, write_failure_, logged_failure_;
  unsigned failures_ = 0;
  /// Since the last write or the last change of the status.
  unsigned idle_runs_ = 0;
};

} // namespace muster::k8s_operator
