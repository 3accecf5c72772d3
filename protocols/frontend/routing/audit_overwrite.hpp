#pragma once

#include <string_view>

namespace muster::common {

/// Makes the audit log record a create-or-replace POST as an update. A handler
/// that replaces data adds it as the first of `request::change_details`.
inline constexpr std::string_view overwrite_detail = "overwrite";

/// Keeps a heartbeat out of the audit log if it shares its route with changes.
/// The handler makes it the only one of `request::change_details`.
inline constexpr std::string_view heartbeat_detail = "heartbeat";

} // namespace muster::common
