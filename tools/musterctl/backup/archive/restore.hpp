#pragma once

#include <filesystem>

#include "tools/musterctl/backup/archive/contents.hpp"

namespace muster::archive {

/// Makes of an archive the data directory of a new node that stands alone.
/// `directory` is empty or not there, and is not touched before the whole
/// archive was checked. Its IDENTITY comes last, and no node starts on data
/// without one: so a crash leaves everything, or nothing that starts.
result<summary> restore(const std::filesystem::path& file,
                        const std::filesystem::path& directory);

} // namespace muster::archive
