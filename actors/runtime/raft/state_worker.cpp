#include <algorithm>
#include <iterator>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <utility>
#include <vector>

#include <caf/exit_reason.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/actor_runner.hpp"
#include "actors/api/burst.hpp"
#include "actors/core/base/error_reason.hpp"
#include "actors/core/cluster/damage_tracker.hpp"
#include "actors/core/config/finder.hpp"
#include "actors/core/model/apply.hpp"
#include "actors/core/model/config/queries.hpp"
#include "actors/core/model/difference.hpp"
#include "actors/core/model/naming/queries.hpp"
#include "actors/core/model/sync/tables.hpp"
#include "actors/runtime/node/context.hpp"
#include "actors/runtime/partition/partition_wire.hpp"
#include "actors/runtime/raft/apply_portions.hpp"
#include "actors/runtime/raft/forwarded_outcomes.hpp"
#include "actors/runtime/raft/state_worker.hpp"
#include "actors/runtime/raft/stored_service.hpp"
#include "actors/runtime/scheduler/woken_after_burst.hpp"
#include "actors/support/trace/commands.hpp"
#include "actors/support/trace/propagation.hpp"

namespace muster::runtime {

namespace {

/// Message to oneself: apply what was queued meanwhile.
struct apply_queued {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::apply_queued)

namespace muster::runtime {

namespace {

using actor_type = state_worker_actor::extend<caf::reacts_to<apply_queued>>;

/// Bytes read from the log at once while catching up.
constexpr std::size_t catch_up_bytes = 4U << 20;

error awaits_rebuild() {
  return {errc::unavailable, "this node's replica of the partition is damaged "
                             "and waits for its rebuild; try again"};
}

class state_worker_state {
public:
  static inline const char* name = "state_worker";

  explicit state_worker_state(actor_type::pointer self) : self_(self) {}

  void start(state_worker_dependencies parts) {
    parts_.emplace(std::move(parts));
    runner_ = api::make_runner(self_->system(), api::other_work::brief);
    damage_sink_ = dynamic_cast<cluster::damage_sink*>(&parts_->tables);
    // The index lacks what a predecessor applied but did not publish.
    parts_->index.clear();
  }

  void enqueue(const apply_committed& m);
  void apply_next();
  result<raft::log_position> applied(partition_id partition);
  caf::result<raft::log_position> settle(partition_id partition);
  caf::result<raft::log_position> install(const install_tables& m);
  caf::result<log_index> show(const start_serving& m);
  caf::result<log_index> hide(const stop_serving& m);
  caf::result<api::done> drop(const drop_group& m);

  /// Whether this node's readers are served from these tables.
  bool shows(partition_id partition) const {
    return !parts_->view || parts_->view(partition)->is_here();
  }
  /// Forwards a read that came too late or too early to the actor that serves
  /// the partition now.
  template <class Answer, class M>
  caf::result<Answer> read_elsewhere(partition_id partition, const M& m);
  /// Runs a read; a store that fails ends the worker, not the process.
  template <class F>
  auto guarded(partition_id partition, F&& f) -> caf::result<decltype(f())> {
    if (damaged_.contains(partition))
      return api::to_caf(awaits_rebuild());
    try {
      return f();
    } catch (const state_error& e) {
      on_read_failed(e.reason);
      return api::to_caf(e.reason);
    }
  }
  template <class F>
  auto read(partition_id partition, F&& f)
      -> caf::result<decltype(f(std::declval<const state_reader&>()))> {
    return guarded(partition,
                   [&] { return f(*parts_->tables.reader(partition)); });
  }

  caf::result<api::config_loaded> load(const api::load_config& m,
                                       partition_id partition);
  caf::result<api::answer> query(const api::query& m);
  caf::result<std::string> query(const read_partition& m);
  caf::result<log_entries> read_entries(const read_log& m);

private:
  struct queued_work {
    apply_work_ptr work;
    caf::actor replica;
  };
  struct owed_outcome {
    reply to;
    model::outcome outcome;
  };
  /// Applied but not yet committed to the store, so nothing may be revealed
  /// yet.
  struct pending {
    std::unique_ptr<raft::state_store::batch> batch;
    std::vector<model::event> events;
    std::vector<owed_outcome> answers;
    std::vector<trace::span> traced;
  };

