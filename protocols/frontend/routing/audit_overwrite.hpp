#pragma once

#include <string_view>

namespace muster::common {

/// A handler of a POST that can create or replace adds this to
/// `request::change_details`, before any other detail, if it replaces. The
/// audit record is then an update.
inline constexpr std::string_view overwrite_detail = "overwrite";

} // namespace muster::common
