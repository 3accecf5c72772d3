#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Reads whole files, and writes to files or a terminal.
namespace muster::ctl {

constexpr std::size_t file_bytes_max = 256U << 20U;

/// Reads standard input if `path` is empty or `-`.
result<std::string> read_file(const std::string& path);

/// Creates a file that only its owner can read, because configs contain
/// passwords. Never overwrites an existing file.
result<void> write_file(const std::string& path, const std::string& bytes);

/// Returns the exact bytes for files and pipes, and escapes control characters
/// for a terminal.
std::string for_output(std::string_view text);

} // namespace muster::ctl
