#include "protocols/frontend/store/rollout_readers.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/rollout/selection.hpp"
#include "muster/rollout.pb.h"
#include "protocols/base/limits/keyed_table.hpp"

namespace muster::frontend {

namespace {
namespace reading {

constexpr std::size_t readers_max = 200'000;
constexpr std::size_t marks_max = 2'000'000;
constexpr std::size_t text_bytes_max = 64;

struct reader_row {
  std::uint64_t seed = 0;
  std::uint64_t process = 0;
  std::uint64_t program = 0;
  std::uint64_t mark = 0; ///< 0 for a stream
  std::string key;
  std::string zone;
  std::string app;
  std::uint32_t roll_call = 0;
  std::uint32_t confirmations = 0;
  std::uint32_t downloads = 0;
  std::uint32_t all_downloads = 0;
  std::uint32_t reads = 0;
  bool has_confirmed = false;
  bool has_listened = false;
  bool is_old = false;
};

struct mark_row {
  std::uint32_t listeners = 0;
  std::uint32_t breaks = 0;
};

struct farewell_row {
  std::uint64_t stream = 0;
  bool is_old = false;
};

template <class Row>
using table = common::keyed_table<std::uint64_t, Row>;

struct records {
  table<reader_row> readers{readers_max};
  table<mark_row> marks{marks_max};
  table<farewell_row> farewells{readers_max};
  /// Breaks and farewells matter only during a rollout.
  std::atomic<bool> has_readers{false};
};

records& recorded() {
  static records all;
  return all;
}

std::atomic<steady_time> last_move{steady_time::min()};

std::uint64_t mark_of(const config_reader& reader) {
  return stable_hash(reader.key,
                     stable_hash(reader.subject, stable_hash(reader.program)));
}

mark_row presence_of(const reader_row& row,
                     const std::unordered_set<std::uint64_t>& streams) {
  if (row.mark != 0)
    return recorded().marks.read(row.mark, [](const mark_row* found) {
      return found == nullptr ? mark_row{} : *found;
    });
  if (!streams.contains(row.process))
    return {.breaks = 1};
  return {.listeners = row.has_listened ? 1U : 0U};
}

bool is_asked_for(const pb::rollouts::ReadersQuery& query,
                  const reader_row& row) {
  if (row.seed != query.seed() || query.is_for_all())
    return row.seed == query.seed();
  return query.roll_call() == 0 ? row.downloads != 0 || row.has_confirmed
                                : row.roll_call == query.roll_call();
}

/// The text appears in messages.
std::string_view if_plain(std::string_view text) {
  return text.size() <= text_bytes_max && ascii::is_made_of(text, ".:_-%")
             ? text
             : std::string_view{};
}

} // namespace reading
} // namespace

void note_reader(std::string_view selection, const config_reader& reader) {
  using namespace reading;
  // Keys also become part of queries.
  if (if_plain(reader.key).empty())
    return;
  const auto parsed = rollout::selection::parse(selection);
  const auto process = stable_hash(reader.process);
  const auto program = stable_hash(reader.program);
  const bool is_selected = parsed.selects(reader.key, reader.zone);
  const bool confirms = reader.kind == config_read::confirmation;
  const bool downloads = reader.kind == config_read::download;
  const auto note = [&](std::optional<reader_row>& stored) {
    auto& row = stored ? *stored : stored.emplace();
    row.seed = parsed.seed;
    row.process = process;
    row.program = program;
    row.mark = reader.is_stream ? 0 : mark_of(reader);
    row.key = reader.key;
    row.zone = reader.zone.size() <= text_bytes_max ? reader.zone : "";
    row.app = if_plain(reader.app);
    row.is_old = false;
    if (reader.kind == config_read::nothing)
      return;
    if (parsed.roll_call > row.roll_call) {
      row.roll_call = parsed.roll_call;
      row.confirmations = 0;
    }
    ++row.reads;
    row.confirmations += confirms ? 1 : 0;
    row.all_downloads += downloads ? 1 : 0;
    row.downloads += is_selected && downloads ? 1 : 0;
    row.has_confirmed = row.has_confirmed || (is_selected && confirms);
    row.has_listened = row.has_listened || reader.has_listened || !downloads;
  };
  recorded().readers.update(
      stable_hash(reader.key, parsed.seed ^ process ^ mix(program)), note);
  recorded().has_readers.store(true, std::memory_order_relaxed);
}

listener_mark::listener_mark(const config_reader& reader)
    : id_(reading::mark_of(reader)) {
  reading::recorded().marks.update(
      id_, [](std::optional<reading::mark_row>& stored) {
        ++(stored ? *stored : stored.emplace()).listeners;
      });
}

listener_mark::~listener_mark() {
  auto& all = reading::recorded();
  const bool counts_break = is_broken_ && all.has_readers;
  all.marks.update(id_, [=](std::optional<reading::mark_row>& stored) {
    if (!stored)
      return;
    stored->listeners -= stored->listeners != 0 ? 1 : 0;
    stored->breaks += counts_break ? 1 : 0;
    if (stored->listeners == 0 && stored->breaks == 0)
      stored.reset();
  });
}

void note_farewell(std::string_view stream) {
  auto& all = reading::recorded();
  if (!all.has_readers.load(std::memory_order_relaxed))
    return;
  const auto id = stable_hash(stream);
  all.farewells.update(id, [id](std::optional<reading::farewell_row>& stored) {
    stored = {.stream = id};
  });
}

void find_readers(const pb::rollouts::ReadersQuery& query,
                  const std::unordered_set<std::uint64_t>& streams,
                  pb::rollouts::Readers& to) {
  using namespace reading;
  // A stream can listen for hours without reading, so this keeps its row.
  recorded().readers.erase_if([&](reader_row& row) {
    if (!is_asked_for(query, row))
      return false;
    const auto presence = presence_of(row, streams);
    row.is_old = row.is_old && presence.listeners == 0;
    auto& reader = *to.add_readers();
    reader.set_key(row.key);
    // Setting an empty text would allocate a string for each reader.
    if (!row.zone.empty())
      reader.set_zone(row.zone);
    if (!row.app.empty())
      reader.set_app(row.app);
    reader.set_process(row.process);
    reader.set_program(row.program);
    reader.set_confirmations(row.confirmations);
    reader.set_downloads(row.downloads);
    reader.set_has_confirmed(row.has_confirmed);
    reader.set_has_missed_roll_call(row.roll_call != query.roll_call());
    reader.set_listeners(presence.listeners);
    reader.set_breaks(presence.breaks);
    reader.set_reads(row.reads);
    reader.set_is_only_listening(row.reads == 0);
    reader.set_all_downloads(row.all_downloads);
    return false;
  });
  recorded().farewells.for_each(
      [&to](const farewell_row& row) { to.add_farewells(row.stream); });
}

void note_client_move(steady_time now) {
  reading::last_move = now;
}

std::optional<steady_time> last_client_move() {
  const auto time = reading::last_move.load();
  return time == steady_time::min() ? std::nullopt : std::optional(time);
}

void forget_old_readers() {
  auto& all = reading::recorded();
  const auto is_old = [](auto& row) { return std::exchange(row.is_old, true); };
  all.readers.erase_if(is_old);
  all.farewells.erase_if(is_old);
  all.marks.erase_if(
      [](const reading::mark_row& row) { return row.listeners == 0; });
  all.has_readers = all.readers.size() != 0;
}

} // namespace muster::frontend
