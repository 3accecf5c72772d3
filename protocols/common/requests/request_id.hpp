#pragma once

#include <string>
#include <string_view>

/// By what a client, the access log and the audit log know one request.
namespace muster::common {

inline constexpr std::string_view request_id_header = "X-Request-Id";

/// Whether a client's own is taken: 1 to 128 visible characters of ASCII.
bool is_request_id(std::string_view text) noexcept;

/// 32 hexadecimal digits; unique, but no secret. Any thread.
std::string draw_request_id();

} // namespace muster::common
