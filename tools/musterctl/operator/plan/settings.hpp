#pragma once

#include <string>
#include <vector>

namespace muster::k8s_operator {

/// The Kubernetes operator's settings, chosen at installation. The author of a
/// MusterCluster resource cannot change them.
struct operator_settings {
  std::string space = {}; ///< the Kubernetes namespace
  std::string image = {}; ///< for a spec that names none
  /// Repositories that a spec can use, in addition to that of `image`.
  std::vector<std::string> repositories = {};
  std::vector<std::string> pull_secrets = {};
  std::string cluster_domain = "cluster.local";
  /// Fields of the pods' security context that the platform assigns.
  std::vector<std::string> omitted_ids = {};
  bool allows_pod_templates = false;

  /// The members of this one cluster sync with Kubernetes. They run with the
  /// service account, and get the variables, which are `NAME=VALUE`.
  std::string sync_cluster = {};
  std::string sync_account = {};
  std::vector<std::string> sync_variables = {};
};

} // namespace muster::k8s_operator
