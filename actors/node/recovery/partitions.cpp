#include "actors/node/recovery/partitions.hpp"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <string>
#include <string_view>

#include "actors/core/base/error_reason.hpp"
#include "actors/core/model/apply.hpp"
#include "actors/core/model/cluster/former_cluster.hpp"
#include "actors/core/model/cluster/skipped_indexes.hpp"
#include "actors/core/model/cluster/tables.hpp"
#include "actors/core/model/command_set.hpp"
#include "actors/core/model/suspension/domain.hpp"
#include "actors/core/raft/members.hpp"

namespace muster::recovery {

namespace {

constexpr std::size_t replay_bytes = std::size_t{4} << 20U;

std::unexpected<error> in_partition(partition_id partition, const error& why) {
  return fail(why.code,
              "partition " + std::to_string(partition.value) + ": "
                  + why.message,
              why.reason);
}

result<raft::configuration>
newest_configuration(const raft::stored_group& log,
                     const raft::snapshot_meta& snapshot,
                     const pb::MembershipRecord& cluster) {
  if (!log.changes.empty() && log.changes.back().index > snapshot.last.index)
    return raft::decode_configuration(*log.changes.back().payload);
  auto out = snapshot.members;
  if (out == raft::configuration{})
    for (const auto founder : cluster.founders())
      out.voters.emplace_back(founder);
  return out;
}

result<replica_survey> survey_replica(raft::log_store& logs,
                                      raft::state_store& tables,
                                      partition_id partition,
                                      const pb::MembershipRecord& cluster,
                                      node_id self) {
  const auto log = logs.load(partition);
  MUSTER_TRY(log);
  const auto applied = tables.applied(partition);
  MUSTER_TRY(applied);
  const auto imported = tables.imported(partition);
  MUSTER_TRY(imported);
  const bool is_imported = imported->last.index > log->snapshot.last.index;
  const auto& snapshot = is_imported ? *imported : log->snapshot;
  const auto members = newest_configuration(*log, snapshot, cluster);
  MUSTER_TRY(members);

  replica_survey out{.partition = partition};
  out.applied = std::max(applied->index, snapshot.last.index);
  out.last = {log->last_term, log->last};
  out.highest = {std::max({log->state.term, log->last_term, log->floor.term,
                           applied->term}),
                 std::max({log->last, log->floor.index, out.applied})};
  // A crash can leave a received snapshot beside the log that it replaces.
  bool continues_tables = out.last.index >= out.applied;
  if (continues_tables && is_imported) {
    const auto at = snapshot.last.index;
    const auto entry = logs.read(partition, at, at.next(), replay_bytes);
    MUSTER_TRY(entry);
    continues_tables =
        !entry->empty() && entry->front().term == snapshot.last.term;
  }
  if (!continues_tables)
    out.last = {applied->term, out.applied};

  using enum replica_survey::state;
  if (out.last.index == log_index{})
    out.found = missing;
  else if (log->given_up || out.last < log->floor
           || !raft::is_voter(*members, self))
    out.found = outdated;
  else if (members->voters.size() == 1 && !raft::is_joint(*members))
    out.found = complete;
  else
    out.found = voter;
  return out;
}

using command_visitor =
    std::function<result<void>(const pb::Command&, log_index)>;

/// Visits the commands in one portion of the log after `after`. Returns the
/// position of that portion's last entry.
result<raft::log_position> visit_commands(raft::log_store& logs,
                                          const replica_survey& replica,
                                          log_index after,
                                          const command_visitor& visit) {
  const auto entries = logs.read(replica.partition, after.next(),
                                 replica.last.index.next(), replay_bytes);
  MUSTER_TRY(entries);
  const auto entry_name = [](log_index index) {
    return "log entry " + std::to_string(index.value);
  };
  if (entries->empty())
    return fail(errc::data_loss, entry_name(after.next()) + " is missing");
  for (const auto& each : *entries) {
    if (each.kind != raft::entry_kind::command)
      continue;
    pb::Command command;
    if (!command.ParseFromString(*each.payload))
      return fail(errc::data_loss, entry_name(each.index) + " is corrupt");
    if (const auto done = visit(command, each.index); !done)
      return fail(done.error().code,
                  entry_name(each.index) + ": " + done.error().message,
                  done.error().reason);
  }
  return raft::log_position{entries->back().term, entries->back().index};
}

/// The commit index is not stored, and any entry may have been acknowledged by
/// the leader. So all of them are applied.
result<void> replay_log(raft::log_store& logs, raft::state_store& tables,
                        const replica_survey& replica) {
  const auto partition = replica.partition;
  for (auto at = replica.applied; at < replica.last.index;) {
    const auto batch = tables.begin();
    const auto last = visit_commands(
        logs, replica, at,
        [&](const pb::Command& command, log_index index) -> result<void> {
          const auto done =
              model::apply(command, partition, index, batch->of(partition));
          if (done.result.reason == error_reason::newer_command_set)
            return std::unexpected(done.result.to_error());
          return {};
        });
    MUSTER_TRY(last);
    at = last->index;
    batch->set_applied(partition, *last);
    MUSTER_TRY(batch->commit());
  }
  return {};
}

/// Replaces the partition's tables atomically, and returns their position.
result<log_index> copy_tables(raft::state_store& from, raft::state_store& to,
                              partition_id partition) {
  const auto rows = from.export_group(partition);
  MUSTER_TRY(rows);
  const auto copy = to.import_group(partition);
  result<void> done;
  const auto read = (*rows)->read(
      {}, [&](table_id table, std::string_view key, std::string_view value) {
        done = copy->add(table, key, value);
        return done.has_value();
      });
  raft::snapshot_meta meta;
  meta.last = (*rows)->position();
  if (done)
    done = read ? copy->finish(meta) : read;
  MUSTER_TRY(done);
  return meta.last.index;
}

void replace_cluster_rows(state_writer& rows,
                          const pb::MembershipRecord& cluster) {
  for (const auto id : model::former_cluster_tables) {
    std::vector<std::string> keys;
    rows.scan(id, {}, [&](std::string_view key, std::string_view) {
      if (model::is_of_former_cluster(id, key))
        keys.emplace_back(key);
      return true;
    });
    for (const auto& key : keys)
      rows.erase(id, key);
  }
  model::cluster_table::put(rows, model::cluster_record_key, cluster);
  using model::suspension_domain;
  rows.put(suspension_domain::records, suspension_domain::record_key,
           suspension_domain::all_suspended(pb::SuspensionRecord::RECOVERY));
}

result<void> advance_tables(raft::log_store& logs, raft::state_store& tables,
                            const replica_survey& replica,
                            const pb::MembershipRecord& cluster,
                            const raft::log_position& first) {
  try {
    MUSTER_TRY(replay_log(logs, tables, replica));
    const auto batch = tables.begin();
    if (replica.partition == partition_id{0})
      replace_cluster_rows(batch->of(replica.partition), cluster);
    batch->set_applied(replica.partition, first);
    return batch->commit();
  } catch (const state_error& problem) {
    return std::unexpected(problem.reason);
  }
}

result<void> restart_log(raft::log_store& logs, partition_id partition,
                         const raft::snapshot_meta& start) {
  MUSTER_TRY(logs.begin_anew(partition));
  MUSTER_TRY(logs.compact(partition, start));
  const raft::append_batch term{
      partition, raft::hard_state{start.last.term, node_id{}}, {}};
  return logs.append({&term, 1});
}

} // namespace

result<std::vector<replica_survey>>
survey_replicas(raft::log_store& logs, raft::state_store& tables,
                std::uint32_t partitions, const pb::MembershipRecord& cluster,
                node_id self) {
  std::vector<replica_survey> out;
  for (partition_id each; each.value <= partitions; each = each.next()) {
    const auto found = survey_replica(logs, tables, each, cluster, self);
    if (!found)
      return in_partition(each, found.error());
    out.push_back(*found);
  }
  return out;
}

result<void> check_replay(raft::log_store& logs,
                          const replica_survey& replica) {
  for (auto at = replica.applied; at < replica.last.index;) {
    const auto last = visit_commands(logs, replica, at,
                                     [](const pb::Command& command, log_index) {
                                       return model::check_known(command);
                                     });
    if (!last)
      return in_partition(replica.partition, last.error());
    at = last->index;
  }
  return {};
}

/// Applied entries are committed, so the own tables are an earlier state of the
/// other replica. If they are not behind its tables, its log continues them.
result<void> adopt_replica(raft::state_store& tables, replica_survey& own,
                           const other_replica& from) {
  auto rest = from.survey;
  rest.applied = own.applied;
  try {
    if (own.applied < from.survey.applied) {
      const auto copied = copy_tables(from.tables, tables, own.partition);
      if (!copied)
        return in_partition(own.partition, copied.error());
      rest.applied = *copied;
    }
    if (const auto done = replay_log(from.logs, tables, rest); !done)
      return in_partition(own.partition, done.error());
  } catch (const state_error& problem) {
    return in_partition(own.partition, problem.reason);
  }
  own.last = rest.last;
  own.applied = rest.last.index;
  return {};
}

raft::log_position first_position(const std::vector<replica_survey>& replicas) {
  raft::log_position highest;
  for (const auto& each : replicas) {
    highest.term = std::max(highest.term, each.highest.term);
    highest.index = std::max(highest.index, each.highest.index);
  }
  return {highest.term.next(),
          log_index{highest.index.value + model::skipped_indexes}};
}

result<void> detach_replicas(raft::log_store& logs, raft::state_store& tables,
                             const std::vector<replica_survey>& replicas,
                             const pb::MembershipRecord& cluster) {
  raft::snapshot_meta start;
  start.last = first_position(replicas);
  start.members.voters.emplace_back(cluster.members(0).node());
  for (const auto& each : replicas)
    if (const auto done =
            advance_tables(logs, tables, each, cluster, start.last);
        !done)
      return in_partition(each.partition, done.error());
  // Until this is done, the logs may be the only durable copy of a write.
  MUSTER_TRY(tables.flush());
  for (const auto& each : replicas)
    if (const auto done = restart_log(logs, each.partition, start); !done)
      return in_partition(each.partition, done.error());
  return {};
}

} // namespace muster::recovery
