#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string_view>

#include "actors/core/base/error_reason.hpp"
#include "protocols/apis/nacos/configs/questions.hpp"

/// Limits on the number and size of configs. The group with an empty name means
/// the whole cluster; other groups belong to the public namespace.
namespace muster::nacos::configs {

/// Nacos' code for a capacity error, and the prefix of its message.
struct capacity_fault {
  int code;
  std::string_view text;
  error_reason reason;
};
inline constexpr capacity_fault over_cluster{
    5031, "cluster capacity reach quota", error_reason::cluster_capacity};
inline constexpr capacity_fault over_group{5032, "group capacity reach quota",
                                           error_reason::group_capacity};
inline constexpr capacity_fault over_namespace{
    5033, "tenant capacity reach quota", error_reason::namespace_capacity};
inline constexpr capacity_fault over_size{
    5034, "config content size is over limit", error_reason::config_size_limit};
inline constexpr std::array capacity_faults{over_cluster, over_group,
                                            over_namespace, over_size};

inline bool is_enforced(const capacity_rules& rules) noexcept {
  return rules.is_managed && rules.is_checked;
}

/// Returns the limits, with defaults for unset ones, and the current usage.
awaitable<result<pb::CapacityRecord>> capacity_of(common::call_scope by,
                                                  const pb::CapacityName& of,
                                                  const capacity_rules& rules);

/// Proposes a formal or gray publish. If it exceeds a capacity, the error is
/// `failed_precondition` with the text and reason of a `capacity_fault`.
awaitable<result<model::outcome>>
publish_within_capacity(common::call_scope by, key_view key,
                        std::shared_ptr<const pb::Command> command,
                        const capacity_rules& rules);

/// The same for a change to a part of an aggregated config.
awaitable<result<model::outcome>>
change_part_within_capacity(common::call_scope by, key_view key,
                            pb::ConfigChange update,
                            const capacity_rules& rules);

/// For a write that is stored and runs later: the first checks its size now,
/// and the second holds a slot of the quotas while `write` may create it.
awaitable<result<void>> check_size(common::call_scope by,
                                   const config_form& form,
                                   const capacity_rules& rules);
awaitable<result<model::outcome>>
with_slot(common::call_scope by, key_view key, const capacity_rules& rules,
          const std::function<awaitable<result<model::outcome>>()>& write);

struct namespace_summary {
  std::optional<pb::NamespaceRecord> record; ///< `public` has none
  std::uint64_t config_count = 0;
};

awaitable<result<namespace_summary>> summary_of(common::call_scope by,
                                                std::string_view space);

} // namespace muster::nacos::configs
