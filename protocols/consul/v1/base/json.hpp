#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json.hpp>

#include "protocols/consul/v1/base/call.hpp"
#include "protocols/consul/v1/base/values.hpp"

/// Bodies of requests as Go reads them into structs: names in any letter case,
/// null for nothing, and no field that the struct lacks.
namespace muster::consul::v1 {

namespace json = boost::json;

enum class as : std::uint8_t {
  text,
  flag,
  integer,
  index, ///< 64 bits without a sign
  real,
  duration, ///< Go's text or nanoseconds; read as nanoseconds
  bytes,    ///< base64; read as what that stands for
  texts,
  text_map,
  object,
  objects,
  object_map,
  anything,
};

struct field;
/// The fields of a struct, which are static data.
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
  /// Its name, and behind `|` others for it. `*`: unknown ones are passed over.
  std::string_view names;
  as is = as::text;
  shape of = {};
};

inline constexpr std::string_view decode_failed = "Request decode failed: ";

/// The first value of a text. These three refuse with 400, behind `prefix`.
json::value parse_body(std::string_view text,
                       std::string_view prefix = decode_failed);
/// With its names spelled as in the shape, and its values of their types.
json::object read_object(const json::value& given, shape of,
                         std::string_view prefix = decode_failed);
json::object read_body(const call& c, shape of,
                       std::string_view prefix = decode_failed);

/// Members; nothing, 0 or false where there is none of that type.
std::string text_of(const json::object& in, std::string_view name);
bool flag_of(const json::object& in, std::string_view name);
std::int64_t integer_of(const json::object& in, std::string_view name);
std::uint64_t index_of(const json::object& in, std::string_view name);
std::vector<std::string> texts_of(const json::object& in,
                                  std::string_view name);
const json::object& object_of(const json::object& in, std::string_view name);
std::vector<json::object> objects_of(const json::object& in,
                                     std::string_view name);
/// Of a map of texts.
std::vector<std::pair<std::string, std::string>>
pairs_of(const json::object& in, std::string_view name);

/// Empty if the text is none.
json::object parse_object(std::string_view text);
/// With all fields of the shape, as Go writes those that were not set.
json::object completed(json::object given, shape of);
/// Without members that are empty, 0 or false.
json::object without_empty(json::object given);
/// Indented by four blanks.
std::string pretty(std::string_view text);

reply answer(const json::value& with, unsigned status = 200);
/// With what headers say of a query, for answers that have it in their body.
json::object with_query_meta(const call& c, json::object given,
                             std::uint64_t index = 1);

} // namespace muster::consul::v1
