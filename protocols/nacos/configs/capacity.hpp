#pragma once

#include <array>
#include <memory>
#include <string_view>

#include "protocols/nacos/configs/questions.hpp"

/// How many configs there may be, and how large. The group without a name is
/// the whole cluster; other groups are those of the public namespace.
namespace muster::nacos::configs {

/// Nacos' code for a refusal, and the text that its message begins with.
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

/// With defaults where nothing is set, and the usage of now.
awaitable<result<pb::CapacityRecord>> capacity_of(common::asker by,
                                                  const pb::CapacityName& of,
                                                  const capacity_rules& rules);

enum class write_kind : std::uint8_t { formal, gray, part };

/// Leave to write. Keep it until the write is answered: that long it holds a
/// new config's place against other requests to this node.
struct admission {
  std::uint64_t parts_max = 0;
  std::shared_ptr<void> place = {};
};

/// `failed_precondition` with the text of a `capacity_fault`.
awaitable<result<admission>> admit(common::asker by, key_view key,
                                   write_kind kind, std::size_t bytes,
                                   const capacity_rules& rules);

} // namespace muster::nacos::configs
