#pragma once

#include <string_view>

namespace muster::consul::v1 {

/// The fields of a kind of configuration entries, or of a struct within one,
/// between blanks. Empty: there is no such struct.
///
/// A field is `Name` for a text, or `Name:type`; another name for it may follow
/// its own behind `|`. Types are names of structs, `[]type` for a list,
/// `{}type` for a map, and `text`, `flag`, `int`, `count` (32 bits without a
/// sign), `index` (64), `real`, `time`, `bytes`, `any`, and two for durations:
/// `span` is served as text and `nanos` as a number.
std::string_view entry_fields(std::string_view of);

} // namespace muster::consul::v1
