#pragma once

#include <string_view>

#include "actors/core/model/state_view.hpp"

/// Configs that show a release of another door (managed_write.hpp). No other
/// command changes them, or it would release without rules and approval.
namespace muster::model {

/// A row for each, at the config's key: the mark of its manager.
inline constexpr table_id managed_config_table{157};

struct config_manager {
  const char* mark;
  const char* name;
  /// Of each of its configs, so that an update of any other needs no look-up.
  const char* description;
  const char* refusal;
};

inline constexpr config_manager conflux_manager{
    "conflux", "Conflux", "Managed by Conflux",
    "this config is managed by Conflux: change it there"};
inline constexpr config_manager apollo_manager{
    "apollo", "Apollo", "Managed by Apollo",
    "this config is managed by Apollo: change it there"};

/// The one that has `text` as that member, or null.
inline const config_manager* manager_with(const char* config_manager::*member,
                                          std::string_view text) {
  for (const auto* one : {&conflux_manager, &apollo_manager})
    if (text == one->*member)
      return one;
  return nullptr;
}

/// Null for an ordinary config.
inline const config_manager* manager_of(const state_reader& state,
                                        std::string_view config) {
  const auto mark = state.get(managed_config_table, config);
  return mark ? manager_with(&config_manager::mark, *mark) : nullptr;
}

} // namespace muster::model
