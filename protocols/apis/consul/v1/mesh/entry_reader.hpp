#pragma once

#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"

namespace muster::consul::v1 {

inline constexpr std::string_view entry_failed = "Request decoding failed: ";

/// Normalizes a configuration entry, or a part of one, to the names and types
/// that clients expect, because one mismatch keeps a client from parsing a
/// whole list. `type` is as in entry_fields.hpp. Rejects unknown keys and
/// values of the wrong type.
json::value read_entry(const json::value& input, std::string_view type);

} // namespace muster::consul::v1
