#pragma once

#include "actors/node/settings/settings.hpp"
#include "protocols/apis/admin/health.hpp"

namespace muster {

/// Detects a cluster-wide outage for the readiness probe. A leaderless node
/// cannot know whether the others are down or it is cut off, so the Helm chart
/// and the operator set CONTAINER_READY_PODS to a DNS name of the ready pods.
///
/// The check succeeds if two other members, or all others, are not listed. The
/// disruption budget then allows no eviction, even though this pod is ready.
/// Without the variable, the result is empty.
admin::outage_check ready_pods_check(const settings& s);

} // namespace muster
