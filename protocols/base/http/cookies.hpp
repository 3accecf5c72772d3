#pragma once

#include <string_view>

#include "actors/core/base/split.hpp"
#include "protocols/base/http/http_types.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::http {

/// Returns the cookie's value, or "". HTTP/2 can send each cookie in a separate
/// header (RFC 9113, 8.2.3).
inline std::string_view cookie_of(const request& request,
                                  std::string_view name) {
  for (const auto& [header, value] : request.headers) {
    if (!equal_ignoring_case(header, "Cookie"))
      continue;
    for (auto rest = value; !rest.empty();) {
      const auto one = common::trim(take_until(rest, ';'));
      if (one.starts_with(name) && one.substr(name.size()).starts_with('='))
        return one.substr(name.size() + 1);
    }
  }
  return {};
}

} // namespace muster::http
