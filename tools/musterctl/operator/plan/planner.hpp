#pragma once

#include <optional>
#include <string>
#include <vector>

#include "protocols/apis/k8s/client/api_request.hpp"
#include "tools/musterctl/operator/plan/observation.hpp"
#include "tools/musterctl/operator/plan/status.hpp"

namespace muster::k8s_operator {

struct planned_write {
  k8s::api_request request;
  event success = {}; ///< to record if the request succeeds
  /// If set, the request goes to Muster, and is about the member at this
  /// address.
  std::string member = {};
};

struct plan {
  /// It must succeed before anything else is done. The step that it records
  /// lets another operator continue, and its resource version makes it fail if
  /// another one has already done so.
  std::optional<k8s::api_request> status = {};
  std::vector<event> events = {};
  /// In this order, up to the first failure.
  std::vector<planned_write> writes = {};
  /// Whether the cluster is expected to change soon.
  bool is_busy = true;
};

/// Computes the requests with which the Kubernetes operator brings an observed
/// Muster cluster closer to its spec. It is a pure function.
plan make_plan(const cluster_resource& cluster, const observation& seen);

} // namespace muster::k8s_operator
