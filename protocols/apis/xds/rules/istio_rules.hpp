#pragma once

#include <cstddef>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "protocols/apis/xds/rules/rules.hpp"

namespace muster::xds {

/// Only configs of this group are rules, so that one permission guards them.
inline constexpr std::string_view rule_group = "ISTIO";
inline constexpr std::size_t rule_bytes_max = std::size_t{256} << 10U;

/// Reads VirtualService and DestinationRule documents, in YAML or JSON. They
/// can name only services of `space`, the config's namespace. The error names
/// the field and the cause. Pure, any thread.
result<rule_document> read_istio_rules(std::string_view content,
                                       std::string_view space,
                                       std::string_view domain_suffix);

} // namespace muster::xds
