#include "protocols/common/calls/lock_calls.hpp"

#include <algorithm>
#include <utility>

#include "actors/api/tallies.hpp"
#include "actors/core/model/lock/domain.hpp"
#include "protocols/common/metrics.hpp"

namespace muster::common {

namespace {

using model::lock_domain;

struct lock_tallies {
  api::tally acquires, acquired, releases, released;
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

void add_lock_metrics(metrics_registry& metrics) {
  const auto show = [&metrics](std::string name, const char* help,
                               const api::tally& value) {
    metrics.add_value(std::move(name), help, "counter",
                      [&value] { return value.get(); });
  };
  const auto& all = counted();
  show("muster_lock_acquires_total", "Attempts to acquire a lock",
       all.acquires);
  show("muster_lock_acquired_total", "Locks acquired", all.acquired);
  show("muster_lock_releases_total", "Attempts to release a lock",
       all.releases);
  show("muster_lock_released_total", "Locks released", all.released);
}

} // namespace muster::common
