// The operations of `state_store` that find and remove damaged files.
#include <utility>

#include "storage/rocksdb/checked_iterator.hpp"
#include "storage/rocksdb/codec.hpp"
#include "storage/rocksdb/state_store.hpp"

namespace muster::storage {
namespace {

/// Passes on every stored value of the group, unchanged, after checking it.
rocksdb::Status visit_stored_rows(const database& db, partition_id group,
                                  const database::row_sink& visit) {
  auto values = db.state_sealer();
  const auto rows = db.rows();
  const auto end_key = codec::group_end(group);
  const rocksdb::Slice end = end_key;
  rocksdb::ReadOptions options;
  options.iterate_upper_bound = &end;
  options.fill_cache = false;
  const auto row = new_checked_iterator(db.db(), options, rows->handle.get());
  for (row->Seek(codec::group_begin(group)); row->Valid(); row->Next()) {
    if (!values.open(view(row->key()), view(row->value())))
      return rocksdb::Status::Corruption(broken_seal);
    if (auto status = visit(row->key(), row->value()); !status.ok())
      return status;
  }
  return row->status();
}

} // namespace

result<state_store::survey> state_store::survey_rows() const {
  survey found{.readable = {}, .unreadable = db_.rows()->lost};
  for (std::uint64_t number = 0; number <= partitions_; ++number) {
    const partition_id group{number};
    const auto given_up = is_given_up_(group);
    MUSTER_TRY(given_up);
    if (*given_up || found.unreadable.contains(group))
      continue;
    const auto status = visit_stored_rows(
        db_, group, [](auto, auto) { return rocksdb::Status::OK(); });
    if (!status.ok() && !status.IsCorruption())
      return failed(status, "check the tables");
    (status.ok() ? found.readable : found.unreadable).insert(group);
  }
  return found;
}

result<void> state_store::examine() {
  db_.pause_compactions(database::family::state);
  const std::lock_guard one_repair{repairing_};
  if (damage_.of(damage_notes::database::tables)
      != damage_notes::condition::suspected)
    return {};
  auto found = survey_rows();
  MUSTER_TRY(found);
  damage_.set_unreadable(std::move(found->unreadable));
  damage_.set(damage_notes::database::tables, damage_notes::condition::damaged);
  return {};
}

result<void> state_store::remove_damaged_files(loss allowed) {
  const std::lock_guard one_repair{repairing_};
  if (damage_.of(damage_notes::database::tables)
      != damage_notes::condition::damaged)
    return {};
  MUSTER_TRY(db_.check_room_for_copy(database::family::state));
  // This keeps the keys of the copied values from being retired meanwhile.
  const auto keys_in_use = db_.state_sealer();
  const auto no_writes = db_.exclude_writes();
  const auto found = survey_rows();
  MUSTER_TRY(found);
  damage_.set_unreadable(found->unreadable);
  result<std::filesystem::path> kept;
  if (found->unreadable != db_.rows()->lost) {
    if (allowed == loss::none)
      return {};
    kept = db_.keep_copy();
    MUSTER_TRY(kept);
  }
  const auto readable_rows = [&](const database::row_sink& add) {
    auto status = rocksdb::Status::OK();
    for (const auto group : found->readable)
      if (status.ok())
        status = visit_stored_rows(db_, group, add);
    return status;
  };
  const auto done =
      db_.replace(database::family::state, readable_rows, found->unreadable);
  if (!done)
    db_.release_copy(*kept);
  MUSTER_TRY(done);
  for (const auto group : found->unreadable)
    last_.clear(group);
  damage_.set(damage_notes::database::tables, damage_notes::condition::sound);
  return {};
}

result<void> state_store::prepare_replacing(partition_id group) {
  if (!damage_.is_unreadable(group))
    return {};
  return remove_damaged_files(loss::unreadable_groups);
}

void state_store::replaced(partition_id group, bool is_dropped) {
  last_.clear(group);
  db_.clear_lost(group);
  damage_.replaced(group, is_dropped);
}

void state_store::report_halted(partition_id group, const error& why) {
  damage_.halt(group, why);
}

void state_store::report_fatal(const error& why) {
  damage_.set_fatal(why);
}

} // namespace muster::storage
