#pragma once

#include <string_view>

namespace muster {

/// Holds the ephemeral instances that Muster registers for its own use.
inline constexpr std::string_view internal_namespace = "muster-internal";

} // namespace muster
