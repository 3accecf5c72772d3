#pragma once

#include <cstddef>
#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include "protocols/apis/conflux/graphql/schema.hpp"

/// Turns a GraphQL request into an execution plan, and the results into a
/// response. This code does no I/O and can run on any thread.
namespace muster::conflux::graphql {

inline constexpr std::size_t definitions_max = 100;
inline constexpr std::size_t root_fields_max = 20;
/// The most fields and values after expanding fragments and variables.
inline constexpr std::size_t steps_max = 50'000;
/// The size limit for their text, and for a response, in which each value
/// counts as `value_bytes`.
inline constexpr std::size_t bytes_max = std::size_t{32} << 20;
inline constexpr std::size_t value_bytes = 128;

struct field {
  std::string key;
  const declaration* declared = nullptr;
  json::object given; ///< its arguments, keyed by `member_name`
  std::vector<field> below;
  position at;
};

struct plan {
  bool is_mutation = false;
  std::vector<field> roots;
};

/// Validates the whole document, then plans the named operation, or the only
/// one. Returns the first error that it finds.
std::expected<plan, fault> make_plan(std::string_view query,
                                     std::string_view operation_name,
                                     const json::object& variables);

/// `{message, locations}`
json::object error_of(const fault& reason);

/// Builds the response by selecting the requested fields from the root results.
class response_builder {
public:
  void add(const field& root, const json::value& found);
  /// `code` goes into the error's extensions.
  void add_failure(const field& root, std::string_view code,
                   std::string_view message);
  /// Whether the response has reached its size limit.
  bool is_full() const noexcept { return bytes_ > bytes_max; }
  json::object finish();

private:
  /// Returns nullopt if the value is null but its type is non-null.
  std::optional<json::value> complete(const field& selected,
                                      std::string_view wrappers,
                                      const json::value& found);
  std::optional<json::value> complete_list(const field& selected,
                                           std::string_view wrappers,
                                           const json::array& found);
  std::optional<json::value> complete_object(const field& selected,
                                             const json::value& found);
  json::value complete_leaf(const field& selected, const json::value& found);
  void add_field_error(const field& selected, std::string_view code,
                       std::string_view message);

  json::object data_;
  json::array errors_;
  json::array path_;
  std::size_t bytes_ = 0;
  bool is_null_ = false; ///< a non-null root field has failed
};

} // namespace muster::conflux::graphql
