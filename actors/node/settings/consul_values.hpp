#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

/// Pure parsers for the `consul.*` settings. They return nullopt for bad input.
namespace muster::values {

/// Returns the UUID in lowercase.
std::optional<std::string> uuid(std::string_view text);

/// Parses comma-separated `key=value` or `key:value` pairs, within Consul's
/// limits for node metadata.
std::optional<std::map<std::string, std::string>>
node_meta(std::string_view text);

/// A path that fits into a socket address, without its optional `unix://`.
std::optional<std::string> socket_path(std::string_view text);

/// Octal permission bits, such as `660` or `0660`.
std::optional<std::uint32_t> file_mode(std::string_view text);

} // namespace muster::values
