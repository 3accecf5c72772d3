#pragma once

#include <string>
#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"

/// Configuration entries. Muster runs no mesh and only stores them for clients.
namespace muster::consul::v1 {

inline constexpr std::string_view intentions_kind = "service-intentions";

/// Returns the document type for a kind of entry.
std::string entries_of(std::string_view entry_kind);

/// Rejects incomplete sources and sets each source's precedence.
void normalize_intentions(json::object& entry);

} // namespace muster::consul::v1
