#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Literals in Consul's filter expressions and error texts, with Go's prefixes,
/// escapes and quotes. These pure functions can run on any thread.
namespace muster::filter {

/// Parses an integer such as `-8`, `0x1f`, `0o17` or `1_000`. The error is the
/// text that clients see.
std::expected<std::int64_t, std::string_view>
read_integer(std::string_view text);

/// `true`, `false`, and their short forms: `1`, `t`, `T`, `TRUE`, `True`, …
std::optional<bool> read_boolean(std::string_view text);

/// Parses durations such as `1h30m`, `-1.5s` or `300ms`, with Go's errors.
result<std::chrono::nanoseconds> read_duration(std::string_view text);

/// Resolves the escapes in the content of a double-quoted string. Returns
/// nullopt for an invalid escape or a line break.
std::optional<std::string> unescape(std::string_view text);

/// `text` in double quotes, on one line.
std::string quote(std::string_view text);

} // namespace muster::filter
