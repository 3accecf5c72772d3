#include "actors/core/model/row_recorder.hpp"

#include <algorithm>

namespace muster::model {

void row_recorder::put(table_id table, std::string_view key,
                       std::string_view value) {
  note(table, key, value, false);
  to_.put(table, key, value);
}

void row_recorder::erase(table_id table, std::string_view key) {
  note(table, key, {}, true);
  to_.erase(table, key);
}

void row_recorder::note(table_id table, std::string_view key,
                        std::string_view value, bool removed) {
  if (std::ranges::find(tables_, table) != tables_.end())
    rows_[{table, std::string(key)}] = {
        table, std::string(key), removed,
        std::make_shared<const std::string>(value)};
}

void row_recorder::emit_events(const apply_step& step, applied& out) const {
  // The accounts actor receives no other rows, so it must not wait for any.
  const auto is_of_accounts = [](const row_changed& one) {
    return one.table >= table_id::user && one.table <= table_id::secret;
  };
  for (auto next = rows_.begin(); next != rows_.end();) {
    auto row = (next++)->second;
    row.has_more = next != rows_.end()
                   && is_of_accounts(row) == is_of_accounts(next->second);
    step.tell(out, std::move(row));
  }
}

} // namespace muster::model
