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
constexpr std::size_t text_bytes_max = 64;

struct reader_row {
  std::uint64_t seed = 0;
  std::uint64_t process = 0;
  std::uint64_t program = 0;
  std::string key;
  std::string zone;
  std::uint32_t roll_call = 0;
  std::uint32_t confirmations = 0;
  std::uint32_t downloads = 0;
  bool has_confirmed = false;
  bool is_old = false;
};

common::keyed_table<std::uint64_t, reader_row>& rows() {
  static common::keyed_table<std::uint64_t, reader_row> all(readers_max);
  return all;
}

std::atomic<steady_time> last_move{steady_time::min()};

} // namespace reading
} // namespace

void note_reader(std::string_view selection, const config_reader& reader) {
  using namespace reading;
  // Keys become part of queries and messages.
  if (reader.key.empty() || reader.key.size() > text_bytes_max
      || !ascii::is_made_of(reader.key, ".:_-%"))
    return;
  const auto parsed = rollout::selection::parse(selection);
  const auto process = stable_hash(reader.process);
  const auto program = stable_hash(reader.program);
  const bool is_selected = parsed.selects(reader.key, reader.zone);
  const bool confirms = reader.kind == config_read::confirmation;
  const auto note = [&](std::optional<reader_row>& stored) {
    auto& row = stored ? *stored : stored.emplace();
    row.seed = parsed.seed;
    row.process = process;
    row.program = program;
    row.key = reader.key;
    row.zone = reader.zone.size() <= text_bytes_max ? reader.zone : "";
    if (parsed.roll_call > row.roll_call) {
      row.roll_call = parsed.roll_call;
      row.confirmations = 0;
    }
    row.confirmations += confirms ? 1 : 0;
    row.downloads +=
        is_selected && reader.kind == config_read::download ? 1 : 0;
    row.has_confirmed = row.has_confirmed || (is_selected && confirms);
    row.is_old = false;
  };
  rows().update(stable_hash(reader.key, parsed.seed ^ process ^ mix(program)),
                note);
}

void find_readers(const pb::rollouts::ReadersQuery& query,
                  pb::rollouts::Readers& to) {
  reading::rows().for_each([&](const reading::reader_row& row) {
    if (row.seed != query.seed()
        || (query.roll_call() == 0 ? row.downloads == 0 && !row.has_confirmed
                                   : row.roll_call != query.roll_call()))
      return;
    auto& reader = *to.add_readers();
    reader.set_key(row.key);
    reader.set_zone(row.zone);
    reader.set_process(row.process);
    reader.set_program(row.program);
    reader.set_confirmations(row.confirmations);
    reader.set_downloads(row.downloads);
    reader.set_has_confirmed(row.has_confirmed);
  });
}

void note_client_move(steady_time now) {
  reading::last_move = now;
}

std::optional<steady_time> last_client_move() {
  const auto time = reading::last_move.load();
  return time == steady_time::min() ? std::nullopt : std::optional(time);
}

void forget_old_readers() {
  reading::rows().erase_if(
      [](reading::reader_row& row) { return std::exchange(row.is_old, true); });
}

} // namespace muster::frontend
