#pragma once

#include <cstddef>
#include <limits>
#include <string_view>

#include "protocols/frontend/routing/route.hpp"

/// Declares the routes of Nacos' admin and console APIs:
/// `on_get("/v3/admin/core/lock/list", reads_server, &lock_list)`.
namespace muster::nacos {

template <http::method Verb>
struct route_builder {
  /// The admin compatibility switch turns routes of v1 and v2 on and off.
  constexpr common::route operator()(std::string_view path,
                                     common::permission needs,
                                     common::handler call,
                                     std::string_view limit_point = {},
                                     std::size_t body_limit = 0) const {
    const bool is_legacy = path.starts_with("/v1/") || path.starts_with("/v2/");
    return {.verb = Verb,
            .pattern = path,
            .needs = needs,
            .switched_by = is_legacy ? common::compat_switch::admin
                                     : common::compat_switch::none,
            .call = call,
            .body_bytes_max = body_limit,
            .point = limit_point};
  }
};
inline constexpr route_builder<http::method::get> on_get{};
inline constexpr route_builder<http::method::post> on_post{};
inline constexpr route_builder<http::method::put> on_put{};
inline constexpr route_builder<http::method::del> on_delete{};

/// Puts a route of v1 or v2 under the console's compatibility switch instead.
constexpr common::route legacy_console(common::route legacy) {
  legacy.switched_by = common::compat_switch::console;
  return legacy;
}

/// Only the listener's body limit applies.
inline constexpr auto any_size = std::numeric_limits<std::size_t>::max();

constexpr common::permission admin_reads(std::string_view name) {
  return {common::scope::admin, common::action::read, common::resource::fixed,
          name};
}
constexpr common::permission admin_writes(std::string_view name) {
  return {common::scope::admin, common::action::write, common::resource::fixed,
          name};
}
inline constexpr auto reads_server = admin_reads("nacos/admin");

struct naming_permissions {
  common::scope where;
  common::permission read{where, common::action::read,
                          common::resource::naming};
  common::permission write{where, common::action::write,
                           common::resource::naming};
  /// Each caller sees only the services that it can read.
  common::permission list{where, common::action::read,
                          common::resource::identity, "naming/services"};
};
inline constexpr naming_permissions ns_open{common::scope::open};
inline constexpr naming_permissions ns_admin{common::scope::admin};
inline constexpr naming_permissions ns_console{common::scope::console};

} // namespace muster::nacos
