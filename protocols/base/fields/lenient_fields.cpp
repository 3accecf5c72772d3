#include "protocols/base/fields/lenient_fields.hpp"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace muster {

namespace json = boost::json;

json::value parse_or_null(std::string_view text) {
  json::error_code ignored;
  return json::parse(text, ignored);
}

const json::value& value_at(json_ref in, field_path path) {
  static const json::value absent;
  for (const auto name : path.names()) {
    const auto* found = in.members ? in.members->if_contains(name) : nullptr;
    if (found == nullptr)
      return absent;
    in = *found;
  }
  return in.value != nullptr ? *in.value : absent;
}

const json::object& object_at(json_ref in, field_path path) {
  static const json::object empty;
  const auto* members = value_at(in, path).if_object();
  return members != nullptr ? *members : empty;
}

const json::array& items_at(json_ref in, field_path path) {
  static const json::array empty;
  const auto* items = value_at(in, path).if_array();
  return items != nullptr ? *items : empty;
}

std::string_view text_at(json_ref in, const field_path& path) {
  const auto* text = value_at(in, path).if_string();
  return text != nullptr ? std::string_view(*text) : std::string_view();
}

std::string string_at(json_ref in, const field_path& path) {
  return std::string(text_at(in, path));
}

std::vector<std::string> strings_at(json_ref in, const field_path& path) {
  std::vector<std::string> out;
  for (const auto& item : items_at(in, path))
    if (item.is_string())
      out.emplace_back(item.get_string());
  return out;
}

std::int64_t number_at(json_ref in, const field_path& path,
                       std::int64_t fallback) {
  const auto* number = value_at(in, path).if_int64();
  return number != nullptr ? *number : fallback;
}

bool flag_at(json_ref in, const field_path& path, bool fallback) {
  const auto* flag = value_at(in, path).if_bool();
  return flag != nullptr ? *flag : fallback;
}

std::string stringify(json_ref in, const field_path& path) {
  const auto& value = value_at(in, path);
  if (value.is_string())
    return std::string(value.get_string());
  return value.is_null() ? "" : json::serialize(value);
}

} // namespace muster
