#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/core/model/state_view.hpp"

namespace muster::pb {
class ConfigRecord;
} // namespace muster::pb

/// Who is allowed to write a Nacos config. An ordinary config has no owner. The
/// others are copies, and a write by anyone else would be lost, or would bypass
/// the rules and approvals of the original. Pure; any thread.
namespace muster::model {

/// An API that keeps read-only Nacos copies of its configs. It writes them with
/// managed_write.hpp.
struct config_manager {
  const char* mark;
  const char* name;
  const char* description; ///< of all its copies
};

inline constexpr config_manager conflux_manager{"conflux", "Conflux",
                                                "Managed by Conflux"};
inline constexpr config_manager apollo_manager{"apollo", "Apollo",
                                               "Managed by Apollo"};
inline constexpr config_manager kubernetes_manager{"kubernetes", "Kubernetes",
                                                   "Managed by Kubernetes"};

/// The command set of `managed_write::is_foreign(true)`.
inline constexpr std::uint32_t takeover_command_set = 9;
/// Of a copy that carries a staged rollout.
inline constexpr std::uint32_t overlay_command_set = 9;

/// It also names a writer, and `none` is then an ordinary client.
enum class owner_kind : std::uint8_t { none, api, bridge, datacenter };

struct config_owner {
  owner_kind kind = owner_kind::none;
  const config_manager* api = nullptr;
  /// The Kubernetes object, the bridge or the datacenter.
  std::string name = {};
  std::string space = {}; ///< that a bridge owns
  bool is_moving = false; ///< the datacenter is not the home yet

  explicit operator bool() const { return kind != owner_kind::none; }
  /// Tells another writer where to change the config.
  std::string refusal() const;
};

/// `config` is the config's key. The owner of its namespace takes precedence
/// over an API.
config_owner owner_of(const state_reader& state, std::string_view config);
/// The bridge or the datacenter, if one owns the config.
config_owner namespace_owner_of(const state_reader& state,
                                std::string_view config);
/// Returns null unless an API owns the config.
const config_manager* manager_of(const state_reader& state,
                                 std::string_view config);

/// Fails with the reason `config_managed_elsewhere` if the config has an owner
/// of another kind. A publish passes the record that it replaces, which spares
/// ordinary configs a read.
result<void> check_writer(const state_reader& state, std::string_view config,
                          owner_kind writer,
                          const pb::ConfigRecord* replaced = nullptr);

/// The owner of the whole namespace, whatever groups a bridge shares.
config_owner owner_of_space(const state_reader& state, std::string_view space);
/// Without an owner, the namespace becomes writable.
void set_owner_of_space(state_writer& state, std::string_view space,
                        const config_owner& owner);
/// Replaces the groups that stay writable while a bridge owns the namespace.
void set_shared_groups(state_writer& state, std::string_view space,
                       const std::vector<std::string>& groups);
/// The owner must be an API, or none.
void set_manager(state_writer& state, std::string_view config,
                 const config_owner& owner);

/// The inverse of `refusal` for a namespace, whose row holds that text. Members
/// of released versions read the row, and must store the same one.
config_owner decode_space_owner(std::string_view row);

/// A record has no field for its API, and a copy in another datacenter has no
/// mark, so released versions go by the description. Members must agree, so
/// `apply` still does. Nothing else may call these two.
bool may_be_copy_of_api(const pb::ConfigRecord& record);
bool was_copied_from(const pb::ConfigRecord& record, const config_manager& api);

} // namespace muster::model
