#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocols/apis/xds/mapping/registry.hpp"

namespace muster::xds {

/// A dry run of publishing a traffic rule config, with effects on other rules.
struct rule_check {
  /// Why the config, or the routes of a service, would not be in force.
  std::vector<std::string> errors;
  std::vector<std::string> warnings, notes;
  std::vector<std::string> services; ///< that the config has rules for
};

/// It can take as long as reading the namespace's rules. Pure, any thread.
rule_check check_rule_config(const registry_snapshot& in,
                             std::string_view space, std::string_view data_id,
                             std::string_view content);

} // namespace muster::xds
