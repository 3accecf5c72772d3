#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/keys.hpp"

/// What the services of the default namespace and the catalog call each other's
/// things. Pure, any thread.
namespace muster::catalog {

/// Keys of metadata: all tags of an instance, and the door that it came by.
inline constexpr std::string_view tags_key = "consul.tags";
inline constexpr std::string_view source_key = "external-source";
/// Only hosts of the cluster's own nodes have it.
inline constexpr std::string_view server_key = "consul-version";
/// The service that stands for these.
inline constexpr std::string_view server_service = "consul";
/// The type of the checks that take something out of service.
inline constexpr std::string_view maintenance = "maintenance";

/// Which service the catalog means by `web`, and by `ORDER--web`, which is in a
/// group. Views into `name`.
key_view meant_service(std::string_view name) noexcept;
/// The other way round.
std::string name_in_catalog(const key_view& service);

/// The host that stands for an address: `10-0-0-7`.
std::string host_name_of(std::string_view address);

/// A list between commas, or one in JSON if a tag would not survive that.
std::vector<std::string> read_tags(std::string_view list);
std::string write_tags(const std::vector<std::string>& tags);

/// Whether tools that copy between registries mark instances with that key.
bool marks_copy(std::string_view key) noexcept;

} // namespace muster::catalog
