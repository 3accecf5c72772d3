#pragma once

#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/naming/view.hpp"
#include "protocols/apis/xds/rules/rules.hpp"
#include "protocols/base/filter/expression.hpp"

/// Converts Consul's config entries to xDS traffic rules. Pure, any thread.
namespace muster::xds {

/// The kinds of entries that are read.
inline constexpr std::string_view consul_rule_kinds[] = {
    "proxy-defaults", "service-defaults", "service-resolver", "service-router",
    "service-splitter"};

/// Reads an entry as the catalog stores it. The error names the field and the
/// cause. A field that is set and has no effect gets a warning.
result<rule_document> read_consul_entry(std::string_view kind,
                                        std::string_view name,
                                        std::string_view json);

/// An instance as the filter of a subset sees it.
struct filtered_instance {
  const naming::instance& of;
};
using subset_filter = filter::expression<filtered_instance>;
result<subset_filter> parse_subset_filter(std::string_view text);

} // namespace muster::xds
