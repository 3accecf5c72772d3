#include "actors/runtime/node/store_recovery.hpp"

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/errors.hpp"
#include "actors/core/base/backoff.hpp"
#include "actors/core/cluster/damage_tracker.hpp"
#include "actors/runtime/node/supervisor.hpp"

namespace muster::runtime {

namespace {

/// The actor's own retry timer.
struct try_stores {};
/// The stores have found damage, or a repair has to be checked.
struct check_damage {
  /// The number of the timer, or 0 for a report from the stores.
  std::uint64_t timer = 0;
};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::try_stores)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::check_damage)

namespace muster::runtime {

namespace {

constexpr milliseconds longest_wait{2'000};
constexpr milliseconds compaction_plan_timeout{5'000};

/// Returns the error for clients. The details are in the log.
error refusal_for(const error& why) {
  return {errc::unavailable,
          why.code == errc::resource_exhausted
              ? "this node cannot accept writes: its disk is full"
              : "this node cannot accept writes: its disk reports errors"};
}

api::replica_actor::behavior_type write_rejecter(const error& why) {
  return {
      [why](const api::propose&) -> caf::result<model::outcome> {
        return api::to_caf(why);
      },
      [why](const api::read_barrier&) -> caf::result<log_index> {
        return api::to_caf(why);
      },
  };
}

class store_recovery_state {
public:
  static inline const char* name = "store_keeper";

  explicit store_recovery_state(caf::event_based_actor* self) : self_(self) {}

  void start(store_recovery_deps parts);
  void repair(const check_damage& m);
  void on_stopped();
  void try_now();
  void end();

private:
  steady_time now() const { return parts_->time.steady(); }
  void tell_supervisor(auto what) {
    if (const auto to = parts_->handles.supervisor.load())
      self_->send(to, what);
  }
  void refuse(std::optional<error> why);
  cluster::damage_tracker::replica_facts replica_facts() const;
  void inspect();
  void give_up(const error& why);

  caf::event_based_actor* self_;
  std::optional<store_recovery_deps> parts_;
  bool trying_ = false;
  steady_time stopped_at_{};
  std::string last_reason_;
  backoff delay_{longest_wait};
  /// Null if the stores cannot be repaired.
  cluster::repairable_stores* repairable_ = nullptr;
  cluster::damage_tracker damage_;
  std::uint64_t timer_ = 0;
  cluster::compaction_limits limits_;
  std::size_t limits_awaited_ = 0;
  bool has_given_up_ = false;
};

void store_recovery_state::start(store_recovery_deps parts) {
  parts_.emplace(std::move(parts));
  repairable_ = dynamic_cast<cluster::repairable_stores*>(&parts_->stores);
  if (repairable_ == nullptr)
    return;
  repairable_->when_damaged([address = self_->address()] {
    if (const auto self = caf::actor_cast<caf::actor>(address))
      caf::anon_send(self, check_damage{});
  });
  self_->send(self_, check_damage{});
}

cluster::damage_tracker::replica_facts
store_recovery_state::replica_facts() const {
  cluster::damage_tracker::replica_facts out;
  const auto& all = parts_->handles.figures.partitions;
  for (std::uint64_t number = 0; number < all.size(); ++number) {
    if (all[number].rebuilding.get() != 0)
      out.rebuilding.emplace(number);
    // Without a leader, the list of voters may be outdated.
    if (const auto voters = all[number].voters.load();
        voters && voters->size() == 1 && all[number].leads.get() != 0)
      out.sole_voter.emplace(number);
  }
  return out;
}

/// Damaged entries that are applied need no other member. Only a running
/// replica knows the configuration that their compaction has to record.
void store_recovery_state::repair(const check_damage& m) {
  if (has_given_up_ || limits_awaited_ > 0
      || (m.timer != 0 && m.timer != timer_))
    return;
  const auto on_response = [this] {
    if (--limits_awaited_ == 0)
      inspect();
  };
  for (const auto& [partition, applied] : repairable_->prepare_log_repair()) {
    const auto replica = parts_->handles.replicas[partition.value].load();
    if (!replica)
      continue;
    ++limits_awaited_;
    self_->request(replica, compaction_plan_timeout, plan_cut{applied, 0})
        .then(
            [this, on_response, partition](const raft::snapshot_meta& limit) {
              limits_.emplace(partition, limit);
              on_response();
            },
            [on_response](const caf::error&) { on_response(); });
  }
  if (limits_awaited_ == 0)
    inspect();
}

void store_recovery_state::inspect() {
  const auto stores = repairable_->inspect(std::exchange(limits_, {}));
  auto next = damage_.update(stores, replica_facts(), now());
  if (next.fatal) {
    give_up(*next.fatal);
    return;
  }
  if (next.is_new)
    spdlog::error("found damaged data: {}", next.warning);
  else if (next.is_repaired)
    spdlog::warn("the damaged data has been repaired; check the disk");
  if (next.is_repaired && !stores.kept_in.empty())
    if (const auto done = repairable_->delete_kept_copies(); !done)
      spdlog::warn("{}", done.error().message);
  repairable_->set_damage_warning(std::move(next.warning));
  for (const auto partition : next.rebuild)
    tell_supervisor(rebuild_group{partition, "its data is damaged"});
  if (next.next_poll)
    self_->delayed_send(self_, *next.next_poll, check_damage{++timer_});
}

void store_recovery_state::give_up(const error& why) {
  if (!std::exchange(has_given_up_, true) && parts_->lost)
    parts_->lost(why);
}

/// Starts a new refuser for the reason, or removes it if there is no reason.
void store_recovery_state::refuse(std::optional<error> why) {
  auto& cell = parts_->handles.write_rejecter;
  const auto old = cell.load();
  cell.store(why ? self_->system().spawn(write_rejecter, refusal_for(*why))
                 : api::replica_actor{});
  if (old)
    self_->send_exit(old, caf::exit_reason::user_shutdown);
}

void store_recovery_state::on_stopped() {
  const auto why = parts_->stores.failure();
  if (trying_ || !why)
    return;
  trying_ = true;
  stopped_at_ = now();
  last_reason_ = why->message;
  spdlog::critical("storage has stopped; this node refuses writes until the "
                   "disk is writable again: {}",
                   why->message);
  parts_->handles.figures.stores_stopped.set(1);
  refuse(why);
  tell_supervisor(stores_stopped{});
  self_->delayed_send(self_, delay_.died(now()), try_stores{});
}

void store_recovery_state::try_now() {
  delay_.started(now());
  const auto done = parts_->stores.recover();
  if (done) {
    trying_ = false;
    delay_.started(now());
    spdlog::warn(
        "storage works again after {} ms",
        std::chrono::duration_cast<milliseconds>(now() - stopped_at_).count());
    parts_->handles.figures.stores_stopped.set(0);
    tell_supervisor(stores_recovered{});
    refuse({});
    return;
  }
  const auto& why = done.error();
  if (std::exchange(last_reason_, why.message) != why.message)
    spdlog::error("cannot resume storage yet: {}", why.message);
  if (why.code == errc::data_loss || why.code == errc::failed_precondition) {
    give_up(why);
    return;
  }
  self_->delayed_send(self_, delay_.died(now()), try_stores{});
}

void store_recovery_state::end() {
  if (repairable_ != nullptr)
    repairable_->when_damaged(nullptr);
  refuse({});
}

using store_recovery_ptr = caf::stateful_actor<store_recovery_state>*;

caf::behavior store_recovery(store_recovery_ptr self,
                             const store_recovery_deps& parts) {
  auto& s = self->state;
  s.start(parts);
  self->set_exit_handler([self, &s](const caf::exit_msg& m) {
    s.end();
    self->quit(m.reason);
  });
  return {
      [&s](store_stopped) { s.on_stopped(); },
      [&s](const check_damage& m) { s.repair(m); },
      [&s](try_stores) { s.try_now(); },
  };
}

} // namespace

caf::actor spawn_store_recovery(caf::actor_system& system,
                                store_recovery_deps deps) {
  return system.spawn<caf::detached>(store_recovery, std::move(deps));
}

} // namespace muster::runtime
