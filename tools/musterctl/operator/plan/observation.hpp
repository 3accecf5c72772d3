#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "tools/musterctl/operator/plan/resource.hpp"
#include "tools/musterctl/operator/plan/steps.hpp"

/// What the Kubernetes operator reads about a Muster cluster before it plans.
namespace muster::k8s_operator {

/// All inputs of one reconciliation, apart from the resource itself.
struct observation {
  /// Those of `paths_to_observe` that exist.
  std::map<std::string, json::value> objects = {};
  /// The members' pods and claims. The pods must be read first, because a pod
  /// without a claim counts as having lost its volume.
  json::array pods = {}, claims = {};
  /// A node's member list, or null and the reason why no node has sent one.
  json::value members = {};
  std::string members_failure = {};
  /// Of a request in the previous reconciliation.
  std::string last_failure = {};
  wall_time now = {};
  std::string entropy = {}; ///< see `generated_secret`

  /// Null if the object does not exist.
  const json::value& find(const std::string& path) const;
};

std::vector<std::string> paths_to_observe(const cluster_resource& cluster);

/// Whether a member list is confirmed, and every partition has a leader.
bool shows_quorum(const json::value& members);

cluster_state state_of(const cluster_resource& cluster,
                       const observation& seen);

/// The name of a step in the status.
std::string_view name_of(step::kind kind);

} // namespace muster::k8s_operator
