#include "tools/musterctl/backup/archive/restore.hpp"

#include <cerrno>
#include <random>
#include <system_error>
#include <utility>

#include <sys/stat.h>

#include "actors/core/model/cluster/former_cluster.hpp"
#include "actors/core/model/cluster/skipped_indexes.hpp"
#include "actors/core/model/suspension/domain.hpp"
#include "storage/rocksdb/engine.hpp"

namespace muster::archive {

namespace {

namespace fs = std::filesystem;
using model::suspension_domain;

/// Inside the data directory, because that may be a separate file system.
constexpr const char* unfinished = "unfinished-restore";

/// Initializes a Raft group as if its only voter had written the rows and
/// compacted its log. The log continues far after the archive's position,
/// because the IDs and indexes that clients have seen are log positions.
class group_importer final : public importer {
public:
  group_importer(storage::engine& stores, partition_id partition,
                 original_cluster original)
      : stores_(stores), partition_(partition),
        rows_(stores.tables().import_group(partition)),
        lacks_suspension_(partition == partition_id{0}
                          && original == original_cluster::may_be_running) {}

  result<void> add(table_id table, std::string_view key,
                   std::string_view value) override {
    // Rows must be imported in the order of their tables.
    if (table > suspension_domain::records)
      MUSTER_TRY(add_suspension());
    return model::is_of_former_cluster(table, key)
                   || table == suspension_domain::records
               ? result<void>{}
               : rows_->add(table, key, value);
  }

  result<void> finish(const raft::snapshot_meta& meta) override {
    MUSTER_TRY(add_suspension());
    auto alone = meta;
    alone.last.index.value += model::skipped_indexes;
    alone.members.voters.push_back(stores_.owner().node);
    MUSTER_TRY(rows_->finish(alone));
    MUSTER_TRY(stores_.logs().compact(partition_, alone));
    // Terms in a log must never decrease.
    const raft::append_batch term{
        partition_, raft::hard_state{meta.last.term, node_id{}}, {}};
    return stores_.logs().append({&term, 1});
  }

private:
  result<void> add_suspension() {
    if (!std::exchange(lacks_suspension_, false))
      return {};
    return rows_->add(
        suspension_domain::records, suspension_domain::record_key,
        suspension_domain::all_suspended(pb::SuspensionRecord::RESTORE));
  }

  storage::engine& stores_;
  partition_id partition_;
  std::unique_ptr<importer> rows_;
  bool lacks_suspension_;
};

/// An entry named `own` is allowed.
result<void> check_empty(const fs::path& directory, std::string_view own = {}) {
  std::error_code problem;
  for (fs::directory_iterator at(directory, problem), end;
       !problem && at != end; at.increment(problem))
    if (const auto name = at->path().filename().string();
        name != own && name != "lost+found")
      return fail(errc::failed_precondition,
                  directory.string() + " is not empty (it has " + name
                      + "): a restore needs a new or empty directory");
  if (problem && problem != std::errc::no_such_file_or_directory)
    return fail(errc::invalid_argument,
                directory.string() + ": " + problem.message());
  return {};
}

/// Generates new IDs, so that the node rejects members of the old cluster.
result<void> fill(const fs::path& directory, const fs::path& file,
                  const std::optional<sealing::private_key>& key,
                  const manifest& checked, original_cluster original) {
  std::random_device device;
  std::uniform_int_distribution<std::uint64_t> any(1);
  storage::engine_options options;
  options.data.directory = directory;
  options.data.fresh = {
      node_id{any(device)}, "muster-" + std::to_string(any(device)),
      static_cast<std::uint32_t>(checked.positions.size() - 1)};
  const auto stores = storage::engine::open(options);
  MUSTER_TRY(stores);
  const auto found = read(file, key, [&](partition_id partition) {
    return std::make_unique<group_importer>(**stores, partition, original);
  });
  MUSTER_TRY(found);
  if (found->about.positions != checked.positions)
    return fail(errc::aborted, file.string() + " changed during the restore");
  return {};
}

result<void> move_up(const fs::path& directory) {
  // A node may have been started there while the archive was checked.
  MUSTER_TRY(check_empty(directory, unfinished));
  for (const char* name : {"db", "tables", "IDENTITY"}) {
    const auto from = directory / unfinished / name;
    if (std::rename(from.c_str(), (directory / name).c_str()) != 0)
      return system_failure(from, "cannot move");
    MUSTER_TRY(sync_directory(directory));
  }
  return {};
}

} // namespace

result<summary> restore(const fs::path& file,
                        const std::optional<sealing::private_key>& key,
                        const fs::path& directory, original_cluster original) {
  MUSTER_TRY(check_empty(directory));
  auto checked = read(file, key);
  MUSTER_TRY(checked);
  if (const auto& recipient = checked->about.encrypted_for; recipient && !key)
    return needs_key(file, *recipient);
  const bool is_new = ::mkdir(directory.c_str(), S_IRWXU) == 0;
  if (!is_new && errno != EEXIST)
    return system_failure(directory, "cannot create the directory");
  // If two restores run at once, one fails here.
  const auto work = directory / unfinished;
  if (::mkdir(work.c_str(), S_IRWXU) != 0)
    return system_failure(work, "cannot create the directory");
  auto done = is_new ? sync_directory(directory / "..") : result<void>{};
  if (done)
    done = fill(work, file, key, checked->about, original);
  if (done)
    done = move_up(directory);
  std::error_code ignored;
  fs::remove_all(work, ignored);
  if (done)
    return checked;
  if (is_new)
    fs::remove(directory, ignored);
  return std::unexpected(done.error());
}

} // namespace muster::archive
