#pragma once

#include <optional>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "protocols/base/http/params.hpp"

/// Parses multipart forms (RFC 7578, RFC 2046 5.1), as sent by `curl -F`,
/// Postman and browsers. These pure functions can run on any thread.
namespace muster::common {

/// The size limit for the headers of one part.
inline constexpr std::size_t part_head_bytes_max = 8 << 10;

/// Whether a Content-Type is `multipart/form-data`.
bool is_multipart(std::string_view content_type) noexcept;

/// Adds the text parts of `body` to `into`, and skips files and unnamed parts.
/// As in Tomcat, text is read as UTF-8 whatever a part declares. `body` must
/// outlive `into`. Fails with `invalid_argument` and the cause if the body is
/// malformed or truncated, or if parts and parameters together exceed
/// `params::count_max`.
result<void> parse_multipart(std::string_view content_type,
                             std::string_view body, params& into);

/// Returns the first part with this name, file or not, as a view of `body`.
/// Returns nullopt if there is none before the end or an error.
std::optional<std::string_view> find_part(std::string_view content_type,
                                          std::string_view body,
                                          std::string_view name);

} // namespace muster::common
