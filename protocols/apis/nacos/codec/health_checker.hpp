#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/naming/check_schedule.hpp"

/// The JSON form of a Nacos service's health check settings. Pure, any thread.
namespace muster::nacos {

/// An empty text means TCP. An `invalid_argument` error names the bad member.
result<naming::health_checker> parse_checker(std::string_view text);

std::string checker_json(const naming::health_checker& checker);

} // namespace muster::nacos
