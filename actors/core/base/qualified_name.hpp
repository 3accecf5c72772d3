#pragma once

#include <string_view>

#include "actors/core/base/ascii.hpp"

namespace muster {

/// Whether a host name means the same machine everywhere. A single label, such
/// as the host name of a container, and the names of loopback do not.
inline bool is_qualified_name(std::string_view name) {
  if (!name.contains('.'))
    return false;
  if (name.ends_with('.'))
    name.remove_suffix(1);
  const auto dotted = '.' + ascii::lower(name);
  return !dotted.ends_with(".localhost") && dotted != ".localhost.localdomain";
}

} // namespace muster
