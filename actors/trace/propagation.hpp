#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/trace_context.hpp"

/// W3C trace context. Source: https://www.w3.org/TR/trace-context/ (level 1).
namespace muster::trace {

/// Parses a `traceparent` header. Nothing if it is malformed, of the forbidden
/// version ff, or has an all-zero id; then the standard wants a new trace.
std::optional<trace_context> parse_traceparent(std::string_view header);

/// "00-<trace>-<parent>-<flags>".
std::string format_traceparent(const trace_context& trace);

/// As Jaeger shows it; empty if there is no trace.
std::string trace_id(const trace_context& trace);

} // namespace muster::trace
