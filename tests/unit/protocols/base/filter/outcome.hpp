#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocols/base/filter/expression.hpp"

/// What becomes of `text`: a digit for each value, 1 where it is true, or the
/// error.
template <class T>
std::string outcome(std::string_view text, const std::vector<T>& values) {
  const auto parsed = muster::filter::expression<T>::parse(text);
  if (!parsed)
    return parsed.error().message;
  std::string digits;
  for (const auto& value : values)
    digits += parsed->matches(value) ? '1' : '0';
  return digits;
}

/// An expression, and what Consul 1.20 makes of it over the same values.
struct row {
  std::string_view text;
  std::string_view expected;
};
