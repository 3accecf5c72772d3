#include "actors/core/model/index_build.hpp"

#include <cstdint>

#include "actors/core/model/table.hpp"

namespace muster::model {

namespace {

constexpr std::string_view index_cursor_key = "cursor";

struct index_cursor {
  std::uint64_t source = 0;
  std::string key;
};

index_cursor read_index_cursor(const state_reader& state, table_id where) {
  index_cursor out;
  const auto row = state.get(where, index_cursor_key);
  if (row && !key_codec::decode(*row, out.source, out.key))
    corrupt("the cursor of an index build does not parse");
  return out;
}

} // namespace

std::optional<std::string> row_batch::read(const state_reader& state,
                                           const index_source& source,
                                           std::string from) {
  for (;;) {
    std::optional<std::string> next;
    state.scan(source.table, from,
               [&](std::string_view key, std::string_view row) {
                 if (is_full()) {
                   next = key;
                   return false;
                 }
                 ++count_;
                 bytes_ += row.size();
                 if (source.skip)
                   next = source.skip(key);
                 if (!next)
                   rows_.emplace_back(key, row);
                 return !next;
               });
    if (!next || is_full())
      return next;
    from = std::move(*next);
  }
}

bool index_build::advance(state_writer& state) const {
  auto cursor = read_index_cursor(state, cursor_table);
  if (cursor.source >= sources.size())
    return true;
  row_batch batch;
  for (; cursor.source < sources.size(); ++cursor.source) {
    const auto& source = sources[cursor.source];
    auto next = batch.read(state, source, std::exchange(cursor.key, {}));
    for (const auto& [key, row] : batch.take())
      source.add(state, key, row);
    if (next) {
      cursor.key = std::move(*next);
      break;
    }
  }
  state.put(cursor_table, index_cursor_key,
            key_codec::encode(cursor.source, cursor.key));
  return cursor.source == sources.size();
}

bool index_build::is_active(const state_reader& state) const {
  return state.get(cursor_table, index_cursor_key).has_value();
}

bool index_build::is_complete(const state_reader& state) const {
  return read_index_cursor(state, cursor_table).source >= sources.size();
}

} // namespace muster::model
