#pragma once

#include <string>
#include <string_view>

/// The ID that identifies a request for the client, access log and audit log.
namespace muster::common {

inline constexpr std::string_view request_id_header = "X-Request-Id";

/// Whether a client's ID is acceptable: 1 to 128 visible ASCII characters.
bool is_request_id(std::string_view text) noexcept;

/// Generates 32 hex digits, which are unique but not secret. It is thread-safe.
std::string generate_request_id();

} // namespace muster::common
