#pragma once

#include <filesystem>

#include "tools/musterctl/backup/archive/contents.hpp"

namespace muster::archive {

/// Creates the data directory of a new standalone node from an archive.
/// `directory` must be empty or absent, and is not touched until the whole
/// archive has been verified. IDENTITY is written last, and a node refuses to
/// start on data without it, so a crash leaves either a complete directory or
/// one that cannot be used.
result<summary> restore(const std::filesystem::path& file,
                        const std::filesystem::path& directory);

} // namespace muster::archive
