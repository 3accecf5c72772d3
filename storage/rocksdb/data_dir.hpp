#pragma once

#include <cstdint>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/ids.hpp"
#include "actors/core/base/result.hpp"

/// The directory a node keeps its data in, and whose it is.
namespace muster::storage {

/// Who a data directory belongs to. Written once, when it is made.
struct identity {
  node_id node;
  /// Id of a cluster founded from this directory, drawn when it was made; so it
  /// also tells this directory from one that was there before. Letters, digits,
  /// '-', '_' and '.', 1…128 of them.
  std::string cluster;
  /// Into so many partitions configs are divided; a key's place follows from it.
  std::uint32_t partitions = 16;
  /// The newest command set that its data had used when the file was read
  /// (model/command_set.hpp), or 0.
  std::uint32_t command_set = 0;
  bool operator==(const identity&) const = default;
};

struct data_dir_options {
  std::filesystem::path directory;
  /// Written if the directory is new; else ignored.
  identity fresh;
  /// If set, a directory of another node is refused.
  std::optional<node_id> expected_node;
  /// If set, a directory of another cluster is refused.
  std::optional<std::string> expected_cluster;
  /// If set, a directory with another number of partitions is refused.
  std::optional<std::uint32_t> expected_partitions;
  /// Opens an existing directory without creating or changing any file.
  bool read_only = false;
};

/// Layout: `IDENTITY` (text), `LOCK` (held while a process uses the directory)
/// `db/` (RocksDB, the log) and `tables/` (RocksDB, the state).
///
/// Owned by the engine; movable; the lock goes with the last owner or with the
/// process. Any one thread. Crash: `IDENTITY` is written to a temporary file,
/// synced, renamed and the directory synced, before anything else is put there;
/// a crash leaves an empty directory or a complete identity.
class data_dir {
public:
  /// Version of everything below the directory. A higher one on disk is
  /// refused: an older program never guesses at newer data.
  static constexpr std::uint32_t format_version = 1;
  /// The same with sealed values: programs that would take them for plain ones
  /// refuse it.
  static constexpr std::uint32_t sealed_format = 2;
  /// Either of those, with data that needs a recorded command set. Only
  /// IDENTITY differs. Versions that would skip such commands refuse it.
  static constexpr std::uint32_t command_set_format = 3;

  /// Makes the directory (mode 0700) if it is not there, locks it, checks or
  /// writes its identity. Errors name the file and the reason:
  /// `failed_precondition` (other node, cluster or number of partitions, newer
  /// format, no IDENTITY beside existing data), `unavailable` (another process has it),
  /// `data_loss` (IDENTITY does not parse), `invalid_argument` (`fresh` or the
  /// path cannot be used), `internal` (the system refused). Nothing is changed
  /// when an existing directory is refused.
  static result<data_dir> open(const data_dir_options& options);

  /// Whose the directory is; nothing if there is none yet, or an empty one. Reads
  /// only, and takes no lock: for who has to know before he opens it.
  static result<std::optional<identity>>
  owner_of(const std::filesystem::path& directory);
  /// A note (see below) in a directory that is not open.
  static result<std::optional<std::string>>
  note_in(const std::filesystem::path& directory, const std::string& name);

  data_dir(data_dir&& other) noexcept;
  data_dir& operator=(data_dir&& other) noexcept;
  ~data_dir();

  const identity& owner() const noexcept { return owner_; }
  /// A small text kept beside the databases under `name` (letters); nothing if
  /// there is none. `data_loss` if it is not what was written.
  result<std::optional<std::string>> load_note(const std::string& name) const;
  /// Durable when it returns; a crash leaves the note before or this one.
  result<void> store_note(const std::string& name, std::string_view text) const;

  bool is_read_only() const noexcept { return read_only_; }

  /// Whether IDENTITY says that values are sealed.
  result<bool> is_sealed() const;
  /// Durable when it returns, and for good.
  result<void> mark_sealed() const;
  /// From now on, versions that lack this command set refuse the directory.
  /// Durable when it returns. One thread at a time.
  result<void> mark_command_set(std::uint32_t set) const;

  /// Where the log's database goes.
  std::filesystem::path database() const { return directory_ / "db"; }
  /// Where the tables' database goes.
  std::filesystem::path tables() const { return directory_ / "tables"; }

private:
  data_dir(std::filesystem::path directory, identity owner, int lock,
           bool read_only = false);
  static result<data_dir> open_read_only(const data_dir_options& options);

  std::filesystem::path directory_;
  identity owner_;
  int lock_ = -1;
  bool read_only_ = false;
};

} // namespace muster::storage
