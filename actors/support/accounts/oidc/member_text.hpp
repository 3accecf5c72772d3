#pragma once

#include <string_view>

#include <boost/json/value.hpp>

namespace muster::oidc {

/// Returns a JSON object's string member, or "" if missing or not a string.
inline std::string_view member_text(const boost::json::object& in,
                                    std::string_view name) {
  const auto* value = in.if_contains(name);
  const auto* text = value ? value->if_string() : nullptr;
  return text ? std::string_view(*text) : std::string_view{};
}

} // namespace muster::oidc
