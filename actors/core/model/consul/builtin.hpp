#pragma once

#include <array>
#include <string_view>

/// Consul's built-in ACL policies and token, which exist without being stored.
namespace muster::model::consul {

struct builtin_name {
  std::string_view id;
  std::string_view name;
};

inline constexpr builtin_name management_policy{
    "00000000-0000-0000-0000-000000000001", "global-management"};
inline constexpr builtin_name read_only_policy{
    "00000000-0000-0000-0000-000000000002", "builtin/global-read-only"};
inline constexpr std::array builtin_policy_names{management_policy,
                                                 read_only_policy};

/// The token that applies to requests without one.
inline constexpr std::string_view anonymous_accessor =
    "00000000-0000-0000-0000-000000000002";
inline constexpr std::string_view anonymous_secret = "anonymous";

} // namespace muster::model::consul
