#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "actors/core/base/atomic_ptr.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/catalog/remote.hpp"
#include "actors/core/consul_acl/permissions.hpp"

namespace muster::consul::v1 {

/// The emulated Consul release. Clients use it to select features.
inline constexpr std::string_view emulated_consul_version = "1.20.1";

/// The type of a script check. Its probe's target is `{"Args": [...]}`.
inline constexpr std::string_view script_check = "script";

/// Consul API settings, set before the first request and shared by all threads.
struct api_context {
  std::string datacenter = "dc1";
  /// Returns the linked datacenters. It and its result may be null.
  std::function<std::shared_ptr<const muster::catalog::remote_list>()> others;
  std::string node_name; ///< empty: derived from this node's address
  std::string node_id;   ///< empty: derived from this node's address
  std::map<std::string, std::string> node_meta;
  milliseconds session_ttl_min{10'000};
  milliseconds deregister_after_min{60'000};
  /// Between copies of heartbeat outputs to the catalog; 0: at each heartbeat.
  milliseconds check_update_interval{300'000};
  /// The prefix (with its slash) of keys that map to configs; empty for none.
  std::string config_prefix;
  /// If set, `ns` selects a namespace of the other APIs.
  bool has_namespaces = false;
  /// If set, all callers share one agent, and service IDs are cluster-wide.
  bool has_shared_agent = false;
  /// Set only while a host agent reads its own configuration files.
  bool runs_scripts = false;

  bool acl_enabled = false;
  acl::default_policy otherwise = acl::default_policy::allow;
  bool key_list_policy = false;
  /// Set if other APIs require authentication.
  bool has_accounts = false;
  std::string management_token, recovery_token;
  /// Used for requests without a token. May be null, or replaced at run time.
  mutable atomic_ptr<std::shared_ptr<const std::string>> default_token,
      dns_token;

  /// Resolves a name to its first IP address. The call blocks.
  std::function<result<std::string>(const std::string& name)> resolve;
  /// Makes the node reload its settings.
  std::function<void()> reload;
};

} // namespace muster::consul::v1
