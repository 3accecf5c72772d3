#pragma once

#include <string>
#include <string_view>

namespace muster::model::ai {

/// Returns the `name` member of a JSON object, or "" if the text is not a valid
/// JSON object or the member is neither a string nor an integer. Stored index
/// keys depend on the result, so it must never change. Pure, any thread.
std::string entry_name(std::string_view json);

} // namespace muster::model::ai
