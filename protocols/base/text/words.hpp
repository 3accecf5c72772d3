#pragma once

#include <string_view>

#include "actors/core/base/ascii.hpp"

/// Helpers for text in requests. These pure functions can run on any thread.
namespace muster::common {

/// Removes whitespace (all bytes <= ' ') from both ends.
std::string_view trim(std::string_view text) noexcept;
bool blank(std::string_view text) noexcept;
using ascii::to_lower;
/// Compares without regard to ASCII letter case.
bool same_letters(std::string_view a, std::string_view b) noexcept;

} // namespace muster::common
