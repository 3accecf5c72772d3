#include "actors/core/model/apply.hpp"

#include "actors/core/base/error_reason.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/base/invariant.hpp"
#include "actors/core/base/released_errors.hpp"
#include "actors/core/model/domains.hpp"
#include "actors/core/model/changes/guard.hpp"
#include "actors/core/model/table.hpp"
#include "muster/record.pb.h"

namespace muster::model {

namespace {

using dedupe_table = table<table_id::dedupe, pb::DedupeRecord>;

constexpr std::uint64_t partitions_max = 4096;

/// A repeated proposal is recognised for this many log entries; so many rows
/// the table holds at most. About 3 s of a partition's highest write rate.
constexpr std::uint64_t dedupe_window = 1U << 17U;

std::string dedupe_key(std::uint64_t client, std::uint64_t sequence) {
  return key_codec::encode(std::uint64_t{1}, client, sequence);
}

std::string dedupe_slot_key(log_index index) {
  return key_codec::encode(std::uint64_t{0}, index.value % dedupe_window);
}

outcome to_outcome(pb::DedupeRecord record) {
  outcome out;
  out.code = static_cast<errc>(record.code());
  out.reason = reason_in(record);
  out.message = std::move(*record.mutable_message());
  out.index = log_index{record.index()};
  out.id = record.id();
  out.existed = record.existed();
  out.data = std::move(*record.mutable_data());
  return out;
}

/// Remembers an outcome and forgets the one made a window ago: the slot of an
/// index names the row that was written at it.
void remember(const std::string& key, const outcome& result,
              state_writer& state) {
  const auto slot = dedupe_slot_key(result.index);
  if (const auto old = state.get(table_id::dedupe, slot))
    dedupe_table::erase(state, *old);
  state.put(table_id::dedupe, slot, key);
  pb::DedupeRecord record;
  store_status(result, record);
  record.set_index(result.index.value);
  record.set_id(result.id);
  record.set_existed(result.existed);
  // The documents can be large. Without them, the proposer just asks again.
  if (result.reason != error_reason::validation_required)
    record.set_data(result.data);
  dedupe_table::put(state, key, record);
}

/// A command that is not listed here is guarded, so a new one cannot bypass a
/// policy. The list only spares frequent commands the cost of a draft.
bool may_serve_configs(const pb::Command& command) {
  switch (command.body_case()) {
  case pb::Command::kCatalog:
  case pb::Command::kHistoryTrim:
  case pb::Command::kInstancePut:
  case pb::Command::kInstanceRemove:
  case pb::Command::kOverridePut:
  case pb::Command::kServicePut:
    return false;
  case pb::Command::kPacked: {
    const auto domain = command.packed().domain();
    return domain != memory_domain::number && domain != lock_domain::number
           && domain != checks_domain::number && domain != consul_domain::number
           && domain != policy_domain::number;
  }
  default:
    return true;
  }
}

applied run_domain(const apply_step& step, const pb::Command& command) {
  auto done = domains::apply(step, command);
  if (!done)
    done = step.refuse(errc::unimplemented, "the command has no body");
  // Only this rare path pays for parsing the body a second time.
  if (done->result.code == errc::unimplemented)
    if (const auto known = check_known(command); !known)
      return step.refuse(known.error());
  if (command.command_set() >= first_recorded_set)
    activate_set(step.state, command.command_set());
  return std::move(*done);
}

applied dispatch(const apply_step& step, const pb::Command& command) {
  if (!may_serve_configs(command) || !changes::needs_guard(step.state, command))
    return run_domain(step, command);
  return changes::apply_guarded(step, [&command](const apply_step& draft) {
    return run_domain(draft, command);
  });
}

} // namespace

applied apply(const pb::Command& command, partition_id partition,
              log_index index, state_writer& state) {
  const apply_step step{command.time_ms(), partition, index, state};
  if (const auto fine = check_set(command.command_set(), "the command"); !fine)
    return step.refuse(fine.error());
  if (command.sequence() == 0)
    return dispatch(step, command);
  const auto key = dedupe_key(command.client(), command.sequence());
  if (auto known = dedupe_table::get(state, key))
    return {to_outcome(std::move(*known)), {}};
  auto out = dispatch(step, command);
  if (out.result.reason != error_reason::newer_command_set)
    remember(key, out.result, state);
  return out;
}

partition_id config_partition(std::string_view space, std::string_view group,
                              std::uint64_t count) {
  MUSTER_INVARIANT(count > 0, "a cluster has config partitions");
  using namespace std::string_view_literals;
  const auto hash = fnv1a(group, fnv1a("\0"sv, fnv1a(space)));
  return partition_id{1 + hash % count};
}

std::uint64_t make_id(partition_id partition, log_index index) {
  MUSTER_INVARIANT(partition.value < partitions_max, "ids hold 12 bits of it");
  return index.value * partitions_max + partition.value;
}

} // namespace muster::model
