#pragma once

#include <string>
#include <vector>

#include "protocols/apis/xds/rules/rules.hpp"

namespace muster::xds {

/// Lists the parts of a traffic rule that Envoy applies but proxyless gRPC
/// clients do not. Pure, any thread.
std::vector<std::string> grpc_limits_of(const rule_document& document);

} // namespace muster::xds
