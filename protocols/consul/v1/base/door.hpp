#pragma once

#include <atomic>
#include <functional>
#include <map>
#include <memory>
#include <string>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/consul_acl/rights.hpp"

namespace muster::consul::v1 {

/// The release of Consul whose answers these are; clients choose by it what to
/// ask.
inline constexpr std::string_view spoken_version = "1.20.1";

/// What all requests to one node share. Set before the first one; any thread.
struct door {
  std::string datacenter = "dc1";
  std::string node_name; ///< empty: after this node's address
  std::string node_id;   ///< empty: derived from this node's address
  std::map<std::string, std::string> node_meta;
  milliseconds session_ttl_min{10'000};
  milliseconds deregister_after_min{60'000};
  /// Between copies of heartbeat outputs to the catalog; 0: at each heartbeat.
  milliseconds check_update_interval{300'000};
  /// Keys below it are configs; with its slash. Empty: none are.
  std::string config_prefix;
  /// `ns` selects a namespace of the other doors.
  bool has_namespaces = false;

  bool acl_enabled = false;
  acl::default_policy otherwise = acl::default_policy::allow;
  bool key_list_policy = false;
  /// Other doors ask who somebody is.
  bool has_accounts = false;
  std::string management_token, recovery_token;
  /// Stand for whoever shows none; a request may replace them. May be null.
  mutable std::atomic<std::shared_ptr<const std::string>> default_token,
      dns_token;

  /// The first IP address of a name. Blocks.
  std::function<result<std::string>(const std::string& name)> resolve;
  /// Has the node read its settings anew.
  std::function<void()> reload;
};

} // namespace muster::consul::v1
