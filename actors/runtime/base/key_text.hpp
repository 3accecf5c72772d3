#pragma once

#include <spdlog/fmt/fmt.h>

#include "actors/core/model/keys.hpp"

/// Formats keys for the log as `namespace/group/name`, only if the line is
/// logged.

template <>
struct fmt::formatter<muster::service_key> {
  constexpr auto parse(fmt::format_parse_context& c) { return c.begin(); }
  auto format(const muster::service_key& key, fmt::format_context& c) const {
    return fmt::format_to(c.out(), "{}/{}/{}", key.space, key.group,
                          key.service);
  }
};

template <>
struct fmt::formatter<muster::config_key> {
  constexpr auto parse(fmt::format_parse_context& c) { return c.begin(); }
  auto format(const muster::config_key& key, fmt::format_context& c) const {
    return fmt::format_to(c.out(), "{}/{}/{}", key.space, key.group,
                          key.data_id);
  }
};
