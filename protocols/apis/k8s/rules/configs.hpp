#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "muster/sync.pb.h"
#include "protocols/apis/k8s/client/api_request.hpp"
#include "protocols/apis/k8s/rules/sync_rules.hpp"

/// Maps between configs, and ConfigMaps or Secrets. Pure, any thread.
namespace muster::k8s {

/// Marks an object that Muster fills with configs.
inline constexpr std::string_view project_label = "muster.io/project";

struct config_map_object {
  label_map annotations;
  label_map data; ///< empty unless it is annotated for the sync
  bool operator==(const config_map_object&) const = default;
};
/// Leaves out what Muster fills itself.
std::optional<config_map_object> read_config_map(const json::value& from);

struct imported_configs {
  /// Without a revision. One without content is invalid, and stays as stored.
  std::vector<pb::SyncChange::Config> configs;
  std::vector<std::string> problems;
};
/// Fails if an annotation is invalid or not permitted.
result<imported_configs> configs_of(const sync_rules& rules,
                                    const std::string& id,
                                    const config_map_object& from);

/// The configs that an object asks for, by their keys in its data.
using projection = std::map<std::string, config_key>;
result<projection> projection_of(const sync_rules& rules,
                                 const json::value& object);

struct projection_plan {
  std::optional<api_request> request;
  std::size_t keys = 0;
  std::vector<std::string> problems;
};
/// `contents` has the configs of `requested` that exist, by the same keys. Only
/// keys that Muster has added are changed or removed.
projection_plan plan_projection(const json::value& object, bool is_secret,
                                const projection& requested,
                                const label_map& contents);

} // namespace muster::k8s
