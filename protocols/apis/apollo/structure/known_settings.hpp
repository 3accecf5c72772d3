#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

namespace muster::apollo::structure {

/// Validates an Apollo server setting and returns the value to store. One that
/// Muster does not use is rejected with the list of supported ones, because
/// storing it would suggest that it works.
result<std::string> checked_setting(bool is_portal_setting,
                                    std::string_view name,
                                    std::string_view value);

} // namespace muster::apollo::structure
