#pragma once

#include <string>

#include "tools/musterctl/operator/plan/resource.hpp"

/// Builds the Kubernetes objects that run a Muster cluster, without I/O.
namespace muster::k8s_operator {

// These have the resource as their owner, and are deleted with it. Their
// annotation `revision_annotation` changes whenever their contents do.

json::value client_service(const cluster_resource& cluster);
json::value headless_service(const cluster_resource& cluster);
json::value ready_service(const cluster_resource& cluster);
json::value disruption_budget(const cluster_resource& cluster);
/// What a node reads when it starts. It is not in the pod template, so that a
/// change restarts no pod. With 0 `founders`, nodes can only join.
json::value join_config(const cluster_resource& cluster, int founders);
/// The number of replicas and the size of the claims are not part of the
/// revision.
json::value stateful_set(const cluster_resource& cluster, int replicas,
                         std::string_view claim_size);
json::value backup_schedule(const cluster_resource& cluster);
/// Most storage classes bind the backup claim only when a pod uses it.
json::value binding_job(const cluster_resource& cluster);
json::value restore_job(const cluster_resource& cluster);

/// The `revision_annotation` of a pod that has the current spec.
std::string pod_revision(const cluster_resource& cluster);

// These have no owner, so they outlive the resource.

inline constexpr std::size_t entropy_bytes = 52;
/// Precondition: `entropy` has `entropy_bytes` random bytes.
json::value generated_secret(const cluster_resource& cluster,
                             std::string_view entropy);
json::value first_data_claim(const cluster_resource& cluster);
json::value generated_backup_claim(const cluster_resource& cluster);

} // namespace muster::k8s_operator
