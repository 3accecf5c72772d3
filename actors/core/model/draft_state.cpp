#include "actors/core/model/draft_state.hpp"

namespace muster::model {

std::optional<std::string> draft_state::get(table_id table,
                                            std::string_view key) const {
  const auto own = rows_.find({table, std::string(key)});
  return own != rows_.end() ? own->second : of_.get(table, key);
}

void draft_state::scan(table_id table, std::string_view from,
                       const visitor& visit) const {
  auto own = rows_.lower_bound({table, std::string(from)});
  bool goes_on = true;
  const auto show_own = [&] {
    const auto& [where, value] = *own++;
    goes_on = !value || visit(where.second, *value);
  };
  const auto is_left = [&] {
    return goes_on && own != rows_.end() && own->first.first == table;
  };
  of_.scan(table, from, [&](std::string_view key, std::string_view value) {
    while (is_left() && own->first.second < key)
      show_own();
    if (is_left() && own->first.second == key)
      show_own();
    else if (goes_on)
      goes_on = visit(key, value);
    return goes_on;
  });
  while (is_left())
    show_own();
}

void draft_state::put(table_id table, std::string_view key,
                      std::string_view value) {
  rows_[{table, std::string(key)}] = value;
}

void draft_state::erase(table_id table, std::string_view key) {
  rows_[{table, std::string(key)}] = std::nullopt;
}

void draft_state::write_to(state_writer& to) const {
  for (const auto& [where, value] : rows_)
    if (value)
      to.put(where.first, where.second, *value);
    else
      to.erase(where.first, where.second);
}

void draft_state::visit_changed(
    const std::function<void(table_id, std::string_view key)>& visit) const {
  for (const auto& [where, value] : rows_)
    visit(where.first, where.second);
}

} // namespace muster::model
