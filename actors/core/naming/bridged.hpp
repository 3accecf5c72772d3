#pragma once

#include <string_view>

namespace muster::naming {

/// The sync domain stores a bridge's copies under a source that starts so.
inline constexpr std::string_view bridge_source_prefix = "bridge/";

} // namespace muster::naming
