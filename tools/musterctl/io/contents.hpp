#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Whole contents, from files and to files or a terminal.
namespace muster::ctl {

constexpr std::size_t file_bytes_max = 256U << 20U;

/// Standard input if `path` is empty or `-`.
result<std::string> read_file(const std::string& path);

/// For its owner only, since configs hold passwords; never over another file.
result<void> write_file(const std::string& path, const std::string& bytes);

/// Files and pipes get the very bytes, terminals nothing that would steer them.
std::string for_output(std::string_view text);

} // namespace muster::ctl
