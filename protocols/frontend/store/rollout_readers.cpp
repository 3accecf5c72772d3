#include "protocols/frontend/store/rollout_readers.hpp"

#include <algorithm>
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
  std::string key;
  std::string zone;
  std::uint32_t roll_call = 0;
  bool has_candidate = false;
  bool is_old = false;
};

common::keyed_table<std::uint64_t, reader_row>& rows() {
  static common::keyed_table<std::uint64_t, reader_row> all(readers_max);
  return all;
}

} // namespace reading
} // namespace

void note_reader(std::string_view selection, const config_reader& reader) {
  using namespace reading;
  // Keys become part of queries and messages.
  if (reader.key.empty() || reader.key.size() > text_bytes_max
      || !ascii::is_made_of(reader.key, ".:_-%"))
    return;
  const auto parsed = rollout::selection::parse(selection);
  const bool has_candidate =
      reader.is_current && parsed.selects(reader.key, reader.zone);
  const auto process = stable_hash(reader.process);
  rows().update(stable_hash(reader.key, parsed.seed ^ process),
                [&](std::optional<reader_row>& row) {
                  if (!row)
                    row = reader_row{.seed = parsed.seed,
                                     .process = process,
                                     .key = std::string(reader.key),
                                     .zone = {}};
                  if (reader.zone.size() <= text_bytes_max)
                    row->zone = reader.zone;
                  row->roll_call = std::max(row->roll_call, parsed.roll_call);
                  row->has_candidate = row->has_candidate || has_candidate;
                  row->is_old = false;
                });
}

void find_readers(const pb::rollouts::ReadersQuery& query,
                  pb::rollouts::Readers& to) {
  reading::rows().for_each([&](const reading::reader_row& row) {
    if (row.seed != query.seed()
        || (query.roll_call() == 0 ? !row.has_candidate
                                   : row.roll_call != query.roll_call()))
      return;
    auto& reader = *to.add_readers();
    reader.set_key(row.key);
    reader.set_zone(row.zone);
    reader.set_process(row.process);
  });
}

void forget_old_readers() {
  reading::rows().erase_if(
      [](reading::reader_row& row) { return std::exchange(row.is_old, true); });
}

} // namespace muster::frontend
