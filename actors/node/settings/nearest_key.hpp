#pragma once

#include <optional>
#include <string_view>

#include "actors/core/base/edit_distance.hpp"
#include "actors/node/settings/keys.hpp"

/// Finds the supported setting that an unknown name was probably meant to be.
namespace muster::keys {

using muster::edit_distance;

struct near_match {
  const row* key = nullptr;
  /// The name has the right levels. Otherwise some are missing or surplus, as
  /// after wrong indentation.
  bool is_typo = false;
};

/// Except for a typo, a match must accept `value`; an empty one is not checked.
std::optional<near_match> nearest(std::string_view name,
                                  std::string_view value);

/// Whether supported settings are nested under this name, as under `core.auth`.
bool is_section(std::string_view name);

} // namespace muster::keys
