#include "actors/core/model/checks/domain.hpp"

#include <map>
#include <memory>
#include <utility>

#include "actors/core/model/naming/delta.hpp"
#include "actors/core/model/naming/tables.hpp"

namespace muster::model {

namespace {

/// Builds the event in place. With `apply_step::tell`, GCC 12 wrongly reports
/// that moving the variant reads uninitialized memory.
void report_health(const apply_step& step, applied& out, service_changed what) {
  auto& added = out.events.emplace_back();
  added.partition = step.partition;
  added.index = step.index;
  added.what.emplace<service_changed>(std::move(what));
}

using switches_table =
    table<checks_domain::switches_table_id, pb::NamingSwitches>;
constexpr std::string_view switches_row = "switches";

pb::NamingSwitches switches_in(const state_reader& state) {
  return switches_table::get(state, switches_row)
      .value_or(pb::NamingSwitches{});
}

std::string row_of(const pb::HealthVerdict& verdict) {
  return endpoint_key(key_of(verdict.key()), verdict.ip(), verdict.port(),
                      verdict.cluster());
}

/// The new revision invalidates all verdicts that are still in flight.
void set_health(const apply_step& step, const pb::HealthVerdict& verdict,
                pb::InstanceRecord& record, service_delta& delta) {
  record.set_healthy(verdict.healthy());
  record.set_revision(step.index.value);
  instance_table::put(step.state, row_of(verdict), record);
  auto& changed = delta.endpoints.emplace_back();
  changed.ip = verdict.ip();
  changed.port = verdict.port();
  scan_prefix(
      step.state, table_id::instance,
      endpoint_prefix(key_of(verdict.key()), verdict.ip(), verdict.port()),
      [&](std::string_view, std::string_view value) {
        changed.instances.push_back(instance_table::parse(value));
        return true;
      });
}

applied apply_by_hand(const apply_step& step,
                      const pb::HealthVerdict& verdict) {
  auto record = instance_table::get(step.state, row_of(verdict));
  if (!record)
    return step.refuse(errc::not_found, "persistent instance not found");
  const auto delta = std::make_shared<service_delta>();
  set_health(step, verdict, *record, *delta);
  auto out = step.done(0, true);
  report_health(step, out, {to_service_key(verdict.key()), false, delta});
  return out;
}

applied apply_probed(const apply_step& step, const pb::ChecksChange& command) {
  if (const auto set = switches_in(step.state);
      set.has_checks() && !set.checks())
    return step.refuse(errc::failed_precondition, "health checks are disabled");
  std::map<service_key, service_delta> changed;
  for (const auto& verdict : command.probed()) {
    auto record = instance_table::get(step.state, row_of(verdict));
    if (!record || record->revision() != verdict.instance_revision())
      continue;
    const auto owner = service_table::get(step.state, key_of(verdict.key()));
    if (!owner || owner->revision() != verdict.service_revision())
      continue;
    set_health(step, verdict, *record, changed[to_service_key(verdict.key())]);
  }
  auto out = step.done(0, !changed.empty());
  for (auto& [key, delta] : changed)
    report_health(
        step, out,
        {key, false, std::make_shared<const service_delta>(std::move(delta))});
  return out;
}

/// The keys of a service's rows start with the service's own key.
void name_service(std::string_view row, pb::ServiceKey& into) {
  if (!key_codec::take(row, *into.mutable_namespace_id())
      || !key_codec::take(row, *into.mutable_group())
      || !key_codec::take(row, *into.mutable_service()))
    corrupt("a service's key does not parse");
}

} // namespace

result<void> checks_domain::check(const pb::ChecksChange& command) {
  const std::array given{!command.probed().empty(), command.has_by_hand(),
                         command.has_switches()};
  if (std::ranges::count(given, true) != 1)
    return fail(
        errc::invalid_argument,
        "the command must contain either health check results or switches");
  if (command.probed_size() > verdicts_max)
    return fail(errc::invalid_argument,
                "too many health check results in one command");
  return {};
}

applied checks_domain::apply(const apply_step& step,
                             const pb::ChecksChange& command) {
  if (command.has_by_hand())
    return apply_by_hand(step, command.by_hand());
  if (!command.has_switches())
    return apply_probed(step, command);
  auto stored = switches_in(step.state);
  const auto changes = stored.changes();
  stored.MergeFrom(command.switches());
  stored.set_changes(changes + 1);
  switches_table::put(step.state, switches_row, stored);
  return step.done(0, changes > 0);
}

void checks_domain::query(const state_reader& state,
                          const pb::ChecksRead& request,
                          pb::ChecksFound& output) {
  *output.mutable_switches() = switches_in(state);
  if (request.persistent())
    state.scan(table_id::service, {},
               [&](std::string_view row, std::string_view value) {
                 if (!service_table::parse(value).ephemeral())
                   name_service(row, *output.add_persistent());
                 return true;
               });
  std::string last;
  if (request.overridden())
    state.scan(table_id::instance_override, {},
               [&](std::string_view row, std::string_view) {
                 if (last.empty() || !row.starts_with(last)) {
                   auto& key = *output.add_overridden();
                   name_service(row, key);
                   last = key_of(key);
                 }
                 return true;
               });
}

} // namespace muster::model
