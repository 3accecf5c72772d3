#include "storage/rocksdb/engine.hpp"

#include <utility>

#include "storage/rocksdb/database.hpp"
#include "storage/rocksdb/log_store.hpp"
#include "storage/rocksdb/sealing/resealer.hpp"
#include "storage/rocksdb/state_store.hpp"

namespace muster::storage {

/// In the order of making; the lock on the directory goes last.
struct engine::parts {
  parts(engine_options o, data_dir d, std::unique_ptr<seals> k,
        std::unique_ptr<stop_notes> n, std::unique_ptr<database> log,
        std::unique_ptr<database> state)
    : options(std::move(o)),
      directory(std::move(d)),
      keys(std::move(k)),
      notes(std::move(n)),
      state_base(std::move(state)),
      logs(std::move(log), *notes,
           [this] {
             return database::open(options, {.directory = directory.database(),
                                             .notes = *notes,
                                             .name = stop_notes::database::log,
                                             .must_exist = true,
                                             .keys = keys.get()});
           }),
      tables(*state_base, directory, options.row_cache_bytes) {
    if (keys && !directory.is_read_only())
      sealing = std::make_unique<resealer>(resealer::dependencies{
        *options.sealing, directory, *keys, *notes, logs, *state_base});
  }

  engine_options options;
  data_dir directory;
  std::unique_ptr<seals> keys;
  std::unique_ptr<stop_notes> notes;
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
  auto log = database::open(options, {.directory = directory->database(),
                                      .notes = *notes,
                                      .name = stop_notes::database::log,
                                      .keys = keys->get()});
  if (!log)
    return std::unexpected(log.error());
  auto state = database::open(options, {.directory = directory->tables(),
                                        .notes = *notes,
                                        .name = stop_notes::database::tables,
                                        .keys = keys->get()});
  if (!state)
    return std::unexpected(state.error());
  return std::unique_ptr<engine>{new engine{std::make_unique<parts>(
    options, std::move(*directory), std::move(*keys), std::move(notes),
    std::move(*log), std::move(*state))}};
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

} // namespace muster::storage
