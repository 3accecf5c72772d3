#pragma once

#include <algorithm>
#include <cstdint>
#include <limits>
#include <span>
#include <string_view>

/// The Apollo server settings that Muster honors, and their valid values.
namespace muster::model::apollo {

enum class takes : std::uint8_t {
  flag,
  number,
  number_or_none, ///< -1 means none
  numbers_by_name,
  names,
  words,
  organizations
};

struct known_setting {
  std::string_view name;
  takes value;
  std::int64_t least = 1;
  std::int64_t most = std::numeric_limits<std::int32_t>::max();
};

inline constexpr known_setting settings_of_an_environment[] = {
    {"apollo.access-key.auth-time-diff-tolerance", takes::number},
    {"apollo.access-key.auto-provision.enabled", takes::flag},
    {"apollo.commit-history.retention.size", takes::number_or_none},
    {"apollo.commit-history.retention.size.override", takes::numbers_by_name},
    {"apollo.release-history.retention.size", takes::number_or_none},
    {"apollo.release-history.retention.size.override", takes::numbers_by_name},
    {"appid.value.length.limit.override", takes::numbers_by_name},
    {"config-service.incremental.change.enabled", takes::flag},
    {"item.key.length.limit", takes::number, 5},
    {"item.num.limit", takes::number},
    {"item.num.limit.enabled", takes::flag},
    {"item.value.length.limit", takes::number, 5},
    {"long.polling.timeout", takes::number, 1, 90},
    {"namespace.lock.switch", takes::flag},
    {"namespace.num.limit", takes::number},
    {"namespace.num.limit.enabled", takes::flag},
    {"namespace.num.limit.white", takes::names},
    {"namespace.value.length.limit.override", takes::numbers_by_name}};

inline constexpr known_setting settings_of_the_portal[] = {
    {"admin.createPrivateNamespace.switch", takes::flag},
    {"apollo.portal.auth.user-password-not-allow-list", takes::words},
    {"apollo.portal.search.perEnvMaxResults", takes::number},
    {"configView.memberOnly.envs", takes::names},
    {"emergencyPublish.supported.envs", takes::names},
    {"namespace.publish.tips.supported.envs", takes::names},
    {"organizations", takes::organizations},
    {"role.create-application.enabled", takes::flag},
    {"role.manage-app-master.enabled", takes::flag},
    {"searchByItem.switch", takes::flag},
    {"user.token.defaultExpireDays", takes::number},
    {"user.token.maxExpireDays", takes::number}};

inline std::span<const known_setting> known_settings(bool is_portals) {
  if (is_portals)
    return settings_of_the_portal;
  return settings_of_an_environment;
}

inline const known_setting* find_setting(bool is_portals,
                                         std::string_view name) {
  const auto all = known_settings(is_portals);
  const auto at = std::ranges::find(all, name, &known_setting::name);
  return at == all.end() ? nullptr : &*at;
}

} // namespace muster::model::apollo
