#pragma once

#include <string_view>

namespace muster::consul::v1 {

/// Returns the space-separated fields of a configuration entry kind or of a
/// nested struct, or "" if there is no such struct.
///
/// A field is `Name` for a string, or `Name:type`. An alias can follow the name
/// after `|`. A type is a struct name, `[]type` for a list, `{}type` for a map,
/// or one of `text`, `flag`, `int`, `count` (unsigned 32-bit), `index`
/// (unsigned 64-bit), `real`, `time`, `bytes` and `any`. Durations are `span`,
/// which is returned as a string, or `nanos`, which is returned as a number.
std::string_view entry_fields(std::string_view of);

} // namespace muster::consul::v1
