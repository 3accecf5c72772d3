#pragma once

#include <algorithm>
#include <string_view>

namespace muster {

/// Returns the text before the first `separator`, or all of it if there is
/// none. Removes that part and the separator from `text`.
constexpr std::string_view take_until(std::string_view& text,
                                      char separator) noexcept {
  const auto head = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(head.size() + 1, text.size()));
  return head;
}

} // namespace muster
