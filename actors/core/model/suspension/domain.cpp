#include "actors/core/model/suspension/domain.hpp"

#include <string>

#include "actors/core/jobs/integration.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/table.hpp"

namespace muster::model {

namespace {

using suspension_table =
    table<suspension_domain::records, pb::SuspensionRecord>;

} // namespace

result<void> suspension_domain::check(const pb::Resume& command) {
  return command.integrations() == 0 ? missing("integrations") : result<void>{};
}

applied suspension_domain::apply(const apply_step& step,
                                 const pb::Resume& command) {
  auto record = suspension_table::get(step.state, record_key);
  auto out = step.done(0, record.has_value());
  if (!record)
    return out;
  out.result.data = to_bytes(*record);
  record->set_integrations(record->integrations() & ~command.integrations());
  if (record->integrations() == 0)
    suspension_table::erase(step.state, record_key);
  else
    suspension_table::put(step.state, record_key, *record);
  return out;
}

void suspension_domain::query(const state_reader& state,
                              const pb::SuspensionRead& /*what*/,
                              pb::SuspensionRecord& output) {
  if (const auto record = suspension_table::get(state, record_key))
    output = *record;
}

std::string
suspension_domain::all_suspended(pb::SuspensionRecord::Cause cause) {
  pb::SuspensionRecord record;
  record.set_cause(cause);
  record.set_integrations(
      static_cast<std::uint32_t>(jobs::integration_set{}.set().to_ulong()));
  return to_bytes(record);
}

} // namespace muster::model
