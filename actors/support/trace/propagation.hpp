#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/trace_context.hpp"

/// W3C trace context. Source: https://www.w3.org/TR/trace-context/ (level 1).
namespace muster::trace {

/// Parses a `traceparent` header. Returns nullopt if it is malformed, has the
/// forbidden version ff, or has an all-zero ID. The standard then requires a
/// new trace.
std::optional<trace_context> parse_traceparent(std::string_view header);

/// "00-<trace>-<parent>-<flags>".
std::string format_traceparent(const trace_context& trace);

/// Formats the trace ID as Jaeger shows it. Returns "" if there is no trace.
std::string trace_id(const trace_context& trace);

} // namespace muster::trace
