#pragma once

#include <string_view>

#include "protocols/base/http/http_types.hpp"
#include "protocols/transport/http2/stream.hpp"

/// Sends handlers' responses over HTTP/2. The fields are as for HTTP/1.1, but
/// with lowercase names and without connection-specific ones.
namespace muster::http {

/// Sends a whole response. `head_only` is for HEAD, and `date` as in `framing`.
void send_http2_response(http2::stream& to, response r, std::string_view date,
                         bool head_only);

/// Starts a response whose body follows in parts.
void send_live_head(http2::stream& to, const response& r, std::string_view date,
                    bool head_only);

} // namespace muster::http
