#pragma once

#include <memory>

#include "protocols/apis/xds/server/hub.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"

namespace muster::xds {

/// The gRPC methods of Envoy's discovery services (xDS) and of health checking.
pipeline::grpc_api grpc_services(std::shared_ptr<const api_context> shared);

} // namespace muster::xds
