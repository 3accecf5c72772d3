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

/// A JSON Schema in the form that is safe to give to valijson: cut into pieces
/// of one level, so that every step from one to the next can be counted. Pure.
namespace muster::conflux {

namespace json = boost::json;

/// `{"piece": 7}` stands where a schema had another one in it.
inline constexpr std::string_view piece_keyword = "piece";

struct schema_piece {
  using regex = std::shared_ptr<const RE2>;

  json::object for_library;
  bool is_false = false;

  // What the library would do with std::regex, in unbounded time, or wrongly.
  regex pattern;
  std::string format;
  std::vector<std::pair<regex, std::size_t>> pattern_properties;
  std::optional<std::size_t> other_properties; ///< beside those only
  std::optional<std::size_t> property_names;
  std::optional<std::size_t> reference;
  double multiple_of = 0;
  bool has_unique_items = false;
};

/// The first is the whole. `invalid_argument` names the place of what is wrong
/// or would not be checked.
result<std::deque<schema_piece>> cut_schema(const json::value& schema);

/// For a format that `cut_schema` took.
bool has_format(std::string_view format, const std::string& text);

/// The beginning of a name, for a message.
std::string shortened(std::string_view name);

} // namespace muster::conflux
