#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

namespace muster::apollo::structure {

/// The value as it is stored. A name without an effect is refused with the
/// list of those that have one: to keep it would look as if it worked.
result<std::string> checked_setting(bool is_portals, std::string_view name,
                                    std::string_view value);

} // namespace muster::apollo::structure
