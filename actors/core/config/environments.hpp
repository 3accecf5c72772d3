#pragma once

#include <string>
#include <string_view>

#include "actors/core/base/ascii.hpp"

namespace muster::config {

/// Normalizes the name of an Apollo environment: `pro` and `PROD` become `PRO`,
/// and `FWS` becomes `FAT`.
inline std::string env_named(std::string_view text) {
  auto name = ascii::upper(ascii::trim(text, " "));
  if (name == "PROD")
    return "PRO";
  if (name == "FWS")
    return "FAT";
  return name;
}

} // namespace muster::config
