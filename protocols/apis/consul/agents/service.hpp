#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>

#include "protocols/apis/consul/agents/contact_table.hpp"
#include "protocols/apis/consul/agents/recent_problems.hpp"
#include "protocols/apis/consul/http/dependencies.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"

namespace muster::agents {

struct service_dependencies : common::product_dependencies {
  std::shared_ptr<const consul::http_dependencies> api;
  std::uint16_t http_port = 0; ///< of the Consul API
  std::string zone;            ///< of this node; may be empty
  bool trusts_certificates = false;
  mutable contact_table contacts;
  mutable recent_problems refusals, failed_saves;
  mutable std::atomic<std::size_t> stream_count{0};
  /// Ends the heartbeat streams, which must be closed before their port is.
  std::stop_source closing;
};

/// The gRPC methods that host agents call. Without dependencies, they can only
/// be listed.
pipeline::grpc_api
agent_service(std::shared_ptr<const service_dependencies> dependencies);

} // namespace muster::agents
