#pragma once

#include <string>
#include <string_view>

#include "protocols/consul/v1/base/json.hpp"

/// Configuration entries. They are kept for who reads them: Muster runs no
/// mesh.
namespace muster::consul::v1 {

inline constexpr std::string_view intentions_kind = "service-intentions";

/// The sort of the documents of a kind of entries.
std::string entries_of(std::string_view entry_kind);

/// Refuses sources that say nothing, and gives each its precedence.
void settle_intentions(json::object& entry);

} // namespace muster::consul::v1
