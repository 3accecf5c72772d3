#pragma once

#include <optional>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "protocols/common/requests/params.hpp"

/// Forms as `curl -F`, Postman and browsers send them when there may be files.
/// Source: RFC 7578, RFC 2046 5.1. Pure, any thread.
namespace muster::common {

/// Bytes that the head of one part may have.
inline constexpr std::size_t part_head_bytes_max = 8 << 10;

/// Whether a Content-Type says `multipart/form-data`.
bool is_multipart(std::string_view content_type) noexcept;

/// Adds the text parts of `body` to `into`. Parts with a file name are files,
/// not parameters, and passed over, as are parts without a name. Texts are read
/// as UTF-8 whatever a part says of itself, as Tomcat does. `body` must outlive
/// `into`. `invalid_argument` with the cause for a body that is broken or cut
/// off, and for more than `params::count_max` parts and parameters together.
result<void> parse_multipart(std::string_view content_type,
                             std::string_view body, params& into);

/// The bytes of the first part of that name, a file or not, as a view of
/// `body`; nothing if there is none before the body ends or breaks.
std::optional<std::string_view> find_part(std::string_view content_type,
                                          std::string_view body,
                                          std::string_view name);

} // namespace muster::common
