#pragma once

#include <string_view>

#include "protocols/common/requests/http_types.hpp"

namespace muster::console {

/// One of the page's files, compressed if the client takes that; 304 if it has
/// it, 404 if there is none. Any thread.
http::response serve_file(std::string_view name, const http::request& asked);

/// Adds what keeps a browser from running, framing or guessing anything else
/// than the page's own files.
http::response confined(http::response answer);

} // namespace muster::console
