#pragma once

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/value.hpp>

/// Reads Boost.JSON trees leniently: a field that is absent or has another type
/// counts as empty. Pure, any thread.
namespace muster {

/// A parameter that refers to a value or an object. A `json::value` parameter
/// would copy an object, and leave the result dangling.
struct json_ref {
  json_ref(const boost::json::value& from)
      : value(&from), members(from.if_object()) {}
  /// An object needs a path that is not empty.
  json_ref(const boost::json::object& from) : members(&from) {}

  const boost::json::value* value = nullptr;
  const boost::json::object* members;
};

/// A parameter that names a member, or nested members: `{"spec", "ports"}`.
/// The empty path is the value itself.
class field_path {
public:
  field_path() = default;
  field_path(std::initializer_list<std::string_view> path) : nested_(path) {}
  field_path(std::string_view name) : name_(name), is_single_(true) {}
  field_path(const std::string& name) : field_path(std::string_view(name)) {}
  field_path(const char* name) : field_path(std::string_view(name)) {}

  std::span<const std::string_view> names() const noexcept {
    return is_single_ ? std::span(&name_, 1) : nested_;
  }

private:
  std::span<const std::string_view> nested_;
  std::string_view name_;
  bool is_single_ = false;
};

/// Returns null if the text is not JSON.
boost::json::value parse_or_null(std::string_view text);

/// These results refer to `in`. If `path` were a reference, GCC would warn that
/// they might refer to it.
const boost::json::value& value_at(json_ref in, field_path path);
const boost::json::object& object_at(json_ref in, field_path path);
const boost::json::array& items_at(json_ref in, field_path path = {});
std::string_view text_at(json_ref in, const field_path& path = {});

/// A copy of what `text_at` returns.
std::string string_at(json_ref in, const field_path& path);
/// Skips the items that are not strings.
std::vector<std::string> strings_at(json_ref in, const field_path& path);
std::int64_t number_at(json_ref in, const field_path& path,
                       std::int64_t fallback = 0);
bool flag_at(json_ref in, const field_path& path, bool fallback = false);
/// Returns a string as is, null as "", and anything else as JSON.
std::string stringify(json_ref in, const field_path& path = {});

} // namespace muster
