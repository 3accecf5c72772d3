#pragma once

#include <array>
#include <string>
#include <string_view>

#include "actors/core/base/hex.hpp"

/// Checksums that protocols show to clients.
namespace muster::common {

/// MD5 of `bytes` as 32 lower-case hex digits (what Nacos compares contents by;
/// no security rests on it). Any thread.
std::string md5_hex(std::string_view bytes);

using muster::append_hex;

} // namespace muster::common
