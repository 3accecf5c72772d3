#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "protocols/frontend/pipeline/traffic_control.hpp"

/// Pure parsers for Nacos' limit rule files. A blank text means no rule. Absent
/// and null members get Nacos' defaults, and unknown members are ignored. An
/// `invalid_argument` error names the member.
namespace muster::rule_files {

/// Parses `{"pointName":…,"pointRule":{"maxCount":N,"period":"SECONDS",
/// "monitorType":"intercept"}}`. Returns nullopt if there is no limit, which
/// includes a negative count.
result<std::optional<common::point_rule>>
read_point_rule(std::string_view text);

struct connection_rule {
  std::optional<std::size_t> clients_max;     ///< `countLimit`
  std::set<std::string, std::less<>> watched; ///< `monitorIpList`
};
/// Parses `{"countLimit":N,"monitorIpList":["10.0.0.1"]}`.
result<connection_rule> read_connection_rule(std::string_view text);

} // namespace muster::rule_files
