#pragma once

#include <string_view>

namespace muster::catalog {

/// Documents (generic records in the Consul catalog) whose kind has this prefix
/// belong to other APIs. A Consul snapshot neither contains nor replaces them.
inline constexpr std::string_view internal_kinds = "internal-";

} // namespace muster::catalog
