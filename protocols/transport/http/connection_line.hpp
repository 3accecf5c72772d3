#pragma once

#include <string_view>

namespace muster::http {

/// Returns a response's `Connection` line, if it needs one (RFC 9112, 9.3).
inline std::string_view connection_line(bool keep, bool http_1_0) noexcept {
  if (!keep)
    return "Connection: close\r\n";
  return http_1_0 ? "Connection: keep-alive\r\n" : "";
}

} // namespace muster::http
