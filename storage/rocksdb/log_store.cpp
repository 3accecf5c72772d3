#include "storage/rocksdb/log_store.hpp"

#include <rocksdb/write_batch.h>

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include "storage/rocksdb/checked_iterator.hpp"
#include "storage/rocksdb/codec.hpp"

namespace muster::storage {
namespace {

rocksdb::WriteOptions synced() {
  rocksdb::WriteOptions options;
  options.sync = true;
  return options;
}

std::unexpected<error> damaged(partition_id group, log_index index,
                               const std::string& why) {
  return fail(errc::data_loss, "log of partition " + std::to_string(group.value)
                                 + " at index " + std::to_string(index.value)
                                 + ": " + why);
}

/// About what a write batch for these takes, so that it grows once.
std::size_t bytes_of(std::span<const raft::append_batch> batches) {
  constexpr std::size_t per_entry = 48;
  std::size_t bytes = 64;
  for (const auto& b : batches) {
    bytes += per_entry;
    for (const auto& e : b.entries)
      bytes += per_entry + (e.payload ? e.payload->size() : 0);
  }
  return bytes;
}

/// Walks entries in order and refuses gaps, falling terms and bad bytes.
class entry_walk {
public:
  entry_walk(sealer& values, partition_id group, raft::log_position previous)
    : values_(values), group_(group), previous_(previous) {}

  /// Checks the entry the iterator stands on; `payload` lasts until the next.
  result<raft::entry> check(const rocksdb::Iterator& at,
                            std::string_view& payload) {
    const auto expected = previous_.index.next();
    const auto index = codec::decode_log_key(view(at.key()));
    if (!index)
      return damaged(group_, expected, index.error().message);
    if (*index != expected)
      return damaged(group_, expected,
                     "missing, the next stored entry is "
                       + std::to_string(index->value));
    const auto value = values_.open(view(at.key()), view(at.value()));
    if (!value)
      return damaged(group_, expected, broken_seal);
    auto entry = codec::decode_entry(*index, *value, payload);
    if (!entry)
      return damaged(group_, expected, entry.error().message);
    if (entry->term < previous_.term)
      return damaged(group_, expected, "its term is lower than the one before");
    previous_ = {entry->term, entry->index};
    return entry;
  }

