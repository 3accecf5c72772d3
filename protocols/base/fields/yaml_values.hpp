#pragma once

#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

#include "actors/core/base/result.hpp"

namespace muster::frontend {

/// Converts YAML to one JSON value per document, with aliases and merge keys
/// expanded. The text must have passed `check_syntax`, and have no byte order
/// mark. Errors are `invalid_argument`. Pure, any thread.
result<std::vector<boost::json::value>> yaml_as_values(std::string_view text);

} // namespace muster::frontend
