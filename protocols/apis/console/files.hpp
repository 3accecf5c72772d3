#pragma once

#include <string_view>

#include "protocols/base/http/http_types.hpp"

namespace muster::console {

/// Serves a static file of the web console, compressed if the client accepts
/// that. Returns 304 if the client has it and 404 if unknown. Thread-safe.
http::response serve_file(std::string_view name, const http::request& request);

/// Adds security headers that let a browser run only the page's own files, and
/// that forbid framing and content type sniffing.
http::response with_security_headers(http::response response);

} // namespace muster::console
