#include "actors/runtime/node/housekeeper.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include <caf/event_based_actor.hpp>
#include <caf/stateful_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/errors.hpp"
#include "actors/core/cluster/leaderless.hpp"
#include "actors/core/model/config/admin.hpp"

namespace muster::runtime {

namespace {

struct look {};
struct trim {
  partition_id partition;
};
struct prune {
  partition_id partition;
};

/// One pass over a partition's history to find rows beyond the retention count.
struct history_pass {
  pb::ExcessCursor at;
  /// The partition's applied index when the pass began.
  log_index began;
};

constexpr auto config_admin = model::config_admin_domain::number;
constexpr std::uint32_t trim_rows = 1'000;
constexpr auto ask_timeout = std::chrono::seconds(10);
/// This is longer than any election.
constexpr milliseconds leaderless_timeout{5'000};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::look)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::trim)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::prune)

namespace muster::runtime {

namespace {

class housekeeper_state {
public:
  static inline const char* name = "housekeeper";

  explicit housekeeper_state(caf::event_based_actor* self) : self_(self) {}

  void start(housekeeper_parts parts);
  void look_around();
  void trim_history(partition_id partition);
  void prune_history(partition_id partition);

private:
  void remove_excess(partition_id partition, const pb::ConfigFindings& found);
  void prune_later(partition_id partition, bool from_start);
  void watch_leaders();
  void seen(std::size_t p, raft::log_position at);
  void compact_if_due();
  void compact(partition_id partition);

  caf::event_based_actor* self_;
  std::optional<housekeeper_parts> parts_;
  /// Per partition: the applied position, now and at the last compaction.
  std::vector<raft::log_position> applied_;
  std::vector<log_index> compacted_;
  std::vector<history_pass> passes_;
  cluster::leader_watch leaders_{leaderless_timeout};
  std::size_t answers_missing_ = 0;
  steady_time compacted_at_{};
};

void housekeeper_state::start(housekeeper_parts parts) {
  parts_.emplace(std::move(parts));
  applied_.resize(parts_->partitions + 1);
  compacted_.resize(parts_->partitions + 1);
  compacted_at_ = parts_->context.time.steady();
  self_->delayed_send(self_, parts_->settings.look_every, look{});
  for (std::uint64_t p = 1; p <= parts_->partitions; ++p)
    self_->delayed_send(self_, parts_->settings.trim_every,
                        trim{partition_id{p}});
  passes_.resize(parts_->partitions + 1);
  if (parts_->settings.history_rows_max > 0)
    for (std::uint64_t p = 1; p <= parts_->partitions; ++p)
      prune_later(partition_id{p}, true);
}

void housekeeper_state::look_around() {
  self_->delayed_send(self_, parts_->settings.look_every, look{});
  watch_leaders();
  if (answers_missing_ > 0 || !parts_->handles.stores_work)
    return;
  for (std::uint64_t p = 0; p <= parts_->partitions; ++p) {
    const auto worker = parts_->handles.worker_of(partition_id{p});
    if (!worker)
      continue;
    ++answers_missing_;
    self_->request(worker, ask_timeout, get_applied{partition_id{p}})
        .then([this, p](const raft::log_position& at) { seen(p, at); },
              [this, p](const caf::error&) { seen(p, applied_[p]); });
  }
}

void housekeeper_state::watch_leaders() {
  // Leaders do not contact a node that is not a member.
  if (parts_->context.outsider)
    return;
  std::vector<std::optional<steady_time>> since;
  for (const auto& each : parts_->handles.figures.partitions) {
    const auto ms = each.leaderless_since.get();
    since.push_back(ms == 0 ? std::nullopt
                            : std::optional<steady_time>(milliseconds(ms)));
  }
  const auto told = leaders_.look(since, parts_->context.time.steady());
  if (!told.lost.empty())
    spdlog::warn("{}", told.lost);
  if (!told.back.empty())
    spdlog::warn("{}", told.back);
}

void housekeeper_state::seen(std::size_t p, raft::log_position at) {
  applied_[p] = at;
  // A replica that was dropped here starts over with a lower index.
  compacted_[p] = std::min(compacted_[p], at.index);
  if (--answers_missing_ == 0)
    compact_if_due();
}

void housekeeper_state::compact_if_due() {
  std::uint64_t behind = 0;
  for (std::size_t p = 0; p < applied_.size(); ++p)
    behind += applied_[p].index.value - compacted_[p].value;
  const auto now = parts_->context.time.steady();
  const auto& s = parts_->settings;
  if (behind == 0
      || (behind < s.compact_after_entries
          && now - compacted_at_ < s.compact_after))
    return;
  compacted_at_ = now;
  // After the flush, everything that was applied before it is on disk.
  if (const auto done = parts_->tables.flush(); !done) {
    spdlog::error("cannot flush the database to disk: {}",
                  done.error().message);
    return;
  }
  for (std::uint64_t p = 0; p <= parts_->partitions; ++p)
    compact(partition_id{p});
}

/// The replica knows which entries are still needed, and the membership at each
/// position.
void housekeeper_state::compact(partition_id partition) {
  const auto applied = applied_[partition.value];
  const auto replica = parts_->handles.replicas[partition.value].load();
  if (!replica || applied.index == compacted_[partition.value])
    return;
  self_
      ->request(replica, ask_timeout,
                plan_cut{applied, parts_->settings.kept_entries})
      .then(
          [this, partition, applied, replica](const raft::snapshot_meta& upto) {
            compacted_[partition.value] = applied.index;
            if (upto.last.index == log_index{})
              return;
            if (const auto done = parts_->logs.compact(partition, upto);
                !done) {
              spdlog::error("cannot compact the Raft log of partition {}: {}",
                            partition.value, done.error().message);
              return;
            }
            spdlog::debug("partition {}: compacted the Raft log up to index {}",
                          partition.value, upto.last.index.value);
            self_->send(replica, log_cut{upto.last.index});
          },
          [partition](const caf::error& e) {
            spdlog::debug(
                "postponed compacting the Raft log of partition {}: {}",
                partition.value, api::from_caf(e).message);
          });
}

void housekeeper_state::trim_history(partition_id partition) {
  const auto again = [this, partition](milliseconds after) {
    self_->delayed_send(self_, after, trim{partition});
  };
  const auto replica = parts_->handles.replicas[partition.value].load();
  if (!replica)
    return again(parts_->settings.trim_every);
  const auto now = parts_->context.time.wall();
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(now));
  auto& body = *command->mutable_history_trim();
  body.set_before_ms(to_unix_ms(now - parts_->settings.history_kept));
  body.set_limit(trim_rows);
  // Every member tries, but only the leader's proposal succeeds.
  self_->request(replica, ask_timeout, propose_here{std::move(command)})
      .then(
          [this, again](const model::outcome& o) {
            // `existed` means that the limit was reached and more may remain.
            again(o.existed ? parts_->settings.look_every
                            : parts_->settings.trim_every);
          },
          [this, again](const caf::error& e) {
            const auto why = api::from_caf(e);
            if (why.code != errc::unavailable)
              spdlog::warn("cannot remove expired config history: {}",
                           why.message);
            again(parts_->settings.trim_every);
          });
}

void housekeeper_state::prune_later(partition_id partition, bool from_start) {
  if (from_start)
    passes_[partition.value] = {};
  self_->delayed_send(self_, parts_->settings.look_every, prune{partition});
}

/// Prunes one batch per call, on the leader. Only a change starts a new pass.
void housekeeper_state::prune_history(partition_id partition) {
  auto& pass = passes_[partition.value];
  const auto worker = parts_->handles.worker_of(partition);
  if (!worker
      || parts_->handles.figures.partitions[partition.value].leads.get() == 0)
    return prune_later(partition, true);
  const auto applied = applied_[partition.value].index;
  if (pass.at.from().empty() && std::exchange(pass.began, applied) == applied)
    return prune_later(partition, false);
  pb::ConfigQuestion what;
  what.set_kind(pb::ConfigQuestion::EXCESS);
  *what.mutable_cursor() = pass.at;
  what.mutable_cursor()->set_kept(parts_->settings.history_rows_max);
  api::query asked{{}, partition, {}};
  model::pack(config_admin, what, asked.what);
  self_->request(worker, ask_timeout, std::move(asked))
      .then(
          [this, partition](const api::answer& answer) {
            if (const auto found = model::unpack<pb::ConfigFindings>(
                    config_admin, *answer.what))
              remove_excess(partition, *found);
            else
              prune_later(partition, true);
          },
          [this, partition](const caf::error&) {
            prune_later(partition, true);
          });
}

void housekeeper_state::remove_excess(partition_id partition,
                                      const pb::ConfigFindings& found) {
  passes_[partition.value].at = found.cursor();
  const auto replica = parts_->handles.replicas[partition.value].load();
  if (!replica || found.excess().keys().empty())
    return prune_later(partition, !replica);
  pb::ConfigChange change;
  *change.mutable_excess() = found.excess();
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(parts_->context.time.wall()));
  model::pack(config_admin, change, *command);
  // This is an ordinary write, so it waits until all members know its kind.
  self_->request(replica, ask_timeout, api::propose{{}, std::move(command)})
      .then([this, partition](
                const model::outcome&) { prune_later(partition, false); },
            [this, partition](const caf::error& e) {
              spdlog::debug("postponed trimming the config history: {}",
                            api::from_caf(e).message);
              prune_later(partition, true);
            });
}

using housekeeper_ptr = caf::stateful_actor<housekeeper_state>*;

caf::behavior housekeeper(housekeeper_ptr self,
                          const housekeeper_parts& parts) {
  auto& s = self->state;
  s.start(parts);
  return {
      [&s](const look&) { s.look_around(); },
      [&s](const trim& m) { s.trim_history(m.partition); },
      [&s](const prune& m) { s.prune_history(m.partition); },
  };
}

} // namespace

caf::actor spawn_housekeeper(caf::actor_system& system,
                             housekeeper_parts parts) {
  return system.spawn<caf::detached>(housekeeper, std::move(parts));
}

void compact_all(raft::log_store& logs, raft::state_store& tables, node_id self,
                 std::uint64_t partitions) {
  if (const auto done = tables.flush(); !done) {
    spdlog::error("cannot flush the database to disk: {}",
                  done.error().message);
    return;
  }
  for (std::uint64_t p = 0; p <= partitions; ++p) {
    const auto at = tables.applied(partition_id{p});
    if (!at || at->index == log_index{})
      continue;
    const raft::snapshot_meta meta{
        *at, {.voters = {self}, .outgoing = {}, .learners = {}}};
    if (const auto done = logs.compact(partition_id{p}, meta); !done)
      spdlog::error("cannot compact the Raft log of partition {}: {}", p,
                    done.error().message);
  }
}

} // namespace muster::runtime
