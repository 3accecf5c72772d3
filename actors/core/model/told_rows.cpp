#include "actors/core/model/told_rows.hpp"

#include <algorithm>

namespace muster::model {

void told_rows::put(table_id table, std::string_view key,
                    std::string_view value) {
  note(table, key, value, false);
  to_.put(table, key, value);
}

void told_rows::erase(table_id table, std::string_view key) {
  note(table, key, {}, true);
  to_.erase(table, key);
}

void told_rows::note(table_id table, std::string_view key,
                     std::string_view value, bool removed) {
  if (std::ranges::find(tables_, table) != tables_.end())
    rows_[{table, std::string(key)}] = {
        table, std::string(key), removed,
        std::make_shared<const std::string>(value)};
}

void told_rows::tell(const apply_step& step, applied& out) const {
  auto left = rows_.size();
  for (const auto& each : rows_) {
    auto row = each.second;
    row.has_more = --left > 0;
    step.tell(out, std::move(row));
  }
}

} // namespace muster::model
