#pragma once

#include <string_view>

#include "protocols/consul/v1/base/endpoint.hpp"

/// Other namespaces than the default one hold services of other doors, and
/// nothing else. All of this does nothing unless the door has namespaces.
namespace muster::consul::v1 {

/// What `ns` names; empty: the default one.
std::string_view other_namespace(const call& c);

/// Makes the call show that namespace, or refuses it.
void enter_namespace(const endpoint& to, call& c);

/// For bodies that name one.
void require_default_namespace(const call& c, std::string_view name);

} // namespace muster::consul::v1