  bool is_writable(partition_id partition) const {
    return !halted_.contains(partition) && !dropped_.contains(partition)
           && !damaged_.contains(partition);
  }
  bool is_damage(const error& why) const {
    return damage_sink_ != nullptr && why.code == errc::data_loss;
  }
  void on_read_failed(const error& why);
  void halt_for_damage(partition_id partition, const error& why);
  void repeat_round();
  result<raft::log_position> applied_unless_damaged(partition_id partition);
  result<void> check_against_log(partition_id partition,
                                 const raft::log_position& at);
  void schedule();
  /// Returns false if the worker has to stop.
  bool apply_round(std::optional<partition_id> needed);
  result<std::vector<queued_work>>
  apply_due(pending& to, std::optional<partition_id> needed);
  result<void> apply(pending& to, apply_work& work);
  result<void> catch_up(pending& to, partition_id partition, log_index upto);
  result<void> apply_entries(pending& to, partition_id partition,
                             const std::vector<raft::entry>& entries,
                             std::vector<waiting_proposal>& waiting);
  void halt(partition_id partition, const model::outcome& why);
  result<void> finish(pending& all);
  result<void> compare(pending& to, partition_id partition,
                       raft::log_position at, const pb::CompareTables& asked);
  void publish(const model::event& e);
  void tell_advance(partition_id partition);
  void forget_configs(partition_id partition);
  result<void> replace(const install_tables& m);
  config_snapshot_ptr known(const config_key& key, partition_id partition);
  result<std::shared_ptr<pb::Answer>> answer(partition_id partition,
                                             const pb::Query& what);
  void stop(const error& reason);

