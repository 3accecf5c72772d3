#pragma once

#include <algorithm>
#include <string_view>
#include <utility>

#include "protocols/base/text/words.hpp"

namespace muster::nacos {

/// Returns the type that a dataId's extension implies, or else `text`.
inline std::string_view type_by_extension(std::string_view data_id) noexcept {
  constexpr std::pair<std::string_view, std::string_view> types[] = {
      {".yml", "yaml"},  {".yaml", "yaml"},
      {".json", "json"}, {".xml", "xml"},
      {".htm", "html"},  {".html", "html"},
      {".toml", "toml"}, {".properties", "properties"}};
  data_id.remove_prefix(std::min(data_id.rfind('.'), data_id.size()));
  for (const auto& [ending, type] : types)
    if (std::ranges::equal(data_id, ending, {}, &common::to_lower))
      return type;
  return "text";
}

} // namespace muster::nacos
