#pragma once

#include <string>
#include <string_view>

/// Keeps secrets out of error messages that quote their input.
namespace muster {

/// Hides the user information of every URL in `text`, and the values of its
/// `password=`, `token=` and `secret=` parameters.
std::string redact_credentials(std::string_view text);

/// Returns the name with which an argument or a settings key starts. What
/// follows a space, a colon or an equals sign may be a value.
std::string_view leading_name(std::string_view written);

} // namespace muster
