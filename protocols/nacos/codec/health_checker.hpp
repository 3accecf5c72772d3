#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/naming/check_schedule.hpp"

/// A cluster's `healthChecker` as JSON. Pure, any thread.
namespace muster::nacos {

/// No text is TCP. `invalid_argument` names the member at fault.
result<naming::health_checker> parse_checker(std::string_view text);

std::string checker_json(const naming::health_checker& checker);

} // namespace muster::nacos
