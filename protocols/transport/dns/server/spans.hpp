#pragma once

#include <string_view>

#include "actors/support/trace/span.hpp"
#include "protocols/transport/dns/responder.hpp"

namespace muster::dns {

/// Starts a span for a received message. DNS carries no trace context, so each
/// message starts a new trace.
trace::span begin_span(std::string_view message, transport by,
                       const ip_address& sender);
/// `response` is the response as sent, or empty if there is none.
void end_span(trace::span& traced, std::string_view response);

} // namespace muster::dns
