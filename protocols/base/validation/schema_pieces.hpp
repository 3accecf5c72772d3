#pragma once

#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/value.hpp>
#include <re2/re2.h>

#include "actors/core/base/result.hpp"

/// Converts a JSON Schema to a form that is safe for valijson: it is cut into
/// single-level pieces, so that every step between them can be counted. This
/// code does no I/O.
namespace muster::validation {

namespace json = boost::json;

/// `{"piece": 7}` replaces a nested schema.
inline constexpr std::string_view piece_keyword = "piece";

struct schema_piece {
  using regex = std::shared_ptr<const RE2>;

  json::object for_library;
  bool is_false = false;

  // Keywords that the library would check with std::regex, in unbounded time,
  // or incorrectly.
  regex pattern;
  std::string format;
  std::vector<std::pair<regex, std::size_t>> pattern_properties;
  /// only with `pattern_properties`
  std::optional<std::size_t> other_properties;
  std::optional<std::size_t> property_names;
  std::optional<std::size_t> reference;
  double multiple_of = 0;
  bool has_unique_items = false;
};

/// The first piece is the root. `invalid_argument` gives the location of
/// anything that is invalid or would not be checked.
result<std::deque<schema_piece>> cut_schema(const json::value& schema);

/// `format` must be one that `cut_schema` accepted.
bool has_format(std::string_view format, const std::string& text);

/// Truncates a name for use in a message.
std::string shortened(std::string_view name);

} // namespace muster::validation
