#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/model/changes/numbers.hpp"
#include "actors/core/model/changes/targets.hpp"
#include "actors/core/model/table.hpp"

/// The tables of change requests and webhook deliveries. Key layouts are part
/// of the disk format. A Conflux proposal without a policy, and its deliveries,
/// must keep the rows that older members write for it.
namespace muster::model::changes {

using key_codec::encode;

/// The last assigned ID of each kind.
inline constexpr table_id singles_table{156};

/// Returns an ID above all earlier ones of this kind, and at least `floor`.
inline std::uint64_t allocate_id(state_writer& state, std::string_view kind,
                                 std::uint64_t floor = 1) {
  const auto last = state.get(singles_table, kind);
  const auto next = std::max(floor, last ? parse_count(*last) + 1 : 1);
  state.put(singles_table, kind, encode(next));
  return next;
}

/// Scans return the newest change first.
inline std::string change_key(std::uint64_t id) {
  return encode(~id);
}

inline bool is_open(const wire::Change& row) {
  return row.status() == wire::Change::PENDING
         || row.status() == wire::Change::APPROVED;
}

/// Whether it is in its stages, also if those are paused.
inline bool is_running(const wire::Change& row) {
  return row.status() == wire::Change::APPROVED && row.has_progress()
         && row.progress().state() != pb::rollouts::Progress::BAKED;
}

inline bool is_proposal(const wire::Change& row) {
  return !row.plan().empty();
}

inline std::uint64_t updated_ms(const wire::Change& row) {
  return row.history().empty() ? 0 : row.history().rbegin()->time_ms();
}

/// `target` is a `target_key`, or the `scope_key` that it starts with.
inline std::string open_prefix(std::string_view target) {
  return encode("waiting").append(target);
}
/// The last completed change comes first.
inline std::string completed_prefix(const wire::Target& target) {
  return encode("completed") + target_key(target);
}

inline std::vector<std::string> lookups_of(std::string_view key,
                                           const wire::Change& row) {
  std::vector<std::string> out{
      is_open(row) ? encode("open", row.config(), row.id())
                   : encode("ended", updated_ms(row), row.id())};
  if (is_proposal(row))
    out.push_back(encode("tenant", row.target().space()).append(key));
  // Completing a change ends the older open ones, so IDs give their order.
  if (row.has_details() && row.status() == wire::Change::EXECUTED)
    out.push_back(completed_prefix(row.target()).append(key));
  if (row.has_details() && is_open(row))
    out.push_back(open_prefix(target_key(row.target())) + encode(row.id()));
  return out;
}
/// Conflux's job executes approved proposals.
inline std::vector<std::string> execution_of(std::string_view /*key*/,
                                             const wire::Change& row) {
  if (row.status() != wire::Change::APPROVED || !is_proposal(row)
      || row.has_progress())
    return {};
  return {encode("execute", row.id())};
}
inline std::vector<std::string> rollout_of(std::string_view key,
                                           const wire::Change& row) {
  if (!is_running(row))
    return {};
  return {std::string(key)};
}
using running_index = lookup_index<table_id{234}, rollout_of>;
using change_index = lookup_index<table_id{149}, lookups_of>;
using change_table =
    table<table_id{148}, wire::Change, change_index, running_index,
          lookup_index<maintenance_table_id, execution_of>>;
/// These two have the same keys.
using details_table = table<table_id{218}, wire::Details>;
using roster_table = table<table_id{235}, pb::rollouts::Roster>;

/// Its only row tells a rollout that the data was restored or recovered, both
/// of which drop it.
inline constexpr table_id epoch_table{236};

inline std::optional<wire::Change> find_change(const state_reader& state,
                                               std::uint64_t id) {
  return change_table::get(state, change_key(id));
}

inline std::vector<std::string> queues_of(std::string_view /*key*/,
                                          const wire::Delivery& row) {
  return {row.has_notice()
              ? encode("notice", row.webhook(), row.due_ms(), row.id())
              : encode("due", row.due_ms(), row.id()),
          encode("webhook", row.webhook(), row.id())};
}
using delivery_index = lookup_index<table_id{152}, queues_of>;
using delivery_table = table<delivery_table_id, wire::Delivery, delivery_index>;
/// Key: the webhook's ID.
using queue_table = table<table_id{219}, wire::Queue>;

/// Key: namespace, group and service. Only partition 0 has rows.
using outage_table = table<table_id{228}, wire::Outage>;

} // namespace muster::model::changes
