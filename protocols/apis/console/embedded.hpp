#pragma once

#include <span>
#include <string_view>

namespace muster::console {

struct embedded_file {
  std::string_view name; ///< relative to `web/`
  std::string_view bytes;
};

/// The web console's static files, compiled in by `tools/cmake/Embed.cmake`.
std::span<const embedded_file> embedded();

} // namespace muster::console
