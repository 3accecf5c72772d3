#pragma once

#include <string>
#include <string_view>

/// Finds what is valid by a format's standard, but makes common clients fail or
/// read something else. Pure; any thread.
namespace muster::validation {

/// Returns the first hazard, or an empty text. It names lines, and never quotes
/// the content, whose syntax must be valid. `format` is from `format_named`.
std::string find_syntax_hazard(std::string_view format,
                               std::string_view content);

} // namespace muster::validation
