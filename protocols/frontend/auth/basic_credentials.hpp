#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"

namespace muster::common {

struct basic_credentials {
  std::string user;
  std::string password;
};

/// Reads an Authorization header with the scheme Basic (RFC 7617). The user is
/// empty for any other value. Pure, any thread.
inline basic_credentials parse_basic(std::string_view value) {
  constexpr std::string_view scheme = "Basic ";
  if (!ascii::equal_ignoring_case(value.substr(0, scheme.size()), scheme))
    return {};
  const auto letters = value.substr(0, value.find('=')).substr(scheme.size());
  const auto both = decode(base64::plain, letters).value_or(std::string{});
  const auto colon = both.find(':');
  if (colon == std::string::npos)
    return {};
  return {both.substr(0, colon), both.substr(colon + 1)};
}

} // namespace muster::common
