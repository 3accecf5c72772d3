#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>

namespace muster {

/// Concatenates `to_text(item)` of all items, with `separator` between them.
template <class Range, class ToText = std::identity>
std::string join(const Range& items, std::string_view separator,
                 ToText to_text = {}) {
  std::string out;
  std::string_view prefix;
  for (const auto& item : items)
    out.append(std::exchange(prefix, separator))
        .append(std::invoke(to_text, item));
  return out;
}

} // namespace muster
