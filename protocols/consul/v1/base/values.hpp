#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "protocols/consul/filter/literals.hpp"

/// Durations, times and ids as Go writes them. Any thread.
namespace muster::consul::v1 {

using filter::quote;
using std::chrono::nanoseconds;

/// `1h30m`, `-1.5s`, `300ms`. The error has Go's words.
result<nanoseconds> read_duration(std::string_view text);
std::string duration_text(nanoseconds span);

/// RFC 3339, in milliseconds since 1970; 0 for what is before.
std::optional<std::uint64_t> read_time(std::string_view text);
std::string time_text(std::uint64_t unix_ms);

/// Nobody can guess it.
std::string draw_uuid();
std::uint64_t draw_number();
/// The same for the same text.
std::string uuid_of(std::string_view text);
/// Why that is no UUID; empty: it is one.
std::string_view uuid_fault(std::string_view text);

/// 32 bytes.
std::string sha256(std::string_view bytes);
std::string hex(std::string_view bytes);

/// Nothing but ASCII letters, digits and `others`.
bool is_made_of(std::string_view text, std::string_view others);

/// Replaces each `${name}`. `invalid_argument` if one is not closed or
/// `value_of` does not know it.
result<std::string>
interpolate(std::string_view text,
            const std::function<std::optional<std::string>(std::string_view)>&
                value_of);

} // namespace muster::consul::v1
