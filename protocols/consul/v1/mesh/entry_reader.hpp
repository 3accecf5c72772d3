#pragma once

#include <string_view>

#include "protocols/consul/v1/base/json.hpp"

namespace muster::consul::v1 {

inline constexpr std::string_view entry_failed = "Request decoding failed: ";

/// A configuration entry, or a part of one, with the names and the types that
/// clients expect: one that finds others cannot read the whole list. `type` is
/// as in entry_fields.hpp. Refuses unknown keys and values that do not fit.
json::value read_entry(const json::value& given, std::string_view type);

} // namespace muster::consul::v1
