#include "storage/rocksdb/engine.hpp"

#include <system_error>
#include <utility>

#include "storage/descriptors/descriptor_reserve.hpp"
#include "storage/rocksdb/codec.hpp"
#include "storage/rocksdb/database.hpp"
#include "storage/rocksdb/log_store.hpp"
#include "storage/rocksdb/sealing/resealer.hpp"
#include "storage/rocksdb/state_store.hpp"

namespace muster::storage {

namespace {

bool has_peers(const engine_options& options) {
  return options.has_peers && options.has_peers();
}

/// Tables that cannot be opened are moved aside. Each partition then starts
/// empty, and is filled from its log or rebuilt.
result<std::unique_ptr<database>> open_tables(const engine_options& options,
                                              const database_place& place) {
  auto opened = database::open(options, place);
  if (opened || opened.error().code != errc::data_loss || options.data.read_only
      || !has_peers(options) || !database::set_aside(options, place.directory))
    return opened;
  place.damage->record(opened.error().message);
  return database::open(options, place);
}

} // namespace

/// In the order of making; the lock on the directory goes last.
struct engine::parts {
  parts(engine_options o, data_dir d, std::unique_ptr<seals> k,
        std::unique_ptr<stop_notes> n, std::unique_ptr<damage_notes> found,
        std::unique_ptr<database> log, std::unique_ptr<database> state)
    : options(std::move(o)),
      directory(std::move(d)),
      keys(std::move(k)),
      notes(std::move(n)),
      damage(std::move(found)),
      state_base(std::move(state)),
      logs(std::move(log), *notes, *damage,
           [this] {
             return database::open(options, {.directory = directory.database(),
                                             .notes = *notes,
                                             .name = stop_notes::database::log,
                                             .must_exist = true,
                                             .keys = keys.get(),
                                             .damage = damage.get()});
           }),
      tables(*state_base, directory, options.row_cache_bytes, *damage,
             [this](partition_id group) -> result<bool> {
               const auto stored = logs.describe(group);
               MUSTER_TRY(stored);
               return stored->given_up;
             }) {
    if (keys && !directory.is_read_only())
      sealing = std::make_unique<resealer>(resealer::dependencies{
        *options.sealing, directory, *keys, *notes, logs, *state_base});
  }

  result<void> remove_damaged_files(const cluster::compaction_limits& limits);
  result<void> review(partition_id group, cluster::damage_state& state);

