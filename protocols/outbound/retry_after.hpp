#pragma once

#include <chrono>
#include <cstdint>
#include <ctime>

#include "actors/core/base/text.hpp"
#include "protocols/outbound/message.hpp"

namespace muster::outbound {

/// Reads `Retry-After`, a number of seconds or a date (RFC 9110, 10.2.3). The
/// result is zero without that header, and negative for a past date.
inline milliseconds retry_after(const response& got) {
  const auto text = got.header("Retry-After");
  std::tm until{};
  if (::strptime(text.c_str(), "%a, %d %b %Y %T GMT", &until) != nullptr)
    return std::chrono::seconds(::timegm(&until) - std::time(nullptr));
  return std::chrono::seconds(parse_number<std::uint32_t>(text).value_or(0));
}

} // namespace muster::outbound
