#pragma once

#include <array>
#include <memory>
#include <string_view>

#include "protocols/nacos/configs/questions.hpp"

/// Limits on the number and size of configs. The group with an empty name means
/// the whole cluster; other groups belong to the public namespace.
namespace muster::nacos::configs {

/// Nacos' code for a capacity error, and the prefix of its message.
struct capacity_fault {
  int code;
  std::string_view text;
};
inline constexpr capacity_fault over_cluster{5031,
                                             "cluster capacity reach quota"};
inline constexpr capacity_fault over_group{5032, "group capacity reach quota"};
inline constexpr capacity_fault over_namespace{5033,
                                               "tenant capacity reach quota"};
inline constexpr capacity_fault over_size{5034,
                                          "config content size is over limit"};
inline constexpr std::array capacity_faults{over_cluster, over_group,
                                            over_namespace, over_size};

inline bool is_enforced(const capacity_rules& rules) noexcept {
  return rules.is_managed && rules.is_checked;
}

/// Returns the limits, with defaults for unset ones, and the current usage.
awaitable<result<pb::CapacityRecord>> capacity_of(common::asker by,
                                                  const pb::CapacityName& of,
                                                  const capacity_rules& rules);

enum class write_kind : std::uint8_t { formal, gray, part };

/// Permission to write. Keep it until the write completes, because it reserves
/// a new config's quota against other requests to this node.
struct admission {
  std::uint64_t parts_max = 0;
  std::shared_ptr<void> place = {};
};

/// Fails with `failed_precondition` and the text of a `capacity_fault`.
awaitable<result<admission>> admit(common::asker by, key_view key,
                                   write_kind kind, std::size_t bytes,
                                   const capacity_rules& rules);

} // namespace muster::nacos::configs
