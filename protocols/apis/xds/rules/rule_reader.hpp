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

#include "protocols/apis/xds/rules/rules.hpp"

/// What the readers of Istio's and Consul's rules share. One invalid route
/// makes Envoy reject the routes of all services, so every check here is at
/// least as strict as Envoy's. Pure, any thread.
namespace muster::xds {

/// Thrown while a document is read. The text names the field and the cause.
struct invalid_rule : std::runtime_error {
  using std::runtime_error::runtime_error;
};

/// The limits of a list or map, and of a number, in a rule or in metadata.
inline constexpr std::size_t rule_items_max = 256;
inline constexpr std::uint32_t rule_count_max = 1'000'000'000;
inline constexpr std::uint32_t ring_size_max = 65'536;

/// A value in a document, which must outlive it. Null counts as absent. The
/// accessors throw `invalid_rule` for a value of another type.
class rule_field {
public:
  explicit rule_field(const boost::json::value* value, std::string path = {})
      : value_(value != nullptr && !value->is_null() ? value : nullptr),
        path_(std::move(path)) {}

  explicit operator bool() const noexcept { return value_ != nullptr; }
  const std::string& path() const noexcept { return path_; }
  [[noreturn]] void reject(std::string_view cause) const;
  const rule_field& required() const;
  /// Rejects any other member, because ignoring a part of a rule could send
  /// requests to the wrong place.
  const rule_field& with_only(std::initializer_list<std::string_view>) const;

  rule_field operator[](std::string_view name) const;
  std::vector<rule_field> items() const;
  std::vector<std::pair<std::string, rule_field>> members() const;

  /// One line. Numbers and booleans count as text. Empty if absent.
  std::string text() const;
  bool flag() const;
  double real(double low, double high) const; ///< 0 if absent
  std::optional<std::uint32_t> count(std::uint32_t low = 0,
                                     std::uint32_t high = rule_count_max) const;
  /// A text such as `1.5s`, or nanoseconds.
  std::optional<milliseconds> duration(milliseconds low = {}) const;

private:
  const boost::json::value* value_;
  std::string path_;
};

/// Whether it can be the name of a header or a cookie.
bool is_token(std::string_view name) noexcept;
/// Returns `name` in lower case. `at` is for the error.
std::string checked_header_name(const rule_field& at, std::string_view name);
std::string checked_subset_name(const rule_field& at, std::string_view name);
/// The name of a query parameter or a cookie.
std::string checked_token(const rule_field& at, std::string_view name);

text_match read_match(text_match::kind how, const rule_field& value);
/// Reads the one of the alternatives that is present.
std::optional<text_match> read_one_match(
    const rule_field& in,
    std::initializer_list<std::pair<std::string_view, text_match::kind>> names);
header_edits read_header_edits(const rule_field& set, const rule_field& add,
                               const rule_field& remove,
                               std::vector<std::string>& warnings);
/// `condition` is one of Envoy's names or an HTTP status code.
void add_retry_condition(const rule_field& at, std::string_view condition,
                         retry_policy& to);
/// Drops targets without a share, and makes the other shares add up to 1.
void normalize_shares(const rule_field& at, std::vector<target>& targets);

} // namespace muster::xds
