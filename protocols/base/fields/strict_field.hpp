#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/value.hpp>

#include "actors/core/base/clock.hpp"

/// Reads Boost.JSON trees strictly, for documents that people write. Pure, any
/// thread.
namespace muster {

/// Thrown while a document is read. The text names the field and the cause.
struct invalid_field : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The limits of a list or map, and of a number.
inline constexpr std::size_t field_items_max = 256;
inline constexpr std::uint32_t field_count_max = 1'000'000'000;

/// A value in a document, which must outlive it. Null counts as absent. The
/// accessors throw `invalid_field` for a value of another type.
class strict_field {
public:
  explicit strict_field(const boost::json::value* value, std::string path = {})
      : value_(value != nullptr && !value->is_null() ? value : nullptr),
        path_(std::move(path)) {}

  explicit operator bool() const noexcept { return value_ != nullptr; }
  const std::string& path() const noexcept { return path_; }
  [[noreturn]] void reject(std::string_view cause) const;
  const strict_field& required() const;
  /// Rejects any other member, so that a typo is not silently ignored.
  const strict_field& with_only(std::initializer_list<std::string_view>) const;

  strict_field operator[](std::string_view name) const;
  std::vector<strict_field> items() const;
  std::vector<std::pair<std::string, strict_field>> members() const;

  /// One line. Numbers and booleans count as text. Empty if absent.
  std::string text() const;
  bool flag() const;
  double real(double low, double high) const; ///< 0 if absent
  std::optional<std::uint32_t>
  count(std::uint32_t low = 0, std::uint32_t high = field_count_max) const;
  /// A text such as `1.5s`, or nanoseconds.
  std::optional<milliseconds> duration(milliseconds low = {}) const;

private:
  const boost::json::value* value_;
  std::string path_;
};

} // namespace muster
