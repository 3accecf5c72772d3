#pragma once

#include <cstdint>

#include "actors/support/trace/span.hpp"
#include "protocols/base/http/http_types.hpp"
#include "protocols/frontend/routing/router.hpp"

namespace muster::http {

/// Names a request's span and gives it the attributes of OpenTelemetry's
/// conventions for HTTP servers. `to` is null if no route was found.
void describe_span(trace::span& traced, const common::bound_route* to,
                   const request& request, unsigned status, std::uint16_t port);

} // namespace muster::http