  const raft::log_position& last() const { return previous_; }

private:
  sealer& values_;
  partition_id group_;
  raft::log_position previous_;
};

/// A value of raft_meta, or nullopt.
result<std::optional<std::string>> get_meta(const database& db,
                                            partition_id group,
                                            codec::meta_part part) {
  std::string value;
  const auto status = db.db().Get({}, db.raft_meta(),
                                  codec::meta_key(group, part), &value);
  if (status.IsNotFound())
    return std::nullopt;
  if (!status.ok())
    return failed(status, "read raft_meta");
  return value;
}

std::unexpected<error> closed() {
  return fail(errc::unavailable, "the Raft log is closed: the disk failed");
}

} // namespace

template <class T>
result<T> log_store::watched(result<T> outcome) {
  if (!outcome && outcome.error().code == errc::data_loss)
    damage_.suspect(damage_notes::database::log, outcome.error());
  return outcome;
}

std::unique_ptr<rocksdb::Iterator>
log_store::iterate(const rocksdb::Slice* end) const {
  rocksdb::ReadOptions options;
  options.iterate_upper_bound = end;
  // A log is read once, in order; it must not push the tables' blocks out.
  options.fill_cache = false;
  return new_checked_iterator(db_->db(), options, db_->raft_log());
}

result<raft::stored_group> log_store::load(partition_id group) {
  const std::shared_lock in_use{replacing_};
  if (!db_)
    return closed();
  const std::lock_guard lock{mutex_};
  return load_locked(group);
}

result<raft::stored_group> log_store::load_meta(partition_id group) const {
  raft::stored_group found;
  const auto state = get_meta(*db_, group, codec::meta_part::hard_state);
  if (!state)
    return std::unexpected(state.error());
  if (*state) {
    const auto decoded = codec::decode_hard_state(**state);
    if (!decoded)
      return std::unexpected(decoded.error());
    found.state = *decoded;
  }
  const auto snapshot = get_meta(*db_, group, codec::meta_part::snapshot);
  if (!snapshot)
    return std::unexpected(snapshot.error());
  if (*snapshot) {
    auto decoded = codec::decode_snapshot(**snapshot);
    if (!decoded)
      return std::unexpected(decoded.error());
    found.snapshot = std::move(*decoded);
  }
  const auto floor = get_meta(*db_, group, codec::meta_part::floor);
  if (!floor)
    return std::unexpected(floor.error());
  if (*floor) {
    const auto decoded = codec::decode_floor(**floor);
    if (!decoded)
      return std::unexpected(decoded.error());
    found.floor = decoded->position;
    found.given_up = decoded->given_up;
  }
  return found;
}

result<raft::stored_group> log_store::load_locked(partition_id group) {
  return watched(read_group_locked(group));
}

result<raft::stored_group> log_store::read_group_locked(partition_id group) {
  auto loaded = load_meta(group);
  if (!loaded)
    return loaded;
  auto& found = *loaded;
  found.last = found.snapshot.last.index;
  found.last_term = found.snapshot.last.term;
  const auto end_key = codec::group_end(group);
  const rocksdb::Slice end = end_key;
  auto values = db_->log_sealer();
  const auto at = iterate(&end);
  entry_walk walk{values, group, found.snapshot.last};
  std::string_view payload;
  for (at->Seek(codec::group_begin(group)); at->Valid(); at->Next()) {
    const auto entry = walk.check(*at, payload);
    if (!entry)
      return std::unexpected(entry.error());
    count_entry(found, *entry, payload);
  }
  if (!at->status().ok())
    return failed(at->status(), "load the log");
  tails_[group] = {found.snapshot.last, walk.last(), found.given_up};
  return loaded;
}

result<log_tail> log_store::tail_locked(partition_id group) {
  if (const auto at = tails_.find(group); at != tails_.end())
    return at->second;
  if (const auto loaded = load_locked(group); !loaded)
    return std::unexpected(loaded.error());
  return tails_.at(group);
}

result<bool> log_store::add_to(rocksdb::WriteBatch& out,
                               const raft::append_batch& batch,
                               log_tail& tail, sealer& sealing) {
  const auto next = check_append(tail, batch);
  if (!next)
    return std::unexpected(next.error());
  if (batch.state)
    out.Put(db_->raft_meta(),
            codec::meta_key(batch.group, codec::meta_part::hard_state),
            codec::encode(*batch.state));
  if (batch.entries.empty())
    return false;
  const bool replaces = batch.entries.front().index <= tail.last.index;
  // What the new entries do not write over: point deletes, they are few.
  for (auto i = next->last.index.next(); i <= tail.last.index; i = i.next())
    out.Delete(db_->raft_log(), codec::log_key(batch.group, i));
  std::string key;
  std::string head;
  for (const auto& e : batch.entries) {
    codec::log_key(key, batch.group, e.index);
    codec::encode_entry_head(head, e);
    if (sealing.is_on()) {
      if (e.payload)
        head += *e.payload;
      out.Put(db_->raft_log(), key, slice(sealing.seal(key, head)));
      continue;
    }
    const std::array<rocksdb::Slice, 1> keys{key};
    const std::array<rocksdb::Slice, 2> values{
      head, e.payload ? slice(*e.payload) : rocksdb::Slice{}};
    out.Put(db_->raft_log(), {keys.data(), 1}, {values.data(), 2});
  }
  tail = *next;
  return replaces;
}

/// Writes to open files succeed even after their directory has been deleted.
rocksdb::Status log_store::check_files_exist() {
  const auto now = std::chrono::steady_clock::now();
  if (now < files_trusted_until_)
    return rocksdb::Status::OK();
  files_trusted_until_ = now + std::chrono::seconds{1};
  const auto& folder = db_->db().GetName();
  return db_->db().GetEnv()->FileExists(folder + "/CURRENT").IsNotFound()
             ? rocksdb::Status::IOError(folder, "its files have been deleted")
             : rocksdb::Status::OK();
}

result<void> log_store::append(std::span<const raft::append_batch> batches) {
  const std::shared_lock in_use{replacing_};
  if (!db_)
    return closed();
  const std::lock_guard one_at_a_time{writing_};
  std::unique_lock lock{mutex_};
  if (stopped_)
    return append_refused();
  rocksdb::WriteBatch out{bytes_of(batches)};
  auto sealing = db_->log_sealer();
  tails changed;
  bool replaces = false;
  for (const auto& b : batches) {
    auto at = changed.find(b.group);
    if (at == changed.end()) {
      const auto tail = tail_locked(b.group);
      if (!tail)
        return std::unexpected(tail.error());
      at = changed.emplace(b.group, *tail).first;
    }
    const auto added = add_to(out, b, at->second, sealing);
    if (!added)
      return std::unexpected(added.error());
    replaces = replaces || *added;
  }
  if (!replaces)
    lock.unlock();
  auto status = db_->db().Write(synced(), &out);
  if (status.ok())
    status = check_files_exist();
  if (!replaces)
    lock.lock();
  if (!status.ok()) {
    const auto why = failed(status, "append to the log").error();
    stop_locked(why, changed);
    return fail(errc::unknown, why.message);
  }
  // Only the end: a compaction may have moved the beginning meanwhile.
  for (const auto& [group, tail] : changed) {
    auto& now = tails_[group];
    if (tail.last.index > now.snapshot.index)
      now.last = tail.last;
  }
  return {};
}

result<std::vector<raft::entry>> log_store::read(partition_id group,
                                                 log_index from, log_index to,
                                                 std::size_t bytes_max) {
  const std::shared_lock in_use{replacing_};
  if (!db_)
    return closed();
  return watched(read_entries(group, from, to, bytes_max));
}

result<std::vector<raft::entry>>
log_store::read_entries(partition_id group, log_index from, log_index to,
                        std::size_t bytes_max) {
  std::unique_lock lock{mutex_};
  const auto tail = tail_locked(group);
  if (!tail)
    return std::unexpected(tail.error());
  if (from <= tail->snapshot.index)
    return compacted_away(group, from);
  const auto end_index = std::min(to, tail->last.index.next());
  std::vector<raft::entry> found;
  if (from >= end_index)
    return found;
  const auto end_key = codec::log_key(group, end_index);
  const rocksdb::Slice end = end_key;
  auto values = db_->log_sealer();
  // The iterator's moment is the tail's: both are taken under the lock.
  const auto at = iterate(&end);
  lock.unlock();

  entry_walk walk{values, group, {{}, log_index{from.value - 1}}};
  std::size_t bytes = 0;
  std::string_view payload;
  for (at->Seek(codec::log_key(group, from)); at->Valid(); at->Next()) {
    auto entry = walk.check(*at, payload);
    if (!entry)
      return std::unexpected(entry.error());
    bytes += payload.size();
    if (!found.empty() && bytes > bytes_max)
      return found;
    entry->payload = std::make_shared<const std::string>(payload);
    found.push_back(std::move(*entry));
  }
  if (!at->status().ok())
    return failed(at->status(), "read the log");
  if (walk.last().index.next() != end_index)
    return damaged(group, walk.last().index.next(), "missing");
  return found;
}

result<term_id> log_store::term_at_locked(partition_id group,
                                          log_index index) {
  std::string value;
  std::string_view payload;
  auto values = db_->log_sealer();
  const auto key = codec::log_key(group, index);
  const auto status = db_->db().Get({}, db_->raft_log(), key, &value);
  if (!status.ok())
    return failed(status, "read the log");
  const auto opened = values.open(key, value);
  if (!opened)
    return damaged(group, index, broken_seal);
  const auto entry = codec::decode_entry(index, *opened, payload);
  if (!entry)
    return damaged(group, index, entry.error().message);
  return entry->term;
}

result<void> log_store::compact(partition_id group,
                                const raft::snapshot_meta& meta) {
  const std::shared_lock in_use{replacing_};
  if (!db_)
    return closed();
  const std::lock_guard one_at_a_time{writing_};
  const std::lock_guard lock{mutex_};
  if (stopped_)
    return append_refused();
  const auto tail = tail_locked(group);
  if (!tail)
    return std::unexpected(tail.error());
  if (tail->given_up)
    return is_given_up(group);
  if (meta.last.index <= tail->snapshot.index)
    return {};
  auto last = tail->last;
  auto end = codec::log_key(group, meta.last.index.next());
  if (last.index <= meta.last.index) {
    last = meta.last;
  } else {
    const auto term = watched(term_at_locked(group, meta.last.index));
    if (!term)
      return std::unexpected(term.error());
    // Another history: what follows it is not ours either (paper figure 13).
    if (*term != meta.last.term) {
      last = meta.last;
      end = codec::group_end(group);
    }
  }
  rocksdb::WriteBatch out;
  out.DeleteRange(db_->raft_log(),
                  codec::log_key(group, tail->snapshot.index.next()), end);
  out.Put(db_->raft_meta(), codec::meta_key(group, codec::meta_part::snapshot),
          codec::encode(meta));
  if (auto done = write_locked(out, group, "compact the log"); !done)
    return done;
  tails_[group] = {meta.last, last};
  return {};
}

result<void> log_store::write_locked(rocksdb::WriteBatch& what,
                                     partition_id group, const char* purpose) {
  const auto status = db_->db().Write(synced(), &what);
  if (status.ok())
    return {};
  const auto why = failed(status, purpose).error();
  // The group's log may have gone as a whole.
  stop_locked(why, {{group, {}}});
  return std::unexpected(why);
}

void log_store::stop_locked(const error& why, const tails& in_doubt) {
  stopped_ = true;
  for (const auto& [group, written] : in_doubt) {
    auto& acknowledged = tails_[group].last;
    if (written.last.index < acknowledged.index)
      acknowledged = written.last;
  }
  notes_.stopped(stop_notes::database::log, why);
}

result<void> log_store::when_flushed(
  const std::function<result<void>(const database&)>& work) {
  const std::shared_lock in_use{replacing_};
  if (!db_)
    return closed();
  {
    const std::lock_guard one_at_a_time{writing_};
    const std::lock_guard lock{mutex_};
    if (stopped_)
      return append_refused();
    // No row has this key. A flush of nothing lets no write-ahead log go.
    const auto status = db_->db().Delete(synced(), db_->raft_meta(), "");
    if (!status.ok()) {
      const auto why = failed(status, "flush the log");
      stop_locked(why.error(), {});
      return why;
    }
  }
  for (auto* family : {db_->raft_meta(), db_->raft_log()})
    if (const auto status = db_->db().Flush({}, family); !status.ok())
      return failed(status, "flush the log");
  return work(*db_);
}

// -- after a failure ----------------------------------------------------------

result<void> log_store::reopen() {
  const std::lock_guard alone{replacing_};
  const std::lock_guard one_at_a_time{writing_};
  const std::lock_guard lock{mutex_};
  stopped_ = true;
  db_.reset();
  notes_.works(stop_notes::database::log);
  auto opened = open_();
  if (opened) {
    db_ = std::move(*opened);
    if (auto whole = check_acknowledged(); !whole) {
      db_.reset();
      opened = std::unexpected(whole.error());
    }
  }
  if (!opened) {
    notes_.stopped(stop_notes::database::log, opened.error());
    return std::unexpected(opened.error());
  }
  tails_.clear();
  stopped_ = false;
  return {};
}

/// What was compacted away was in the tables before.
result<void> log_store::check_acknowledged() const {
  for (const auto& [group, tail] : tails_) {
    const auto stored = load_meta(group);
    if (!stored)
      return std::unexpected(stored.error());
    if (tail.last.index <= stored->snapshot.last.index)
      continue;
    std::string value;
    const auto status
      = db_->db().Get({}, db_->raft_log(),
                      codec::log_key(group, tail.last.index), &value);
    if (status.IsNotFound())
      return damaged(group, tail.last.index, "was acknowledged and is missing");
    if (!status.ok())
      return failed(status, "read the log");
  }
  return {};
}

result<void> log_store::give_up(partition_id group,
                                const raft::log_position& floor) {
  const std::shared_lock in_use{replacing_};
  if (!db_)
    return closed();
  const std::lock_guard one_at_a_time{writing_};
  const std::lock_guard lock{mutex_};
  if (stopped_)
    return append_refused();
  const auto tail = tail_locked(group);
  if (!tail)
    return std::unexpected(tail.error());
  if (auto may = check_give_up(*tail, group, floor); !may)
    return may;
  return forget_locked(group, floor);
}

result<void> log_store::discard(partition_id group,
                                const raft::log_position& floor) {
  const std::shared_lock in_use{replacing_};
  if (!db_)
    return closed();
  const std::lock_guard one_at_a_time{writing_};
  const std::lock_guard lock{mutex_};
  if (stopped_)
    return append_refused();
  return forget_locked(group, floor);
}

result<void> log_store::forget_locked(partition_id group,
                                      const raft::log_position& floor) {
  const auto old = watched(load_meta(group));
  if (!old)
    return std::unexpected(old.error());
  const auto left = storage::given_up(*old, floor);
  rocksdb::WriteBatch out;
  const auto key = [group](codec::meta_part part) {
    return codec::meta_key(group, part);
  };
  out.DeleteRange(db_->raft_log(), codec::group_begin(group),
                  codec::group_end(group));
  out.Delete(db_->raft_meta(), key(codec::meta_part::snapshot));
  out.Put(db_->raft_meta(), key(codec::meta_part::hard_state),
          codec::encode(left.state));
  out.Put(db_->raft_meta(), key(codec::meta_part::floor),
          codec::encode(codec::stored_floor{left.floor, true}));
  if (auto done = write_locked(out, group, "delete a replica's log"); !done)
    return done;
  tails_[group] = {{}, {}, true};
  return {};
}

result<void> log_store::begin_anew(partition_id group) {
  const std::shared_lock in_use{replacing_};
  if (!db_)
    return closed();
  const std::lock_guard one_at_a_time{writing_};
  const std::lock_guard lock{mutex_};
  if (stopped_)
    return append_refused();
  const auto old = load_meta(group);
  if (!old)
    return std::unexpected(old.error());
  if (!old->given_up)
    return {};
  rocksdb::WriteBatch out;
  out.Put(db_->raft_meta(), codec::meta_key(group, codec::meta_part::floor),
          codec::encode(codec::stored_floor{old->floor, false}));
  if (auto done = write_locked(out, group, "create a replica's log"); !done)
    return done;
  tails_[group] = {};
  return {};
}

// -- damage -------------------------------------------------------------------

result<raft::stored_group> log_store::describe(partition_id group) {
  const std::shared_lock in_use{replacing_};
  if (!db_)
    return closed();
  return watched(load_meta(group));
}

result<bool> log_store::is_below_floor(partition_id group) {
  const std::shared_lock in_use{replacing_};
  if (!db_)
    return closed();
  const std::lock_guard lock{mutex_};
  const auto stored = watched(load_meta(group));
  MUSTER_TRY(stored);
  const auto tail = tail_locked(group);
  MUSTER_TRY(tail);
  return tail->last < stored->floor;
}

result<log_store::remains> log_store::find_remains(partition_id group) {
  auto stored = load_meta(group);
  MUSTER_TRY(stored);
  const auto start = stored->snapshot.last;
  remains log{group, std::move(*stored), start, {}};
  // A group without a term has never had an entry.
  if (log.stored.given_up
      || (log.stored.state.term == term_id{} && start == raft::log_position{}))
    return log;
  const auto end_key = codec::group_end(group);
  const rocksdb::Slice end = end_key;
  auto values = db_->log_sealer();
  const auto at = iterate(&end);
  entry_walk walk{values, group, start};
  std::string_view payload;
  at->Seek(codec::log_key(group, start.index.next()));
  while (at->Valid() && walk.check(*at, payload))
    at->Next();
  if (!at->status().ok() && !at->status().IsCorruption())
    return failed(at->status(), "check the log");
  log.readable = walk.last();
  if (at->Valid() || !at->status().ok() || tails_.contains(group))
    if (const auto floor = former_end(log); floor != log.readable)
      log.floor = floor;
  return log;
}

/// If the last entry is unreadable too, only the next term is certainly beyond
/// it. The group's other members must then elect a leader without this one.
raft::log_position log_store::former_end(const remains& log) {
  if (const auto known = tails_.find(log.group); known != tails_.end())
    return known->second.last;
  const auto term = std::max(log.stored.state.term, log.readable.term);
  const raft::log_position next_term{term_id{term.value + 1}, {}};
  const auto end_key = codec::group_end(log.group);
  const rocksdb::Slice end = end_key;
  const auto at = iterate(&end);
  at->SeekToLast();
  if (!at->status().ok())
    return next_term;
  if (!at->Valid() || view(at->key()) < codec::group_begin(log.group))
    return log.readable;
  auto values = db_->log_sealer();
  const auto index = codec::decode_log_key(view(at->key()));
  const auto value = values.open(view(at->key()), view(at->value()));
  if (!index || !value)
    return next_term;
  std::string_view payload;
  const auto entry = codec::decode_entry(*index, *value, payload);
  if (!entry || entry->term > term || entry->term < log.readable.term)
    return next_term;
  return {entry->term, entry->index};
}

result<void> log_store::raise_floor(const remains& log) {
  const auto raised = storage::given_up(log.stored, *log.floor);
  rocksdb::WriteBatch out;
  out.Put(db_->raft_meta(),
          codec::meta_key(log.group, codec::meta_part::hard_state),
          codec::encode(raised.state));
  out.Put(db_->raft_meta(), codec::meta_key(log.group, codec::meta_part::floor),
          codec::encode(codec::stored_floor{raised.floor, false}));
  return write_locked(out, log.group, "record the loss of log entries");
}

/// Only the rows in use are read, because the damage may be in any other.
result<void> log_store::copy_remains(const std::vector<remains>& logs) {
  const auto meta_rows = [&](const database::row_sink& add) {
    using enum codec::meta_part;
    for (const auto& log : logs)
      for (const auto part : {hard_state, snapshot, floor}) {
        const auto key = codec::meta_key(log.group, part);
        std::string value;
        auto status = db_->db().Get({}, db_->raft_meta(), key, &value);
        if (status.ok())
          status = add(key, value);
        if (!status.ok() && !status.IsNotFound())
          return status;
      }
    return rocksdb::Status::OK();
  };
  const auto entries = [&](const database::row_sink& add) {
    for (const auto& log : logs) {
      const auto first = log.stored.snapshot.last.index.next();
      const auto end_key = codec::group_end(log.group);
      const rocksdb::Slice end = end_key;
      const auto at = iterate(&end);
      for (auto index = first; index <= log.readable.index;
           index = index.next()) {
        if (index == first)
          at->Seek(codec::log_key(log.group, first));
        else
          at->Next();
        if (!at->Valid())
          return rocksdb::Status::IOError(at->status().ToString());
        if (auto status = add(at->key(), at->value()); !status.ok())
          return status;
      }
    }
    return rocksdb::Status::OK();
  };
  MUSTER_TRY(db_->replace(database::family::raft_meta, meta_rows));
  return db_->replace(database::family::raft_log, entries);
}

/// Unlike `compact`, it reads no entry: the running replica vouches for `upto`.
result<void> log_store::skip_applied(partition_id group,
                                     const raft::snapshot_meta& upto) {
  const auto tail = tails_.find(group);
  if (tail == tails_.end() || upto.last.index <= tail->second.snapshot.index
      || upto.last.index > tail->second.last.index)
    return {};
  rocksdb::WriteBatch out;
  out.DeleteRange(db_->raft_log(), codec::group_begin(group),
                  codec::log_key(group, upto.last.index.next()));
  out.Put(db_->raft_meta(), codec::meta_key(group, codec::meta_part::snapshot),
          codec::encode(upto));
  MUSTER_TRY(write_locked(out, group, "compact the log"));
  tail->second.snapshot = upto.last;
  return {};
}

result<void>
log_store::remove_damaged_files(std::uint32_t partitions,
                                const cluster::compaction_limits& limits,
                                bool may_cut) {
  {
    // An append that waits for a compaction would keep the lock forever.
    const std::shared_lock in_use{replacing_};
    if (!db_)
      return closed();
    db_->pause_compactions(database::family::raft_log);
    db_->pause_compactions(database::family::raft_meta);
  }
  const std::lock_guard alone{replacing_};
  const std::lock_guard lock{mutex_};
  if (!db_ || stopped_)
    return closed();
  // This keeps the keys of the copied values from being retired meanwhile.
  const auto keys_in_use = db_->log_sealer();
  std::vector<remains> logs;
  for (std::uint64_t group = 0; group <= partitions; ++group) {
    auto log = find_remains(partition_id{group});
    if (log && log->floor && limits.contains(log->group)) {
      MUSTER_TRY(skip_applied(log->group, limits.at(log->group)));
      log = find_remains(partition_id{group});
    }
    MUSTER_TRY(log);
    if (log->floor && !may_cut)
      return damaged(log->group, log->readable.index.next(),
                     "the entry is unreadable, and no other member has a copy");
    logs.push_back(std::move(*log));
  }
  MUSTER_TRY(db_->check_room_for_copy(database::family::raft_log));
  const bool cuts = std::ranges::any_of(
    logs, [](const remains& log) { return log.floor.has_value(); });
  const auto kept = cuts ? db_->keep_copy() : std::filesystem::path{};
  MUSTER_TRY(kept);
  result<void> copied;
  for (const auto& log : logs)
    if (copied && log.floor)
      copied = raise_floor(log);
  if (!copied) {
    db_->release_copy(*kept);
    return copied;
  }
  copied = copy_remains(logs);
  if (!copied)
    db_->release_copy(*kept);
  for (const auto& log : logs)
    if (log.floor)
      tails_.erase(log.group);
  if (cuts || !db_->check_writable())
    stop_locked({errc::unavailable, "damaged entries were removed from the "
                                    "Raft log, which is now reopened"},
                {});
  if (copied)
    damage_.set(damage_notes::database::log, damage_notes::condition::sound);
  return copied;
}

} // namespace muster::storage
