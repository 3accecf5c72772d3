#pragma once

#include <cstddef>
#include <string_view>

#include "protocols/base/limits/limits.hpp"
#include "protocols/apis/nacos/grpc/bi_stream.hpp"
#include "protocols/apis/nacos/grpc/metrics.hpp"
#include "protocols/transport/grpc/call.hpp"

namespace muster::nacos::remote {

/// A client's first call; answered before the table of messages is looked at.
inline constexpr std::string_view server_check = "ServerCheckRequest";

/// What all unary calls of a server share; outlives them.
struct unary_parts {
  const stream_parts& streams;
  call_metrics& metrics;
  std::size_t message_bytes_max;
  /// Bytes of requests being worked on, all clients together.
  common::permits& bytes;
  milliseconds request_timeout;
};

/// Answers one call of `/Request/request`, now or later. The order of the checks
/// is that of Nacos.
void serve_unary(const unary_parts& parts, rpc::unary_call& call);

/// Whether a request is a health check or a server check.
bool is_probe(std::string_view request);

/// Size of a message with JSON escapes counted as what they stand for.
std::size_t unescaped_size(std::string_view message) noexcept;

} // namespace muster::nacos::remote
