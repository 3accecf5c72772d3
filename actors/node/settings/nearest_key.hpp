#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "actors/node/settings/keys.hpp"

/// Finds the obeyed setting that an unknown name was probably meant to be.
namespace muster::keys {

/// Insertions, deletions, replacements and swaps of neighbors that turn one
/// text into the other; `limit + 1` if there are more than `limit`.
std::size_t edit_distance(std::string_view one, std::string_view other,
                          std::size_t limit);

struct near_match {
  const row* key = nullptr;
  /// The name has the right levels. Otherwise some are missing or surplus, as
  /// after wrong indentation.
  bool is_typo = false;
};

/// Except for a typo, a match must accept `value`; an empty one is not checked.
std::optional<near_match> nearest(std::string_view name,
                                  std::string_view value);

/// Whether obeyed settings are nested below this name, as below `core.auth`.
bool is_section(std::string_view name);

} // namespace muster::keys
