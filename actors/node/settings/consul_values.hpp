#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

/// Values of the `consul.*` settings. Pure; nullopt = malformed.
namespace muster::values {

/// In lower case.
std::optional<std::string> uuid(std::string_view text);

/// `key=value` or `key:value` between commas, within Consul's limits for node
/// metadata.
std::optional<std::map<std::string, std::string>>
node_meta(std::string_view text);

/// A path that fits into a socket address, without its optional `unix://`.
std::optional<std::string> socket_path(std::string_view text);

/// Octal permission bits, such as `660` or `0660`.
std::optional<std::uint32_t> file_mode(std::string_view text);

} // namespace muster::values
