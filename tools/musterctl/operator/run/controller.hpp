#pragma once

#include <cstdint>

#include "actors/core/base/result.hpp"
#include "tools/musterctl/operator/plan/settings.hpp"

namespace muster::k8s_operator {

struct controller_options {
  operator_settings settings; ///< the namespace is always that of the pod
  std::uint32_t lease_seconds = 15;
};

/// Runs the operator with its pod's service account, until SIGTERM or SIGINT.
result<void> run_controller(controller_options options);

} // namespace muster::k8s_operator
