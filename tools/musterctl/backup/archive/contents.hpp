#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/raft/ports.hpp"
#include "actors/support/sealing/archive_parts.hpp"
#include "tools/musterctl/backup/archive/frames.hpp"

/// The contents of a backup archive's frames: the manifest, then each
/// partition's rows, split into the parts of `raft::snapshot_source`. This code
/// does not interpret tables and keeps one part in memory at a time. An
/// encrypted archive starts with its public key, and has sealed parts.
namespace muster::archive {

/// The versions that a program must support to use the rows.
struct origin {
  std::string version; ///< Muster version, for display only
  std::uint64_t data_format = 0;
  std::uint64_t command_set = 0;
};

struct manifest {
  origin made_by;
  std::uint64_t time_ms = 0; ///< snapshot time, since the Unix epoch
  /// Indexed by partition.
  std::vector<raft::log_position> positions;
  std::optional<sealing::public_key> encrypted_for;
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

/// Reads and verifies a whole archive, and rejects one from a newer Muster. If
/// `into` is set, each partition is passed to an importer from it, which is
/// finished with the partition's position and no members. Without
/// `key`, only the checksums and labels of an encrypted archive are verified,
/// and `into` cannot be used.
result<summary> read(const std::filesystem::path& file,
                     const std::optional<sealing::private_key>& key,
                     const importer_source& into = {});

/// Builds the error for an encrypted archive that was given without its key.
std::unexpected<error> needs_key(const std::filesystem::path& file,
                                 const sealing::public_key& recipient);

} // namespace muster::archive
