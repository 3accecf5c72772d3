#include "actors/core/model/orphans/domain.hpp"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "actors/core/model/apollo/migration/units.hpp"
#include "actors/core/model/apollo/nacos/mirror.hpp"
#include "actors/core/model/bridge/entries.hpp"
#include "actors/core/model/catalog/domain.hpp"
#include "actors/core/model/config/capacities.hpp"
#include "actors/core/model/config/managed_write.hpp"
#include "actors/core/model/consul/evaluation.hpp"
#include "actors/core/model/federation/rules.hpp"
#include "actors/core/model/orphan_kind.hpp"
#include "actors/core/model/sync/tables.hpp"

namespace muster::model {

namespace {
namespace orphan_rows {

/// All members must delete the same rows, so a new kind or a changed test needs
/// a new command set.
constexpr std::array all_kinds{&unset_group_capacities,
                               &unset_space_capacities,
                               &revisions_without_copy,
                               &change_times_without_config,
                               &bridged::lifted_protections,
                               &federated::markers_without_effect,
                               &federated::versions_without_config,
                               &apollo::notices_without_namespace,
                               &apollo::migration::marks_without_object,
                               &consul::unused_virtual_ips};

std::uint32_t table_number(const orphan_kind* kind) {
  return std::to_underlying(kind->table);
}

const orphan_kind* const* find_kind(std::uint32_t table) {
  return std::ranges::find(all_kinds, table, table_number);
}

std::uint64_t erase_orphans(const apply_step& step, const orphan_kind& kind,
                            const pb::orphans::Batch& batch) {
  if (kind.evidence != nullptr && kind.evidence(step.state) != batch.evidence())
    return 0;
  const auto is_orphan = kind.test_in(step.state);
  std::uint64_t count = 0;
  for (const auto& row : batch.rows()) {
    if (!row.key().starts_with(kind.prefix)
        || step.state.get(kind.table, row.key()) != row.value()
        || (kind.evidence == nullptr && !is_orphan(row.key(), row.value())))
      continue;
    if (kind.erase != nullptr)
      kind.erase(step, row.key());
    else
      step.state.erase(kind.table, row.key());
    ++count;
  }
  return count;
}

} // namespace orphan_rows
} // namespace

result<void> orphan_domain::check(const pb::orphans::Batch& command) {
  if (orphan_rows::find_kind(command.table()) == orphan_rows::all_kinds.end())
    return fail(errc::invalid_argument, "the table has no orphans");
  if (std::cmp_greater(command.rows_size(), rows_max))
    return fail(errc::invalid_argument, "too many rows in one command");
  return {};
}

applied orphan_domain::apply(const apply_step& step,
                             const pb::orphans::Batch& command) {
  if (auto valid = check(command); !valid)
    return step.refuse(std::move(valid.error()));
  row_recorder rows{step.state, catalog_domain::watched_tables};
  const auto count = orphan_rows::erase_orphans(
      {step.time_ms, step.partition, step.index, rows},
      **orphan_rows::find_kind(command.table()), command);
  auto out = step.done(count, count != 0);
  rows.emit_events(step, out);
  return out;
}

void orphan_domain::query(const state_reader& state,
                          const pb::orphans::Position& request,
                          pb::orphans::Page& output) {
  using namespace orphan_rows;
  const auto* found =
      request.table() == 0 ? all_kinds.begin() : find_kind(request.table());
  if (found == all_kinds.end())
    return;
  const auto& kind = **found;
  auto page =
      read_page(state, kind.table, kind.prefix, request.from(), rows_max);
  auto& batch = *output.mutable_orphans();
  batch.set_table(table_number(&kind));
  if (kind.evidence != nullptr)
    batch.set_evidence(kind.evidence(state));
  const auto is_orphan = kind.test_in(state);
  for (auto& [key, value] : page.rows)
    if (is_orphan(key, value)) {
      auto& row = *batch.add_rows();
      row.set_key(std::move(key));
      row.set_value(std::move(value));
    }
  if (!page.next.empty()) {
    output.mutable_next()->set_table(batch.table());
    output.mutable_next()->set_from(std::move(page.next));
  } else if (std::next(found) != all_kinds.end()) {
    output.mutable_next()->set_table(table_number(*std::next(found)));
  }
}

} // namespace muster::model
