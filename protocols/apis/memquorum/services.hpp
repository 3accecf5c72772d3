#pragma once

#include <memory>

#include "protocols/apis/memquorum/context.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"

namespace muster::memquorum {

/// Returns the four services of proto/doors/memquorum.proto. `shared` is null
/// if the methods are only listed.
pipeline::grpc_api grpc_services(std::shared_ptr<const api_context> shared);

} // namespace muster::memquorum
