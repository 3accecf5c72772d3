#include "protocols/common/calls/lock_calls.hpp"

#include <algorithm>
#include <utility>

#include "actors/api/tallies.hpp"
#include "actors/core/model/lock/timers.hpp"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/metrics.hpp"

namespace muster::common {

namespace {

using model::lock_domain;

constexpr partition_id lock_partition{0};
constexpr milliseconds look_every{100};
constexpr milliseconds ask_timeout{5'000};

struct lock_tallies {
  api::tally held, acquires, acquired, releases, released;
};

lock_tallies& counted() {
  static lock_tallies all;
  return all;
}

void count(pb::LockChange::Kind kind, bool is_done) {
  if (kind == pb::LockChange::RENEW || kind == pb::LockChange::SWEEP)
    return;
  auto& all = counted();
  const bool takes = kind == pb::LockChange::ACQUIRE;
  (takes ? all.acquires : all.releases).add();
  if (is_done)
    (takes ? all.acquired : all.released).add();
}

/// The shell of `lock_timers`. Nodes that do not lead only count the locks.
class lock_keeper {
public:
  explicit lock_keeper(api::node& node) : node_(node) {}

  awaitable<void> look() {
    const auto group = node_.group(lock_partition);
    const bool leads =
        node_.facts().standalone || group.leader == node_.members()->self;
    if (leads != std::exchange(leads_, leads))
      restart_timers();
    const api::request_meta meta{{}, node_.time().steady() + ask_timeout};
    const asker by{node_, meta};
    if (read_at_ != group.applied)
      co_await read_news(by, group.applied);
    while (auto sweep = next_sweep()) {
      const auto done = co_await change_lock(by, std::move(*sweep));
      if (!done)
        break;
      timers_.swept();
    }
  }

private:
  void restart_timers() {
    timers_.restart();
    read_at_.reset();
  }

  std::optional<pb::LockChange> next_sweep() {
    const auto now = node_.time().steady();
    if (timers_.restart_after_outage(now))
      read_at_.reset();
    return timers_.due(now);
  }

  awaitable<void> read_news(asker by, std::uint64_t applied) {
    pb::LocksRead what;
    what.set_limit(lock_domain::rows_max);
    if (leads_)
      what.set_after_version(timers_.heard_up_to());
    const auto news = co_await read_locks(by, std::move(what));
    if (!news)
      co_return;
    timers_.hear(*news, node_.time().steady());
    held_ = api::tally_share(counted().held, news->held());
    if (news->rows_size() < int{lock_domain::rows_max})
      read_at_ = applied;
  }

  api::node& node_;
  model::lock_timers timers_;
  api::tally_share held_;
  bool leads_ = false;
  std::optional<std::uint64_t> read_at_;
};

awaitable<void> keep(api::node& node, std::weak_ptr<const void> wanted) {
  lock_keeper keeper(node);
  const auto pause = actor_bridge::here().open_inbox();
  while (!wanted.expired()) {
    if (node.state() == api::node_state::serving)
      co_await keeper.look();
    co_await pause->wait(node.time().steady() + look_every);
  }
}

} // namespace

std::uint32_t lock_ttl_ms(std::int64_t wanted) noexcept {
  if (wanted < 0)
    return lock_domain::ttl_ms_default;
  return static_cast<std::uint32_t>(
      std::min<std::int64_t>(wanted, lock_domain::ttl_ms_max));
}

awaitable<result<lock_outcome>> change_lock(asker by, pb::LockChange change) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(to_unix_ms(by.node.time().wall()));
  model::pack(lock_domain::number, change, *command);
  const auto done = co_await propose(by, lock_partition, std::move(command));
  lock_outcome out;
  out.is_done = done && done->id != 0;
  count(change.kind(), out.is_done);
  if (!done)
    co_return std::unexpected(done.error());
  if (!done->data.empty() && !out.holder.emplace().ParseFromString(done->data))
    co_return fail(errc::internal, "cannot decode the stored lock holder");
  co_return out;
}

awaitable<result<pb::Locks>> read_locks(asker by, pb::LocksRead what) {
  api::query query{by.meta, lock_partition, {}};
  model::pack(lock_domain::number, what, query.what);
  const auto answer =
      co_await ask(by.node.tables(lock_partition), std::move(query));
  if (!answer)
    co_return std::unexpected(answer.error());
  auto locks = model::unpack<pb::Locks>(lock_domain::number, *answer->what);
  if (!locks)
    co_return fail(errc::internal, "cannot decode the stored lock list");
  co_return std::move(*locks);
}

std::shared_ptr<const void> keep_locks(api::node& node, io_pool& pool,
                                       metrics_registry& metrics) {
  const auto show = [&metrics](std::string name, const char* help,
                               const api::tally& value) {
    const auto* type = name.ends_with("_total") ? "counter" : "gauge";
    metrics.add_value(std::move(name), help, type,
                      [&value] { return value.get(); });
  };
  const auto& all = counted();
  show("muster_locks", "Locks currently held in the cluster", all.held);
  show("muster_lock_acquires_total", "Attempts to acquire a lock",
       all.acquires);
  show("muster_lock_acquired_total", "Locks acquired", all.acquired);
  show("muster_lock_releases_total", "Attempts to release a lock",
       all.releases);
  show("muster_lock_released_total", "Locks released", all.released);
  auto wanted = std::make_shared<const bool>();
  pool.spawn(
      [&node, weak = std::weak_ptr(wanted)] { return keep(node, weak); });
  return wanted;
}

} // namespace muster::common
