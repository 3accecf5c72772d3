#pragma once

#include <memory>

#include "protocols/apis/memquorum/context.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"

namespace muster::memquorum {

/// The gRPC services of MemQuorum, a key-value and stream API (see
/// proto/doors/memquorum.proto). `shared` is null if they are only listed.
pipeline::grpc_api grpc_services(std::shared_ptr<const api_context> shared);

} // namespace muster::memquorum
