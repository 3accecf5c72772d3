#pragma once

#include <string_view>

#include "protocols/apis/consul/v1/base/endpoint.hpp"

/// Handles Consul's `?ns=`. Non-default namespaces contain only services of
/// other APIs. These functions do nothing unless namespaces are enabled.
namespace muster::consul::v1 {

/// Returns the namespace in `ns`, or "" for the default one.
std::string_view other_namespace(const call& c);

/// Switches the call to that namespace, or rejects it.
void enter_namespace(const endpoint& to, call& c);

/// Rejects any other namespace that a request body names.
void require_default_namespace(const call& c, std::string_view name);

} // namespace muster::consul::v1
