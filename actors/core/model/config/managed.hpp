#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/bridge/shared_groups.hpp"
#include "actors/core/model/state_view.hpp"

/// Managed configs are read-only Nacos copies of configs from Apollo, Conflux
/// (a config release API) or Kubernetes. Only managed_write.hpp changes them,
/// because other commands would bypass rules and approvals.
namespace muster::model {

/// Maps the key of each managed config to its manager's `mark`, followed by the
/// text to append to the manager's `refusal` message.
inline constexpr table_id managed_config_table{157};

/// Maps the namespaces whose configs are copies from another datacenter or a
/// bridge to the text that refuses a write. Its keys are prefixes of config
/// keys. A bridge also has a row for each group that stays writable.
inline constexpr table_id read_only_namespace_table{203};
inline constexpr std::string_view namespace_refusal_start =
    "this namespace is ";
inline constexpr std::string_view bridge_refusal_start =
    "this namespace is a read-only copy from Nacos";

inline bool is_bridge_refusal(std::string_view text) {
  return text.starts_with(bridge_refusal_start);
}

/// Returns nullopt if the config's namespace accepts writes.
inline std::optional<std::string>
refusal_of_namespace(const state_reader& state, std::string_view config) {
  constexpr std::string_view end_of_part("\0\1", 2);
  const auto group_at = config.find(end_of_part) + 2;
  auto refusal =
      state.get(read_only_namespace_table, config.substr(0, group_at));
  if (!refusal || !is_bridge_refusal(*refusal))
    return refusal;
  const auto name_at = config.find(end_of_part, group_at) + 2;
  const auto group = config.substr(group_at, name_at - 2 - group_at);
  const auto shared = std::string(config.substr(0, group_at))
                          .append(bridged::deciding_group(group))
                          .append(end_of_part);
  // A bridge does not copy encrypted configs.
  if (config.substr(name_at).starts_with("cipher-")
      || state.get(read_only_namespace_table, shared))
    return std::nullopt;
  return refusal;
}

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

/// The command set of `managed_write::is_foreign(true)`.
inline constexpr std::uint32_t takeover_command_set = 9;
/// Of a copy that carries a staged rollout.
inline constexpr std::uint32_t overlay_command_set = 9;

/// Returns the manager whose `member` is the start of `text`, or null.
inline const config_manager* manager_with(const char* config_manager::*member,
                                          std::string_view text) {
  for (const auto* one :
       {&conflux_manager, &apollo_manager, &kubernetes_manager})
    if (text.starts_with(one->*member))
      return one;
  return nullptr;
}

/// Turns a result of `refusal_of_manager` into the error of a write.
inline error managed_elsewhere(std::string refusal) {
  return {errc::failed_precondition, std::move(refusal),
          error_reason::config_managed_elsewhere};
}

/// Returns null for an ordinary config.
inline const config_manager* manager_of(const state_reader& state,
                                        std::string_view config) {
  const auto mark = state.get(managed_config_table, config);
  return mark ? manager_with(&config_manager::mark, *mark) : nullptr;
}

/// Says where to change a managed config or a copy. Returns nullopt for others.
inline std::optional<std::string> refusal_of_manager(const state_reader& state,
                                                     std::string_view config) {
  if (auto refusal = refusal_of_namespace(state, config))
    return refusal;
  const auto mark = state.get(managed_config_table, config);
  const auto* manager =
      mark ? manager_with(&config_manager::mark, *mark) : nullptr;
  if (manager == nullptr)
    return std::nullopt;
  return manager->refusal
         + mark->substr(std::string_view(manager->mark).size());
}

} // namespace muster::model
