#pragma once

#include <cstddef>

namespace muster {

/// Whether a source lacks so much of what was copied from it that it may have
/// lost its data. A sync holds such a removal back until it is confirmed.
constexpr bool is_mass_removal(std::size_t missing, std::size_t copied) {
  return 2 * missing > copied;
}

} // namespace muster
