#pragma once

#include <cstdint>
#include <optional>

#include "actors/core/naming/view.hpp"
#include "protocols/base/fields/field_reader.hpp"
#include "protocols/base/text/json.hpp"

/// Converts clients' JSON values as Jackson does with Nacos' settings: strings
/// convert to numbers and booleans, and vice versa. Pure, any thread.
namespace muster::nacos {

/// Jackson parses one value and ignores any text after it.
inline constexpr common::json_limits client_json{.ignore_rest = true};

/// Converts to `boolean`. `true`, "true", "True", "TRUE" and nonzero integers
/// are true; null, "" and "null" are false. Returns nullopt for non-booleans.
std::optional<bool> to_flag(const common::json_value& value) noexcept;

/// Converts to `int` or `long`. A fraction is truncated in a number but
/// rejected in a string. Null, "" and "null" are 0.
std::optional<std::int64_t> to_whole(const common::json_value& value) noexcept;

/// Converts to `double`. Null, "" and "null" are 0. NaN and infinities fail.
std::optional<double> to_real(const common::json_value& value) noexcept;

/// How null members of a map are treated.
enum class null_members : std::uint8_t {
  left_out,
  empty ///< for maps in which only the names matter
};

/// Converts to `Map<String, String>`. Numbers and booleans keep their spelling,
/// and null is an empty map. Returns nullopt for a value that is not an object
/// or that contains arrays or objects.
std::optional<naming::metadata_map>
to_texts(const common::json_value& value,
         null_members nulls = null_members::left_out);

inline constexpr frontend::field_dialect jackson_dialect{.to_flag = &to_flag,
                                                         .to_whole = &to_whole};

/// A field reader with these conversions.
class json_fields : public frontend::field_reader {
public:
  explicit json_fields(const common::json_value& object) noexcept
      : field_reader(object, jackson_dialect) {}
};

} // namespace muster::nacos