  engine_options options;
  data_dir directory;
  std::unique_ptr<seals> keys;
  std::unique_ptr<stop_notes> notes;
  std::unique_ptr<damage_notes> damage;
  atomic_ptr<std::shared_ptr<const std::string>> warning;
  // Two databases: writes of one queue up behind each other, and a change of the
  // tables is not to wait for the log's sync.
  std::unique_ptr<database> state_base;
  log_store logs;
  state_store tables;
  std::unique_ptr<resealer> sealing;
};

result<std::unique_ptr<engine>> engine::open(const engine_options& options) {
  auto directory = data_dir::open(options.data);
  if (!directory)
    return std::unexpected(directory.error());
  auto keys = seals::open(*directory,
                          options.sealing ? &options.sealing->ring : nullptr);
  if (!keys)
    return std::unexpected(keys.error());
  auto notes = std::make_unique<stop_notes>();
  auto damage = std::make_unique<damage_notes>();
  auto log = database::open(options, {.directory = directory->database(),
                                      .notes = *notes,
                                      .name = stop_notes::database::log,
                                      .keys = keys->get(),
                                      .damage = damage.get()});
  if (!log)
    return std::unexpected(log.error());
  auto state = open_tables(options, {.directory = directory->tables(),
                                     .notes = *notes,
                                     .name = stop_notes::database::tables,
                                     .keys = keys->get(),
                                     .damage = damage.get()});
  if (!state)
    return std::unexpected(state.error());
  const auto kept = kept_copies_in(directory->tables().parent_path());
  if (std::error_code ignored; std::filesystem::exists(kept, ignored)) {
    damage->set_kept_in(kept.string());
    damage->resume("the damage was found before the last start");
  }
  return std::unique_ptr<engine>{new engine{std::make_unique<parts>(
    options, std::move(*directory), std::move(*keys), std::move(notes),
    std::move(damage), std::move(*log), std::move(*state))}};
}

engine::engine(std::unique_ptr<parts> p) : parts_(std::move(p)) {}

engine::~engine() = default;

raft::log_store& engine::logs() noexcept { return parts_->logs; }

raft::state_store& engine::tables() noexcept { return parts_->tables; }

const identity& engine::owner() const noexcept {
  return parts_->directory.owner();
}

const data_dir& engine::directory() const noexcept { return parts_->directory; }

resealer* engine::sealing() noexcept { return parts_->sealing.get(); }

std::optional<error> engine::failure() const { return parts_->notes->first(); }

void engine::when_stopped(listener told) {
  parts_->notes->tell(std::move(told));
}

/// What is in the tables stands in the log, so they come first: the log is not
/// of use without them.
result<void> engine::recover() {
  using enum stop_notes::database;
  auto& p = *parts_;
  if (p.notes->of(tables)) {
    if (const auto room = database::check_room(p.options, p.directory.tables(),
                                               p.state_base->bytes_in_memory());
        !room)
      return room;
    if (p.notes->needs_opening(tables))
      return fail(errc::failed_precondition,
                  p.notes->of(tables)->message
                      + "; restart the node to reopen the tables");
    p.notes->works(tables);
    if (const auto done = p.tables.recover(); !done) {
      p.notes->stopped(tables, done.error());
      return done;
    }
  }
  if (p.notes->of(log)) {
    if (const auto room
        = database::check_room(p.options, p.directory.database(), 0);
        !room)
      return room;
    if (const auto done = p.logs.reopen(); !done)
      return done;
  }
  if (const auto again = failure())
    return std::unexpected(*again);
  return {};
}

// -- damage -------------------------------------------------------------------

result<void>
engine::parts::remove_damaged_files(const cluster::compaction_limits& limits) {
  using enum damage_notes::condition;
  if (damage->of(damage_notes::database::log) != sound) {
    const auto done = logs.remove_damaged_files(directory.owner().partitions,
                                                limits, has_peers(options));
    if (!done && done.error().code == errc::data_loss)
      damage->set_fatal(done.error());
    MUSTER_TRY(done);
  }
  if (damage->of(damage_notes::database::tables) == suspected)
    MUSTER_TRY(tables.examine());
  // Damage in rows that nobody needs does not have to wait for a rebuild.
  const auto lost = state_base->rows()->lost;
  for (const auto group : damage->state().unreadable) {
    const auto log = logs.describe(group);
    MUSTER_TRY(log);
    if (!log->given_up && !lost.contains(group))
      return {};
  }
  return tables.remove_damaged_files(state_store::loss::none);
}

result<void> engine::parts::review(partition_id group,
                                   cluster::damage_state& state) {
  const auto log = logs.describe(group);
  MUSTER_TRY(log);
  if (log->given_up) {
    state.unreadable.erase(group);
    state.halted.erase(group);
    return {};
  }
  if (state.unreadable.contains(group) || state.halted.contains(group))
    return {};
  const auto is_short = logs.is_below_floor(group);
  MUSTER_TRY(is_short);
  const auto applied = tables.applied(group);
  MUSTER_TRY(applied);
  if (*is_short || applied->index < log->snapshot.last.index)
    state.incomplete.insert(group);
  return {};
}

std::map<partition_id, raft::log_position> engine::prepare_log_repair() {
  auto& p = *parts_;
  std::map<partition_id, raft::log_position> applied;
  if (p.damage->of(damage_notes::database::log)
      == damage_notes::condition::sound)
    return applied;
  const auto known = known_damage();
  for (partition_id group; group.value <= owner().partitions;
       group = group.next())
    if (!known.halted.contains(group) && !known.unreadable.contains(group))
      if (const auto position = p.tables.applied(group))
        applied.emplace(group, *position);
  if (!p.tables.flush())
    applied.clear();
  return applied;
}

cluster::damage_state
engine::inspect(const cluster::compaction_limits& limits) {
  auto& p = *parts_;
  if (auto state = known_damage(); state.cause.empty() || state.fatal)
    return state;
  const auto removed = p.remove_damaged_files(limits);
  auto state = known_damage();
  state.has_peers = has_peers(p.options);
  if (!removed)
    state.obstacle = removed.error().message;
  for (std::uint64_t group = 0; group <= owner().partitions; ++group)
    if (!p.review(partition_id{group}, state))
      state.incomplete.insert(partition_id{group});
  return state;
}

result<void> engine::delete_kept_copies() {
  const auto folder = kept_copies_in(directory().tables().parent_path());
  const descriptor_reserve at_hand;
  std::error_code failure;
  std::filesystem::remove_all(folder, failure);
  if (failure)
    return fail(errc::internal,
                "cannot delete " + folder.string() + ": " + failure.message());
  parts_->damage->set_kept_in({});
  return {};
}

void engine::when_damaged(std::function<void()> notify) {
  parts_->damage->listen(std::move(notify));
}

void engine::set_damage_warning(std::string text) {
  parts_->warning = std::make_shared<const std::string>(std::move(text));
}

std::string engine::damage_warning() const {
  const auto text = parts_->warning.load();
  return text ? *text : std::string{};
}

std::map<table_id, std::uint64_t>
engine::table_sizes(std::uint64_t partitions) const {
  const auto& base = *parts_->state_base;
  const auto rows = base.rows();
  const auto bytes_between = [&](const std::string& begin,
                                 const std::string& end) {
    const rocksdb::Range range{begin, end};
    std::uint64_t bytes = 0;
    base.db()
        .GetApproximateSizes(rocksdb::SizeApproximationOptions{},
                             rows->handle.get(), &range, 1, &bytes)
        .PermitUncheckedError();
    return bytes;
  };
  std::map<table_id, std::uint64_t> out;
  // RocksDB often indexes a table's last block by the bare prefix of the next
  // table, so each range must begin just after that.
  constexpr std::string_view lowest_key{"\0", 1};
  std::string begin;
  std::string end;
  for (partition_id group{0}; group.value < partitions; ++group.value) {
    if (bytes_between(codec::group_begin(group), codec::group_end(group)) == 0)
      continue;
    for (std::uint8_t number = 1; table_id{number} != codec::applied_table;
         ++number) {
      codec::state_key(begin, group, table_id{number}, lowest_key);
      codec::state_key(end, group, static_cast<table_id>(number + 1),
                       lowest_key);
      if (const auto bytes = bytes_between(begin, end); bytes != 0)
        out[table_id{number}] += bytes;
    }
  }
  return out;
}

cluster::damage_state engine::known_damage() const {
  return parts_->damage->state();
}

} // namespace muster::storage
