#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "actors/core/naming/view.hpp"
#include "protocols/common/text/json.hpp"

/// Converts clients' JSON values as Jackson does with Nacos' settings: strings
/// convert to numbers and booleans, and vice versa. This code is pure and can
/// run on any thread.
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

/// Reads members of a request's JSON object. An absent member yields the
/// fallback, and a failed conversion makes `good` false permanently. The caller
/// owns the reader and uses it on one thread. Views live as long as the
/// document.
class json_fields {
public:
  explicit json_fields(const common::json_value& object) : object_(object) {}

  /// Whether all conversions so far have succeeded.
  bool good() const noexcept { return good_; }

  /// Numbers and booleans keep their spelling. Returns nullopt for null.
  std::optional<std::string_view> text(std::string_view name);
  std::string_view text_or(std::string_view name,
                           std::string_view fallback = {}) {
    return text(name).value_or(fallback);
  }
  bool flag(std::string_view name, bool fallback);
  std::int64_t number(std::string_view name, std::int64_t fallback);

  /// Returns nullptr if the member is absent or null.
  const common::json_value* object(std::string_view name);
  const common::json_value* array(std::string_view name);

private:
  const common::json_value* structure(std::string_view name,
                                      common::json_kind kind);
  template <class T>
  T taken(std::optional<T> converted, T fallback) {
    good_ = good_ && converted;
    return converted.value_or(fallback);
  }

  const common::json_value& object_;
  bool good_ = true;
};

} // namespace muster::nacos
