#pragma once

#include <string_view>

#include "actors/trace/span.hpp"
#include "protocols/dns/responder.hpp"

namespace muster::dns {

/// Of a message that came in. DNS carries no context, so each begins a trace.
trace::span begin_span(std::string_view message, transport by,
                       const ip_address& sender);
/// `answer` is as it is sent; empty: there is none.
void end_span(trace::span& traced, std::string_view answer);

} // namespace muster::dns
