#pragma once

#include <string>
#include <vector>

#include "protocols/apis/xds/rules/rules.hpp"

namespace muster::xds {

/// Describes the parts of a rule that only Envoy follows. Pure, any thread.
std::vector<std::string> grpc_limits_of(const rule_document& document);

} // namespace muster::xds
