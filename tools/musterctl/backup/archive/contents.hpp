#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "actors/core/raft/ports.hpp"
#include "tools/musterctl/backup/archive/frames.hpp"

/// What the frames of an archive hold: the manifest, then the rows of each
/// partition in the parts of `raft::snapshot_source`. Nothing here knows a
/// table, and one part is in memory at a time.
namespace muster::archive {

/// What a program has to know to use the rows.
struct origin {
  std::string version; ///< of Muster, for people
  std::uint64_t data_format = 0;
  std::uint64_t command_set = 0;
};

struct manifest {
  origin made_by;
  std::uint64_t time_ms = 0; ///< of the cut, since the Unix epoch
  /// By partition, from 0 on.
  std::vector<raft::log_position> positions;
};

struct summary {
  manifest about;
  std::uint64_t rows = 0;
  std::uint64_t bytes = 0; ///< of keys and values
};

using part_source =
    std::function<result<std::string>(partition_id, std::uint64_t number)>;

/// Checks each part before it writes it, and finishes the file.
result<summary> write(frame_writer& to, const manifest& about,
                      const part_source& parts);

using importer = raft::state_store::importer;
using importer_source = std::function<std::unique_ptr<importer>(partition_id)>;

/// Reads and checks all of an archive, and refuses one of a newer Muster. If
/// there is `into`, each partition goes to an importer of it, which is finished
/// with the position and no members.
result<summary> read(const std::filesystem::path& file,
                     const importer_source& into = {});

} // namespace muster::archive
