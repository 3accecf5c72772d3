#pragma once

#include <string_view>

namespace muster::config {

/// Whether `holds` is true for any element, even empty, of a delimited string.
template <class Predicate>
bool any_element(std::string_view list, std::string_view separator,
                 const Predicate& holds) {
  for (;;) {
    const auto end = list.find(separator);
    if (holds(list.substr(0, end)))
      return true;
    if (end == std::string_view::npos)
      return false;
    list.remove_prefix(end + separator.size());
  }
}

template <class Predicate>
bool all_elements(std::string_view list, std::string_view separator,
                  const Predicate& holds) {
  return !any_element(list, separator,
                      [&holds](std::string_view one) { return !holds(one); });
}

} // namespace muster::config
