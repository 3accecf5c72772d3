#pragma once

#include <cstdint>
#include <filesystem>
#include <system_error>

#include "actors/core/base/result.hpp"

namespace muster::storage {

/// The free disk space that the audit log leaves for clients' data.
inline constexpr std::uint64_t audit_leaves = std::uint64_t{64} << 20;

/// Fails with `resource_exhausted` if the file system of `directory` has less
/// than `needed` bytes free.
inline result<void> check_free_space(const std::filesystem::path& directory,
                                     std::uint64_t needed = audit_leaves) {
  std::error_code ec;
  const auto room = std::filesystem::space(directory, ec);
  if (ec || room.available >= needed)
    return {};
  constexpr std::uint64_t mib = 1 << 20;
  return fail(errc::resource_exhausted,
              directory.string() + ": " + std::to_string(room.available / mib)
                  + " MiB are free, less than " + std::to_string(needed / mib));
}

} // namespace muster::storage
