#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/keys.hpp"

/// Maps names between the Nacos services of the default namespace and the
/// Consul catalog. These pure functions can run on any thread.
namespace muster::catalog {

/// The metadata keys for an instance's tags and for the API that registered it.
inline constexpr std::string_view tags_key = "consul.tags";
inline constexpr std::string_view source_key = "external-source";
/// Only the hosts of cluster members have this metadata key.
inline constexpr std::string_view server_key = "consul-version";
/// The service that represents the cluster members.
inline constexpr std::string_view server_service = "consul";
/// The type of the checks that put something into maintenance mode.
inline constexpr std::string_view maintenance = "maintenance";

/// Maps a catalog name such as `web`, or `ORDER--web` for a service in a group,
/// to its service key. The result views `name`.
key_view parse_catalog_name(std::string_view name) noexcept;
/// The inverse of `parse_catalog_name`.
std::string name_in_catalog(const key_view& service);

/// Returns the host name that represents an address, such as `10-0-0-7`.
std::string host_name_of(std::string_view address);

/// Tags are a comma-separated list, or a JSON array if that would alter a tag.
std::vector<std::string> read_tags(std::string_view list);
std::string write_tags(const std::vector<std::string>& tags);

/// Whether tools that sync registries mark their copies with this key.
bool marks_copy(std::string_view key) noexcept;

} // namespace muster::catalog
