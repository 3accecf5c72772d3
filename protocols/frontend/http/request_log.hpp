#pragma once

#include <string_view>

#include "protocols/base/http/http_types.hpp"

namespace muster::http {

/// Logs the client, request, user agent and outcome at debug level, and the
/// reason if permissions or limits rejected it. It omits query and body, which
/// may have contents and passwords. If debug logging is off, it costs one
/// comparison.
void log_request(const request& request, const response& response,
                 unsigned status);

void log_aborted_response(const request& request, std::string_view why);

} // namespace muster::http
