#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/text.hpp"
#include "actors/core/model/apollo/tables.hpp"

/// Apollo settings that are replicated, so that all nodes use the same values.
namespace muster::model::apollo {

/// Returns an environment's settings, or the portal's if `env` is empty.
inline ap::Settings settings_of(const state_reader& state,
                                std::string_view env) {
  return stored_settings::get(state, encode(env)).value_or(ap::Settings{});
}

inline std::string text_in(const ap::Settings& all, const std::string& name,
                           const char* otherwise = "") {
  const auto found = all.by_name().find(name);
  return found == all.by_name().end() ? otherwise : found->second.value();
}

inline bool flag_in(const ap::Settings& all, const std::string& name,
                    bool otherwise = false) {
  return lower(text_in(all, name, otherwise ? "true" : "false")) == "true";
}

inline std::int64_t number_in(const ap::Settings& all, const std::string& name,
                              std::int64_t otherwise) {
  return parse_number<std::int64_t>(text_in(all, name)).value_or(otherwise);
}

/// Parses a setting such as `dev, PRO`.
inline std::vector<std::string> envs_in(const ap::Settings& all,
                                        const std::string& name) {
  const auto list = text_in(all, name);
  std::vector<std::string> out;
  for (const auto one : std::views::split(list, ','))
    out.push_back(env_named({one.begin(), one.end()}));
  return out;
}

inline bool allows_emergencies(const state_reader& state,
                               std::string_view env) {
  const auto envs =
      envs_in(settings_of(state, {}), "emergencyPublish.supported.envs");
  return std::ranges::find(envs, env) != envs.end();
}

/// Looks up `name` in a setting such as `{"a":200,"b":30}`. The quotes are
/// optional, because users omit them.
inline std::optional<std::int64_t> override_in(std::string map,
                                               std::string_view name) {
  std::erase_if(
      map, [](char c) { return std::string_view("{}\"' \t\r\n").contains(c); });
  const auto entry = "," + lower(name) + ":";
  map = "," + lower(map) + ",";
  const auto at = map.find(entry);
  if (at == std::string::npos)
    return std::nullopt;
  const auto rest = std::string_view(map).substr(at + entry.size());
  const auto limit = parse_number<std::int64_t>(rest.substr(0, rest.find(',')));
  return limit > 0 ? limit : std::nullopt;
}

} // namespace muster::model::apollo
