#pragma once

#include <string>
#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"

/// Consul's service mesh config entries, which Muster only stores for clients.
namespace muster::consul::v1 {

inline constexpr std::string_view intentions_kind = "service-intentions";

/// Returns the type name that entries of this kind have in the catalog's table
/// of JSON documents, such as `config:service-defaults`.
std::string entries_of(std::string_view entry_kind);

/// Sets the precedence of each source. Throws if a source is invalid.
void normalize_intentions(json::object& entry);

} // namespace muster::consul::v1
