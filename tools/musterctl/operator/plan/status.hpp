#pragma once

#include <string>
#include <vector>

#include "tools/musterctl/operator/plan/observation.hpp"

/// Builds a MusterCluster resource's status and Kubernetes events, without I/O.
namespace muster::k8s_operator {

struct event {
  std::string reason = {}; ///< CamelCase; empty: there is no event
  std::string message = {};
  bool is_warning = false;
};

/// What the planner has concluded.
struct verdict {
  decision next = {};
  /// Why nothing is changed until the user acts.
  event blocker = {};
  bool is_restored = false;
};

struct status_report {
  json::value status;
  std::vector<event> events;
};

status_report report_status(const cluster_resource& cluster,
                            const observation& seen, const cluster_state& state,
                            const verdict& outcome);

/// The Event for the API server.
json::value event_object(const cluster_resource& cluster, const event& event,
                         wall_time now);

} // namespace muster::k8s_operator