  actor_type::pointer self_;
  std::optional<state_worker_dependencies> parts_;
  std::unique_ptr<api::actor_runner> runner_;
  std::vector<queued_work> queued_;
  /// The work that `apply_due` has taken, and the partition that it is at.
  std::vector<queued_work> round_;
  std::optional<partition_id> applying_;
  bool is_scheduled_ = false;
  std::unordered_map<partition_id, raft::log_position> applied_;
  std::unordered_map<partition_id, config::finder> finders_;
  forwarded_outcomes forwarded_;
  /// Nothing is written to these partitions until their next replica starts.
  std::unordered_set<partition_id> dropped_;
  /// The next entry of these partitions needs a newer version.
  std::unordered_set<partition_id> halted_;
  /// Null if the stores cannot be repaired.
  cluster::damage_sink* damage_sink_ = nullptr;
  /// These partitions are neither read nor written until they are dropped.
  /// Their replicas keep running, because a rebuild needs the leader's consent.
  std::unordered_set<partition_id> damaged_;
  std::string last_read_error_;
};

/// The command had no effect, because another leader's entry replaced it.
error overtaken() {
  return {errc::unavailable, "the partition's leader changed and the write was "
                             "not applied; try again"};
}

void state_worker_state::stop(const error& reason) {
  spdlog::critical("database error; stopping the storage worker: {}",
                   reason.message);
  self_->quit(caf::exit_reason::unhandled_exception);
}

/// The store itself reports damaged files. A row that is merely malformed may
/// be the same on all members, so it must not cause a rebuild.
void state_worker_state::on_read_failed(const error& why) {
  if (!is_damage(why))
    stop(why);
  else if (std::exchange(last_read_error_, why.message) != why.message)
    spdlog::warn("a read has failed: {}", why.message);
}

void state_worker_state::halt_for_damage(partition_id partition,
                                         const error& why) {
  damaged_.insert(partition);
  damage_sink_->report_halted(
      partition, {why.code, "partition " + std::to_string(partition.value)
                                + ": " + why.message});
}

result<raft::log_position>
state_worker_state::applied_unless_damaged(partition_id partition) {
  const auto at = applied(partition);
  if (at || !is_damage(at.error()))
    return at;
  halt_for_damage(partition, at.error());
  return raft::log_position{};
}

/// Damaged tables count as empty, so that no log is compacted up to them.
result<raft::log_position> state_worker_state::applied(partition_id partition) {
  if (damaged_.contains(partition))
    return raft::log_position{};
  if (const auto it = applied_.find(partition); it != applied_.end())
    return it->second;
  auto found = parts_->tables.applied(partition);
  if (found)
    applied_.emplace(partition, *found);
  return found;
}

void state_worker_state::enqueue(const apply_committed& m) {
  if (dropped_.contains(m.work->partition))
    return;
  queued_.push_back(
      {m.work, caf::actor_cast<caf::actor>(self_->current_sender())});
  schedule();
}

void state_worker_state::schedule() {
  if (!queued_.empty() && !std::exchange(is_scheduled_, true))
    self_->send(self_, apply_queued{});
}

void state_worker_state::apply_next() {
  is_scheduled_ = false;
  if (parts_->mailbox != nullptr)
    parts_->mailbox->set(self_->mailbox().size());
  if (apply_round(std::nullopt))
    schedule();
}

/// Applies all work of `needed` and of the partitions that are served, and a
/// portion of the rest. Returns the work that has advanced.
result<std::vector<state_worker_state::queued_work>>
state_worker_state::apply_due(pending& to, std::optional<partition_id> needed) {
  auto& works = round_ = std::exchange(queued_, {});
  const auto backlog = std::ranges::stable_partition(works, [&](const auto& w) {
    return w.work->partition == needed || shows(w.work->partition);
  });
  std::uint64_t served = 0;
  auto next = works.begin();
  for (; next != backlog.begin(); ++next) {
    served += next->work->entries.size();
    MUSTER_TRY(apply(to, *next->work));
  }
  // Under load, the backlog still gets half of the worker.
  for (auto room = std::max(backlog_portion, served);
       next != works.end() && room > 0; ++next) {
    auto& work = *next->work;
    applying_ = work.partition;
    const auto at = applied(work.partition);
    MUSTER_TRY(at);
    const auto left = std::max(work.upto, at->index).value - at->index.value;
    if (left <= room || !is_writable(work.partition)) {
      MUSTER_TRY(apply(to, work));
    } else {
      auto front = take_front(work, log_index{at->index.value + room});
      MUSTER_TRY(apply(to, front));
      queued_.push_back(*next);
    }
    room -= std::min(room, left);
  }
  std::move(next, works.end(), std::back_inserter(queued_));
  works.erase(next, works.end());
  applying_.reset();
  return std::exchange(round_, {});
}

/// The round's batch had a part of a command, so it was discarded. The other
/// partitions read their entries from the log again.
void state_worker_state::repeat_round() {
  queued_ = std::exchange(round_, {});
  for (const auto& each : queued_) {
    each.work->entries.clear();
    each.work->waiting.clear();
  }
  applied_.clear();
  finders_.clear();
  forwarded_ = {};
}

/// Applies the work of all groups that is due in one commit.
bool state_worker_state::apply_round(std::optional<partition_id> needed) {
  if (queued_.empty())
    return true; // a snapshot install has already drained the queue
  std::vector<queued_work> works;
  const auto run = [&]() -> result<void> {
    try {
      pending all;
      all.batch = parts_->tables.begin();
      auto advanced = apply_due(all, needed);
      MUSTER_TRY(advanced);
      works = std::move(*advanced);
      return finish(all);
    } catch (const state_error& e) {
      return std::unexpected(e.reason);
    }
  };
  for (auto done = run(); !done; done = run()) {
    const auto culprit = std::exchange(applying_, std::nullopt);
    if (!culprit || !is_damage(done.error())) {
      stop(done.error());
      return false;
    }
    halt_for_damage(*culprit, done.error());
    repeat_round();
  }
  api::send_and_run(*runner_, [&] {
    for (const auto& w : works) {
      if (damaged_.contains(w.work->partition))
        continue;
      if (w.replica)
        caf::anon_send(w.replica,
                       forwarded_.take(*w.work, applied_[w.work->partition]));
      tell_advance(w.work->partition);
    }
  });
  return true;
}

result<void> state_worker_state::apply(pending& to, apply_work& work) {
  if (damaged_.contains(work.partition))
    return {};
  applying_ = work.partition;
  const auto from = applied(work.partition);
  MUSTER_TRY(from);
  forwarded_.begin(work, from->index);
  const auto first =
      work.entries.empty() ? work.upto.next() : work.entries.front().index;
  // Entries that the replica no longer had in memory are read from the log. A
  // caller that waits for one of them proposed it long ago, while this node
  // led.
  std::erase_if(work.waiting, [first](waiting_proposal& w) {
    if (w.at.index >= first)
      return false;
    w.to.fail({errc::unknown, "the partition's leader changed; the write may "
                              "or may not have been applied"});
    return true;
  });
  if (first > from->index.next())
    MUSTER_TRY(catch_up(to, work.partition, log_index{first.value - 1}));
  return apply_entries(to, work.partition, work.entries, work.waiting);
}

result<void> state_worker_state::catch_up(pending& to, partition_id partition,
                                          log_index upto) {
  std::vector<waiting_proposal> nobody;
  while (applied_[partition].index < upto && is_writable(partition)) {
    auto entries =
        parts_->logs.read(partition, applied_[partition].index.next(),
                          upto.next(), catch_up_bytes);
    MUSTER_TRY(entries);
    if (entries->empty()) {
      // A replica that leaves deletes its log before its tables.
      const auto stored = parts_->logs.load(partition);
      MUSTER_TRY(stored);
      if (!stored->given_up)
        return fail(errc::data_loss,
                    "committed entries are missing from the Raft log");
      dropped_.insert(partition);
    }
    MUSTER_TRY(apply_entries(to, partition, *entries, nobody));
    // Commit in portions, so that a long log is never held in memory at once.
    MUSTER_TRY(finish(to));
  }
  return {};
}

result<void>
state_worker_state::apply_entries(pending& to, partition_id partition,
                                  const std::vector<raft::entry>& entries,
                                  std::vector<waiting_proposal>& waiting) {
  if (entries.empty() || !is_writable(partition))
    return {};
  auto& rows = to.batch->of(partition);
  auto& finder = finders_[partition];
  auto next = waiting.begin();
  auto last = applied_[partition];
  for (const auto& e : entries) {
    const auto previous =
        std::exchange(last, raft::log_position{e.term, e.index});
    for (; next != waiting.end() && next->at.index <= e.index
           && next->at != raft::log_position{e.term, e.index};
         ++next)
      next->to.fail(overtaken());
    if (e.kind != raft::entry_kind::command)
      continue;
    const bool awaited = next != waiting.end() && next->at.index == e.index;
    pb::Command parsed;
    if (!awaited && !parsed.ParseFromString(*e.payload))
      return fail(errc::data_loss, "cannot parse a committed Raft log entry");
    const auto& command = awaited ? *next->command : parsed;
    trace::span traced(trace::context_of(command), "apply");
    auto done = finder.apply(command, partition, e.index, rows);
    if (done.result.reason == error_reason::newer_command_set) {
      halt(partition, done.result);
      last = previous;
      break;
    }
    if (traced) {
      for (auto& each : done.events)
        each.trace = traced.context();
      to.traced.push_back(std::move(traced));
    }
    std::ranges::move(done.events, std::back_inserter(to.events));
    if (awaited) {
      to.answers.push_back({std::move(next->to), std::move(done.result)});
      ++next;
    } else {
      forwarded_.add(partition, command, std::move(done.result));
    }
    if (command.has_compare_tables() && parts_->compare)
      MUSTER_TRY(
          compare(to, partition, {e.term, e.index}, command.compare_tables()));
  }
  to.batch->set_applied(partition, last);
  applied_[partition] = last;
  return {};
}

void state_worker_state::halt(partition_id partition,
                              const model::outcome& why) {
  halted_.insert(partition);
  auto cause = why.to_error();
  cause.message.insert(0, "partition " + std::to_string(partition.value)
                              + ": cannot apply log entry "
                              + std::to_string(why.index.value) + ": ");
  if (parts_->stop_for_upgrade)
    parts_->stop_for_upgrade(cause);
}

/// All members compare their tables as of this entry, however they batch. So
/// commit everything before it, and nothing after it.
result<void> state_worker_state::compare(pending& to, partition_id partition,
                                         raft::log_position at,
                                         const pb::CompareTables& asked) {
  to.batch->set_applied(partition, at);
  applied_[partition] = at;
  MUSTER_TRY(finish(to));
  auto tables = parts_->tables.export_group(partition);
  MUSTER_TRY(tables);
  parts_->compare({partition, std::make_shared<const pb::CompareTables>(asked),
                   std::move(*tables)});
  return {};
}

result<void> state_worker_state::finish(pending& all) {
  MUSTER_TRY(all.batch->commit());
  for (const auto& e : std::exchange(all.events, {}))
    publish(e);
  all.traced.clear();
  api::send_and_run(*runner_, [&all] {
    const api::burst together;
    for (auto& a : std::exchange(all.answers, {}))
      a.to.deliver(std::move(a.outcome));
  });
  return {};
}

void state_worker_state::publish(const model::event& e) {
  if (!shows(e.partition))
    return;
  if (const auto* change = std::get_if<model::config_changed>(&e.what))
    parts_->index.publish(change->key, change->now);
  parts_->route(e);
}

void state_worker_state::tell_advance(partition_id partition) {
  if (parts_->advanced && shows(partition))
    parts_->advanced(partition, applied_[partition].index);
}

// -- serving a group ----------------------------------------------------------

void state_worker_state::forget_configs(partition_id partition) {
  parts_->index.drop([&](const config_key& k) {
    return model::config_partition(k.space, k.group, parts_->partitions)
           == partition;
  });
}

caf::result<log_index> state_worker_state::show(const start_serving& m) {
  if (damaged_.contains(m.partition))
    return api::to_caf(awaits_rebuild());
  const auto at = applied(m.partition);
  if (!at)
    return api::to_caf(at.error());
  const bool was_here = shows(m.partition);
  if (!parts_->view(m.partition)->show(at->index))
    return api::to_caf(
        {errc::unavailable, "this node's replica has not caught up yet"});
  if (!was_here)
    parts_->shown(m.partition, at->index);
  return at->index;
}

caf::result<log_index> state_worker_state::hide(const stop_serving& m) {
  // Publish the entries that were committed earlier from here.
  if (!apply_round(m.partition))
    return api::to_caf({errc::unavailable, "the storage worker is stopping"});
  const auto at = applied_unless_damaged(m.partition);
  if (!at)
    return api::to_caf(at.error());
  // Readers check the config index first, so it must not keep stale entries.
  forget_configs(m.partition);
  if (m.disowned)
    parts_->view(m.partition)->disown();
  else
    parts_->view(m.partition)->hide(at->index);
  return at->index;
}

caf::result<api::done> state_worker_state::drop(const drop_group& m) {
  // Partition 0 counts as served even before it is present.
  if (m.partition != meta_partition && shows(m.partition))
    return api::to_caf(
        {errc::failed_precondition, "the replica is still serving reads"});
  // Queued work came from the replica that is gone. Its callers learn that the
  // outcome is unknown.
  dropped_.insert(m.partition);
  std::erase_if(queued_, [&](const queued_work& w) {
    return w.work->partition == m.partition;
  });
  applied_.erase(m.partition);
  finders_.erase(m.partition);
  if (const auto done = parts_->tables.drop_group(m.partition); !done)
    return api::to_caf(done.error());
  damaged_.erase(m.partition);
  if (const auto done = parts_->tables.flush(); !done)
    return api::to_caf(done.error());
  return api::done{};
}

template <class Answer, class M>
caf::result<Answer> state_worker_state::read_elsewhere(partition_id partition,
                                                       const M& m) {
  const auto to = parts_->elsewhere(partition);
  if (!to)
    return api::to_caf(
        {errc::unavailable,
         "the partition is not available on this node; try again"});
  reply{self_}.pass_on(to, m);
  return caf::delegated<Answer>{};
}

// -- snapshots ----------------------------------------------------------------

caf::result<raft::log_position>
state_worker_state::settle(partition_id partition) {
  dropped_.erase(partition);
  const auto imported = parts_->tables.imported(partition);
  if (!imported && !is_damage(imported.error()))
    return api::to_caf(imported.error());
  if (!imported)
    halt_for_damage(partition, imported.error());
  // This does nothing if the log already starts there or later.
  else if (imported->last.index != log_index{})
    if (const auto cut = parts_->logs.compact(partition, *imported); !cut)
      return api::to_caf(cut.error());
  const auto at = applied_unless_damaged(partition);
  if (!at)
    return api::to_caf(at.error());
  if (const auto fits = check_against_log(partition, *at); !fits)
    return api::to_caf(fits.error());
  return damaged_.contains(partition) ? raft::log_position{} : *at;
}

/// A repair can leave tables that the log does not continue.
result<void>
state_worker_state::check_against_log(partition_id partition,
                                      const raft::log_position& at) {
  if (damage_sink_ == nullptr || damaged_.contains(partition))
    return {};
  const auto log = parts_->logs.load(partition);
  MUSTER_TRY(log);
  // The previous replica may have committed entries that the log has lost.
  if (raft::log_position{log->last_term, log->last} < log->floor)
    std::erase_if(queued_, [&](const queued_work& each) {
      return each.work->partition == partition;
    });
  if (const auto gap = cluster::find_gap(partition, at, *log); gap.is_fatal)
    damage_sink_->report_fatal(*gap.why);
  else if (gap.why)
    halt_for_damage(partition, *gap.why);
  return {};
}

/// Replaces the tables first and then the log. A crash in between leaves a log
/// that is older than the tables, which `settle` detects. In the opposite
/// order, entries would be missing.
result<void> state_worker_state::replace(const install_tables& m) {
  if (dropped_.contains(m.partition))
    return fail(errc::failed_precondition, "the replica's data was deleted");
  const auto at = applied_unless_damaged(m.partition);
  MUSTER_TRY(at);
  if (at->index >= m.meta.last.index)
    return fail(errc::failed_precondition,
                "the replica's data is newer than the snapshot");
  // Nothing else fills these until the replacement is done.
  applied_.erase(m.partition);
  finders_.erase(m.partition);
  forwarded_.forget(m.partition);
  forget_configs(m.partition);
  MUSTER_TRY(m.rows->finish(m.meta));
  return parts_->logs.compact(m.partition, m.meta);
}

caf::result<raft::log_position>
state_worker_state::install(const install_tables& m) {
  // Apply the entries that were committed earlier first.
  if (!apply_round(m.partition))
    return api::to_caf({errc::unavailable, "the storage worker is stopping"});
  try {
    const auto before = parts_->tables.reader(m.partition);
    if (const auto done = replace(m); !done)
      return api::to_caf(done.error());
    applied_[m.partition] = m.meta.last;
    if (!shows(m.partition) || damaged_.contains(m.partition))
      return m.meta.last;
    const auto after = parts_->tables.reader(m.partition);
    model::visit_differences(*before, *after, m.partition, m.meta.last.index,
                             parts_->route);
    tell_advance(m.partition);
    return m.meta.last; // only now, because it releases read barriers
  } catch (const state_error& e) {
    // Watchers have missed changes, which only a rebuild makes up for.
    if (is_damage(e.reason))
      halt_for_damage(m.partition, e.reason);
    else
      stop(e.reason);
    return api::to_caf(e.reason);
  }
}

// -- reads --------------------------------------------------------------------

config_snapshot_ptr state_worker_state::known(const config_key& key,
                                              partition_id partition) {
  if (auto found = parts_->index.find(key.view()))
    return std::move(*found);
  auto snapshot = model::load_config(*parts_->tables.reader(partition), key);
  parts_->index.publish(key, snapshot);
  return snapshot;
}

caf::result<api::config_loaded>
state_worker_state::load(const api::load_config& m, partition_id partition) {
  if (!shows(partition))
    return read_elsewhere<api::config_loaded>(partition, m);
  return guarded(partition,
                 [&] { return api::config_loaded{known(m.key, partition)}; });
}

/// Serves both local readers and those on other nodes.
result<std::shared_ptr<pb::Answer>>
state_worker_state::answer(partition_id partition, const pb::Query& what) {
  if (damaged_.contains(partition))
    return std::unexpected(awaits_rebuild());
  const auto at = applied(partition);
  MUSTER_TRY(at);
  auto out = std::make_shared<pb::Answer>();
  try {
    if (what.has_config())
      to_wire(known(model::from_wire(what.config()), partition),
              *out->mutable_config());
    else if (!finders_[partition].answer(*parts_->tables.reader(partition),
                                         what, *out))
      return fail(errc::unimplemented,
                  "this version does not support the query");
  } catch (const state_error& e) {
    // A search may have stopped halfway through its index.
    finders_.erase(partition);
    on_read_failed(e.reason);
    return std::unexpected(e.reason);
  }
  // A reader that gets this index must never be shown older data later.
  out->set_read_at(at->index.value);
  return out;
}

caf::result<api::answer> state_worker_state::query(const api::query& m) {
  // Partition 0 is read before it is served, by the components that need it to
  // start.
  if (m.partition != meta_partition && !shows(m.partition))
    return read_elsewhere<api::answer>(m.partition, m);
  auto found = answer(m.partition, m.what);
  if (!found)
    return api::to_caf(found.error());
  return api::answer{std::move(*found)};
}

caf::result<std::string> state_worker_state::query(const read_partition& m) {
  if (!shows(m.partition))
    return api::to_caf(
        {errc::unavailable, "this node has no replica of the partition"});
  const trace::span traced(
      trace::parse_traceparent(m.what->traceparent()).value_or(trace_context{}),
      "read tables", trace::kind::server);
  const auto found = answer(m.partition, *m.what);
  if (!found)
    return api::to_caf(found.error());
  return (*found)->SerializeAsString();
}

caf::result<log_entries> state_worker_state::read_entries(const read_log& m) {
  constexpr log_index end{~0ULL};
  auto found = parts_->logs.read(m.partition, m.from, end, m.bytes_max);
  if (!found && found.error().code == errc::out_of_range)
    return log_entries{};
  if (!found)
    return api::to_caf(found.error());
  return log_entries{std::move(*found)};
}

using state_worker_ptr = scheduling::woken_after_burst<
    actor_type::stateful_base<state_worker_state>>*;

actor_type::behavior_type state_worker(state_worker_ptr self,
                                       const state_worker_dependencies& p) {
  auto& s = self->state;
  s.start(p);
  return {
      [&s, count = p.partitions](const api::load_config& m) {
        return s.load(m,
                      model::config_partition(m.key.space, m.key.group, count));
      },
      [&s](const api::load_service& m) -> caf::result<api::service_state> {
        const auto at = s.applied(meta_partition);
        if (!at)
          return api::to_caf(at.error());
        return s.read(meta_partition, [&](const state_reader& state) {
          return service_of(state, m.key, at->index);
        });
      },
      [&s](const api::query& m) { return s.query(m); },
      [&s](const read_log& m) { return s.read_entries(m); },
      [&s](const apply_committed& m) { s.enqueue(m); },
      [&s](apply_queued) { s.apply_next(); },
      [&s](const install_tables& m) { return s.install(m); },
      [&s](const settle_group& m) { return s.settle(m.partition); },
      [&s](const read_partition& m) { return s.query(m); },
      [&s](const start_serving& m) { return s.show(m); },
      [&s](const stop_serving& m) { return s.hide(m); },
      [&s](const drop_group& m) { return s.drop(m); },
      [&s](const get_applied& m) -> caf::result<raft::log_position> {
        auto at = s.applied(m.partition);
        if (!at)
          return api::to_caf(at.error());
        return *at;
      },
  };
}

} // namespace

state_worker_actor spawn_state_worker(caf::actor_system& system,
                                      state_worker_dependencies deps) {
  if (!deps.detached)
    return system.spawn(state_worker, std::move(deps));
  return system.spawn<caf::detached>(state_worker, std::move(deps));
}

} // namespace muster::runtime
