#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Text to value, for settings. Pure; nullopt = malformed.
namespace muster::values {

/// The trimmed items of a comma-separated list, without empty ones.
std::vector<std::string> items(std::string_view list);

/// true/false, yes/no, on/off, 1/0, in any case.
std::optional<bool> flag(std::string_view text);

/// Bytes: `123`, `512KB`, `10MB`, `1GB` (1024-based, B may be left out).
std::optional<std::uint64_t> size(std::string_view text);

/// An IPv4 or IPv6 address in numbers; `localhost` is 127.0.0.1.
std::optional<std::string> ip_address(std::string_view text);

/// "" for root, else "/a/b" without a slash at the end.
std::optional<std::string> path_prefix(std::string_view text);

/// Returns the UUID in lowercase.
std::optional<std::string> uuid(std::string_view text);

/// A path that fits into a socket address, without its optional `unix://`.
std::optional<std::string> socket_path(std::string_view text);

/// Octal permission bits, such as `660` or `0660`.
std::optional<std::uint32_t> file_mode(std::string_view text);

} // namespace muster::values
