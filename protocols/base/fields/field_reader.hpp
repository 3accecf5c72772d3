#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "protocols/base/text/json.hpp"

namespace muster::frontend {

/// Which JSON values a product accepts for each type of field. A conversion
/// returns nullopt to reject a value. It is required only if the product reads
/// fields of that type.
struct field_dialect {
  std::optional<bool> (*to_flag)(const common::json_value&) = nullptr;
  std::optional<std::int64_t> (*to_whole)(const common::json_value&) = nullptr;
  /// Whether `true` and `false` are accepted as strings. Numbers always are.
  bool flags_are_text = true;
  /// Whether a boolean or number must first be valid as a string. Null and ""
  /// then count as absent.
  bool converts_from_text = false;
};

/// Reads the fields of a request's JSON object. A field that is absent or
/// rejected yields the fallback, so the caller checks once, after all reads.
/// The caller owns the reader and uses it on one thread. Views live as long as
/// the document.
class field_reader {
public:
  /// All arguments must outlive the reader. A rejected field is described in
  /// `first_error`, unless that is null or already holds an error.
  field_reader(const common::json_value& object, const field_dialect& dialect,
               std::optional<error>* first_error = nullptr) noexcept
      : object_(object), dialect_(dialect), first_error_(first_error) {}

  /// Whether no field has been rejected.
  bool good() const noexcept { return good_; }

  /// Numbers and booleans keep their spelling. Returns nullopt for null.
  std::optional<std::string_view> text(std::string_view name) {
    const auto& value = object_[name];
    if (value.is(common::json_kind::null))
      return std::nullopt;
    if (!value.is_structure()
        && (dialect_.flags_are_text || !value.is(common::json_kind::flag)))
      return value.text();
    reject(name, "a string");
    return std::nullopt;
  }
  std::string_view text_or(std::string_view name,
                           std::string_view fallback = {}) {
    return text(name).value_or(fallback);
  }
  bool flag(std::string_view name, bool fallback) {
    return converted(name, dialect_.to_flag, "true or false", fallback);
  }
  std::int64_t number(std::string_view name, std::int64_t fallback) {
    return converted(name, dialect_.to_whole, "a whole number", fallback);
  }

  /// These return nullptr if the field is absent or null.
  const common::json_value* object(std::string_view name) {
    return structure(name, common::json_kind::object, "an object");
  }
  const common::json_value* array(std::string_view name) {
    return structure(name, common::json_kind::array, "a list");
  }

private:
  template <class Value>
  Value converted(std::string_view name,
                  std::optional<Value> (*convert)(const common::json_value&),
                  std::string_view expected, Value fallback) {
    const auto* value = object_.find(name);
    if (value == nullptr
        || (dialect_.converts_from_text && text_or(name).empty()))
      return fallback;
    const auto out = convert(*value);
    if (!out)
      reject(name, expected);
    return out.value_or(fallback);
  }

  const common::json_value* structure(std::string_view name,
                                      common::json_kind kind,
                                      std::string_view expected) {
    const auto& value = object_[name];
    if (value.is(kind))
      return &value;
    if (!value.is(common::json_kind::null))
      reject(name, expected);
    return nullptr;
  }

  void reject(std::string_view name, std::string_view expected) {
    good_ = false;
    if (first_error_ != nullptr && !first_error_->has_value())
      *first_error_ =
          error{errc::invalid_argument,
                std::string(name).append(" must be ").append(expected)};
  }

  const common::json_value& object_;
  const field_dialect& dialect_;
  std::optional<error>* first_error_;
  bool good_ = true;
};

} // namespace muster::frontend
