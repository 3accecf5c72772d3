#include "actors/core/model/changes/purge.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include "actors/core/model/policy/tables.hpp"

namespace muster::model::changes {

namespace {
namespace purging {

applied purge_by_id(const apply_step& step, std::uint64_t id) {
  const auto row = find_change(step.state, id);
  const auto name = id_text({id, step.partition.value});
  if (!row)
    return step.refuse(errc::not_found, "there is no change " + name);
  if (is_open(*row))
    return step.refuse(errc::failed_precondition,
                       "the change " + name + " is " + state_name(*row)
                           + "; only a change that has ended can be purged");
  erase_change(step.state, *row);
  return step.done(1, true);
}

} // namespace purging
} // namespace

void erase_change(state_writer& state, const wire::Change& row) {
  const auto key = change_key(row.id());
  change_table::erase(state, key, row);
  if (row.has_details())
    details_table::erase(state, key);
}

applied purge(const apply_step& step, const wire::Operation::Purge& command) {
  if (command.change() != 0)
    return purging::purge_by_id(step, command.change());
  const auto scope =
      command.has_scope() ? policies::scope_key(command.scope()) : "";
  auto oldest = change_table::read_by<change_index>(
      step.state, encode("ended"), command.from(), purged_at_once_max);
  std::uint64_t count = 0;
  for (const auto& [key, row] : oldest.rows) {
    if (updated_ms(row) >= command.ended_before_ms())
      return step.done(count, false);
    if (!target_key(row.target()).starts_with(scope))
      continue;
    erase_change(step.state, row);
    ++count;
  }
  auto out = step.done(count, false);
  out.result.data = std::move(oldest.next);
  return out;
}

} // namespace muster::model::changes
