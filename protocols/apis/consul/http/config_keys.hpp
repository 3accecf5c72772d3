#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>

#include "protocols/apis/consul/http/effects.hpp"

namespace muster::consul {

/// A Consul KV key that maps to a Nacos config: the config prefix, followed by
/// `namespace/group/dataId`.
struct config_path {
  explicit config_path(const v1::call& c);
  /// `key` does not include the prefix.
  explicit config_path(std::string_view key);

  std::string space, group, data_id;
  unsigned slashes = 0; ///< 0 to 2; a part before a slash is complete
};

/// Handles a request for config keys. Throws `v1::refused`.
awaitable<v1::reply> serve_config(const effects& by, v1::call& c,
                                  http::method verb);

/// Returns the index that the last entry of the group's partition would give a
/// config, or 0 if this node has no replica of it.
std::uint64_t newest_config_index(const effects& by, const config_path& path);

// The following functions serve imports and exports. Their keys do not include
// the config prefix, and their arguments must outlive the coroutines.

/// Returns the IDs of all namespaces. Throws `v1::refused`.
awaitable<std::set<std::string>> config_namespaces(const effects& by);

using config_visitor =
    std::function<void(std::string_view key, std::string_view content)>;

/// Visits the configs of a namespace that the token may read and whose keys
/// start with `prefix`, one group at a time. Throws `v1::refused`.
awaitable<void> visit_configs(const effects& by, v1::call& c,
                              std::string_view space, std::string_view prefix,
                              const config_visitor& visit);

/// The command that stores a config. Throws `v1::refused` where a PUT of the
/// key would be refused.
std::shared_ptr<const pb::Command>
checked_config_write(const v1::call& c, std::string_view key,
                     std::string_view content, std::uint64_t flags,
                     const std::set<std::string>& namespaces);

/// Throws `v1::refused` if the format check or a policy would refuse one of
/// these commands.
awaitable<void>
check_config_contents(const effects& by,
                      std::span<const std::shared_ptr<const pb::Command>> all);

awaitable<result<void>>
propose_config_write(const effects& by,
                     std::shared_ptr<const pb::Command> command);

} // namespace muster::consul
