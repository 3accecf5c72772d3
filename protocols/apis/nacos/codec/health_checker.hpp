#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/naming/check_schedule.hpp"

/// Converts a cluster's `healthChecker` from and to JSON. These pure functions
/// can run on any thread.
namespace muster::nacos {

/// An empty text means TCP. An `invalid_argument` error names the bad member.
result<naming::health_checker> parse_checker(std::string_view text);

std::string checker_json(const naming::health_checker& checker);

} // namespace muster::nacos
