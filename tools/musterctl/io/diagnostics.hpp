#pragma once

#include <string>
#include <string_view>
#include <vector>

/// Warnings and hints for the user.
namespace muster::ctl {

/// Writes one line to standard error. Control characters are escaped.
void warn(const std::string& text);

/// `; did you mean 'NAME'?` for the name that is closest to `typed`, or an
/// empty string if none is close.
std::string suggestion(std::string_view typed,
                       const std::vector<std::string>& names);

} // namespace muster::ctl
