#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <set>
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

/// The values of a document that a reader has used.
using used_fields = std::set<const boost::json::value*>;

/// A value in a document, which must outlive it. Null counts as absent. The
/// accessors throw `invalid_field` for a value of another type.
class strict_field {
public:
  /// The accessors of this field and of those below it fill `used`, if given.
  explicit strict_field(const boost::json::value* value, std::string path = {},
                        used_fields* used = nullptr)
      : value_(value != nullptr && !value->is_null() ? value : nullptr),
        path_(std::move(path)), used_(used) {}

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

  /// The paths of the fields that are set, but that no accessor has read. Zero,
  /// false and empty values count as not set. It needs `used`.
  std::vector<std::string> unused_paths() const;

private:
  /// Returns whether there is a value.
  bool use() const;
  strict_field member_field(std::string_view name,
                            const boost::json::value* value) const;
  strict_field item_field(std::size_t position) const;

  const boost::json::value* value_;
  std::string path_;
  used_fields* used_;
};

} // namespace muster
