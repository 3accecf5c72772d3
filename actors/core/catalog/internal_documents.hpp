#pragma once

#include <string_view>

namespace muster::catalog {

/// The kinds of documents with this prefix hold state of Muster's other APIs. A
/// Consul snapshot neither contains nor replaces them.
inline constexpr std::string_view internal_kinds = "internal-";

} // namespace muster::catalog
