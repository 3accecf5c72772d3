#pragma once

#include <memory>

#include "protocols/transport/grpc/call_scheduler.hpp"
#include "protocols/transport/grpc/core.hpp"
#include "protocols/transport/http2/stream.hpp"

namespace muster::rpc {

/// Finds out what a request is and gives whoever answers it; null if it was
/// refused at once. On the connection's thread, whose outbox it is.
std::shared_ptr<http2::exchange>
begin_call(const std::shared_ptr<server_core>& core,
           const std::shared_ptr<outbox>& home,
           const std::shared_ptr<call_scheduler>& scheduler, http2::stream& to);

} // namespace muster::rpc
