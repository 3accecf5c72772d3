#pragma once

#include <string>

#include "actors/core/base/http_url.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/outbound/options.hpp"

namespace muster::k8s {

inline constexpr const char* pod_account_folder =
    "/var/run/secrets/kubernetes.io/serviceaccount";

/// Where to find a Kubernetes API server's address and the credentials for it.
struct credential_source {
  /// If empty, the pod's service account is used.
  std::string kubeconfig = {};
  std::string context = {}; ///< empty: the file's current one
  std::string account_folder = pod_account_folder;
};

struct credentials {
  http_url server;
  outbound::tls_options tls;
  std::string authorization; ///< the value of the header; may be empty
  std::string default_namespace;
};

/// Reads files, so it blocks. Errors name the file, and never quote a secret.
result<credentials> load_credentials(const credential_source& from);

} // namespace muster::k8s
