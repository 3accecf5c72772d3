#pragma once

#include <string>

#include <boost/json.hpp>

namespace muster::ctl {

/// Returns the string field `name`, or "" if it is missing or not a string.
inline std::string text_in(const boost::json::object& from, const char* name) {
  const auto* value = from.if_contains(name);
  return value != nullptr && value->is_string()
             ? std::string(value->get_string())
             : std::string{};
}

} // namespace muster::ctl
