#pragma once

#include <ranges>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/base/text/words.hpp"

namespace muster::apollo {

/// Splits a comma-separated list, trims the elements and drops empty ones.
inline std::vector<std::string> split_comma_list(std::string_view list) {
  std::vector<std::string> out;
  for (const auto one : std::views::split(list, ','))
    if (const auto word = common::trim({one.begin(), one.end()}); !word.empty())
      out.emplace_back(word);
  return out;
}

} // namespace muster::apollo
