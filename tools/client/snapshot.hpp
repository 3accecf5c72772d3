#pragma once

#include <cstddef>
#include <optional>

#include "tools/client/source.hpp"

/// The C++ SDK's on-disk config cache, for starting while no server is
/// reachable. The file has a version line, a 12-byte nonce, the configs
/// encrypted with AES-256-GCM, and the tag. The tag also covers the application
/// and its labels, so that a client never starts with another one's configs.
///
/// The functions block, and throw `std::runtime_error`.
namespace muster::sdk {

inline constexpr std::size_t snapshot_key_bytes = 32;

void save_snapshot(const options& chosen, const config_set& configs);
/// Returns nullopt if there is no file.
std::optional<config_set> load_snapshot(const options& chosen);

} // namespace muster::sdk
