#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/result.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "protocols/base/filter/literals.hpp"

/// Durations, times and IDs in Go's formats. These can run on any thread.
namespace muster::consul::v1 {

using accounts::sha256;
using ascii::is_made_of;
using filter::quote;
using filter::read_duration;
using std::chrono::nanoseconds;

std::string duration_text(nanoseconds span);

/// Parses RFC 3339 to milliseconds since 1970. Earlier times yield 0.
std::optional<std::uint64_t> read_time(std::string_view text);

/// Generates an unguessable UUID.
std::string generate_uuid();
/// Derives a UUID deterministically from the text.
std::string uuid_of(std::string_view text);
/// Returns why the text is not a UUID, or "" if it is one.
std::string_view uuid_fault(std::string_view text);

/// Replaces each `${name}`. Fails with `invalid_argument` if one is not closed
/// or `value_of` does not know the name.
result<std::string>
interpolate(std::string_view text,
            const std::function<std::optional<std::string>(std::string_view)>&
                value_of);

} // namespace muster::consul::v1
