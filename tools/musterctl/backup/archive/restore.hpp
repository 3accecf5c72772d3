#pragma once

#include <cstdint>
#include <filesystem>

#include "tools/musterctl/backup/archive/contents.hpp"

namespace muster::archive {

/// Unless the cluster that made the archive is gone, the restored one starts
/// with its integrations suspended.
enum class original_cluster : std::uint8_t { may_be_running, is_gone };

/// Creates the data directory of a new standalone node from an archive.
/// `directory` must be empty or absent, and is not touched until the whole
/// archive has been verified. IDENTITY is written last, and a node refuses to
/// start on data without it, so a crash leaves either a complete directory or
/// one that cannot be used.
result<summary> restore(const std::filesystem::path& file,
                        const std::optional<sealing::private_key>& key,
                        const std::filesystem::path& directory,
                        original_cluster original);

} // namespace muster::archive
