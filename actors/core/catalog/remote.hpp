#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace muster::catalog {

class table_snapshot;

/// This node's copy of a federated datacenter's Consul catalog. Immutable.
struct remote_datacenter {
  std::string name;
  /// Its exported services, with their hosts and checks. Never null.
  std::shared_ptr<const table_snapshot> services;
  bool is_stale = false;
  std::uint64_t lag_ms = 0;
  /// Both sides allow forwarded requests.
  bool takes_requests = false;
};

/// The nearest is first.
using remote_list = std::vector<remote_datacenter>;

} // namespace muster::catalog
