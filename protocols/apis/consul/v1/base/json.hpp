#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json.hpp>

#include "protocols/apis/consul/v1/base/call.hpp"
#include "protocols/apis/consul/v1/base/values.hpp"
#include "protocols/base/fields/lenient_fields.hpp"

/// Parses request bodies as Go decodes structs: names are case-insensitive,
/// null means absent, and unknown fields are errors.
namespace muster::consul::v1 {

namespace json = boost::json;

enum class as : std::uint8_t {
  text,
  flag,
  integer,
  index, ///< an unsigned 64-bit integer
  real,
  duration, ///< a Go duration string or nanoseconds; read as nanoseconds
  bytes,    ///< base64; read as the decoded bytes
  texts,
  text_map,
  object,
  objects,
  object_map,
  anything,
};

struct field;
/// A view of a struct's fields, which must be static data.
class shape {
public:
  constexpr shape() = default;
  template <std::size_t Size>
  constexpr shape(const field (&all)[Size]) : all_(all), size_(Size) {}
  std::span<const field> fields() const noexcept;

private:
  const field* all_ = nullptr;
  std::size_t size_ = 0;
};

struct field {
  /// The name and its aliases, separated by `|`. `*` ignores unknown fields.
  std::string_view names;
  as is = as::text;
  shape of = {};
};

inline constexpr std::string_view decode_failed = "Request decode failed: ";

/// Parses the first value in the text. These three functions reject invalid
/// input with 400 and a message that starts with `prefix`.
json::value parse_body(std::string_view text,
                       std::string_view prefix = decode_failed);
/// Returns the object with the shape's spelling of names and its value types.
json::object read_object(const json::value& input, shape of,
                         std::string_view prefix = decode_failed);
json::object read_body(const call& c, shape of,
                       std::string_view prefix = decode_failed);

/// These return an empty value or 0 if there is no member of the type.
std::int64_t integer_of(const json::object& in, std::string_view name);
std::uint64_t index_of(const json::object& in, std::string_view name);
std::vector<json::object> objects_of(const json::object& in,
                                     std::string_view name);
/// Reads a map of strings.
std::vector<std::pair<std::string, std::string>>
pairs_of(const json::object& in, std::string_view name);

/// Returns an empty object if the text is not a JSON object.
json::object parse_object(std::string_view text);
/// Adds the shape's missing fields with Go's zero values.
json::object completed(json::object input, shape of);
/// Removes the members that are empty, 0 or false.
json::object without_empty(json::object input);
/// Indents the JSON by four spaces.
std::string pretty(std::string_view text);

reply answer(const json::value& with, unsigned status = 200);
/// Adds the headers' query metadata, for responses that have it in the body.
json::object with_query_meta(const call& c, json::object input,
                             std::uint64_t index = 1);

} // namespace muster::consul::v1
