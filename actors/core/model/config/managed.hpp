#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "actors/core/model/state_view.hpp"

/// Managed configs mirror a release of another API (managed_write.hpp). No
/// other command can change them, because that would bypass rules and
/// approvals.
namespace muster::model {

/// Maps the key of each managed config to its manager's mark, and to what
/// completes the manager's refusal.
inline constexpr table_id managed_config_table{157};

struct config_manager {
  const char* mark;
  const char* name;
  /// All its configs have this description, so other updates need no lookup.
  const char* description;
  const char* refusal;
};

inline constexpr config_manager conflux_manager{
    "conflux", "Conflux", "Managed by Conflux",
    "this config is managed by Conflux: change it there"};
inline constexpr config_manager apollo_manager{
    "apollo", "Apollo", "Managed by Apollo",
    "this config is managed by Apollo: change it there"};
inline constexpr config_manager kubernetes_manager{
    "kubernetes", "Kubernetes", "Managed by Kubernetes",
    "this config is managed by Kubernetes: change "};

/// Returns the manager whose `member` is the start of `text`, or null.
inline const config_manager* manager_with(const char* config_manager::*member,
                                          std::string_view text) {
  for (const auto* one :
       {&conflux_manager, &apollo_manager, &kubernetes_manager})
    if (text.starts_with(one->*member))
      return one;
  return nullptr;
}

/// Returns null for an ordinary config.
inline const config_manager* manager_of(const state_reader& state,
                                        std::string_view config) {
  const auto mark = state.get(managed_config_table, config);
  return mark ? manager_with(&config_manager::mark, *mark) : nullptr;
}

/// Says where to change a managed config. Returns nullopt for an ordinary one.
inline std::optional<std::string> refusal_of_manager(const state_reader& state,
                                                     std::string_view config) {
  const auto mark = state.get(managed_config_table, config);
  const auto* manager =
      mark ? manager_with(&config_manager::mark, *mark) : nullptr;
  if (manager == nullptr)
    return std::nullopt;
  return manager->refusal
         + mark->substr(std::string_view(manager->mark).size());
}

} // namespace muster::model
