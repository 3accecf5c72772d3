#pragma once

#include <cstdint>
#include <string_view>

#include "actors/support/trace/propagation.hpp"
#include "actors/support/trace/span.hpp"
#include "protocols/frontend/pipeline/chain.hpp"
#include "protocols/frontend/pipeline/peer_address.hpp"
#include "protocols/transport/grpc/call.hpp"

/// Load shedding and tracing of gRPC calls. `grpc_api` shares them with the
/// Nacos SDK port, which has one method for all message types and needs no
/// coroutine for most calls.
namespace muster::pipeline {

/// Whether to reject the call because the server is overloaded, which is then
/// counted. `traffic` may be null.
inline bool reject_for_overload(const rpc::unary_call& call,
                                const common::permission& needs,
                                std::string_view point,
                                common::traffic_control* traffic) {
  if (!call.is_excess() || !needs.is_rate_limited())
    return false;
  if (traffic != nullptr)
    traffic->count_overload(point, parse_peer(call.peer()).ip);
  return true;
}

/// Continues the caller's trace. `context` receives the one to pass on.
inline trace::span begin_grpc_span(std::string_view traceparent,
                                   trace_context& context) {
  context = trace::parse_traceparent(traceparent).value_or(trace_context{});
  return trace::span::enter(context);
}

inline trace::span& set_grpc_attributes(trace::span& span,
                                        std::string_view product,
                                        std::string_view service,
                                        std::string_view method, errc status) {
  return span.set("rpc.system", "grpc")
      .set("rpc.service", service)
      .set("rpc.method", method)
      .set("rpc.grpc.status_code", static_cast<std::uint64_t>(status))
      .set("muster.door", product);
}

} // namespace muster::pipeline
