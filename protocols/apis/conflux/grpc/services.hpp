#pragma once

#include <memory>

#include "protocols/apis/conflux/context.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"

namespace muster::conflux {

/// The Conflux config release API over gRPC (proto/doors/conflux_v1.proto).
/// `shared` is null if the methods are only listed.
pipeline::grpc_api grpc_services(std::shared_ptr<const api_context> shared);

} // namespace muster::conflux
