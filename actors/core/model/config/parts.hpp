#pragma once

#include <string_view>

namespace muster::model {

/// An aggregated config's content is its parts, by name, with this in between.
inline constexpr std::string_view part_separator = "\r\n";

} // namespace muster::model
