#pragma once

#include <algorithm>
#include <string>
#include <string_view>

#include "actors/core/base/ascii.hpp"

namespace muster::config {

/// The type for a config whose writer names none, by the data ID's suffix.
inline std::string type_of_name(std::string_view data_id) {
  const auto suffix = ascii::lower(
      data_id.substr(std::min(data_id.rfind('.'), data_id.size())));
  for (const auto* known :
       {".json", ".xml", ".yaml", ".html", ".properties", ".toml"})
    if (suffix == known)
      return suffix.substr(1);
  return suffix == ".yml" ? "yaml" : "text";
}

} // namespace muster::config
