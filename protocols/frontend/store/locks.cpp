#include "protocols/frontend/store/locks.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "actors/api/tallies.hpp"
#include "actors/core/model/lock/domain.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/store/node_calls.hpp"

namespace muster::frontend {

namespace {

using model::lock_domain;

struct lock_counters {
  api::tally acquires, acquired, releases, released;
};

lock_counters& counted() {
  static lock_counters all;
  return all;
}

void count(pb::LockChange::Kind kind, bool is_done) {
  if (kind == pb::LockChange::RENEW || kind == pb::LockChange::CANCEL_WAIT)
    return;
  auto& all = counted();
  const bool takes = kind == pb::LockChange::ACQUIRE;
  (takes ? all.acquires : all.releases).add();
  if (is_done)
    (takes ? all.acquired : all.released).add();
}

} // namespace

std::uint32_t lock_ttl_ms(std::int64_t requested) noexcept {
  if (requested < 0)
    return lock_domain::ttl_ms_default;
  return static_cast<std::uint32_t>(
      std::min<std::int64_t>(requested, lock_domain::ttl_ms_max));
}

pb::LocksRead lock_query(const pb::LockChange& change) {
  pb::LocksRead query;
  query.set_space(change.space());
  query.set_key(change.key());
  query.set_type(change.type());
  return query;
}

store::async<lock_outcome> change_lock(common::call_scope by,
                                       pb::LockChange change) {
  const store locks(by.node, by.meta, lock_partition);
  const auto done = co_await locks.write<lock_domain>(change);
  lock_outcome out;
  out.is_done = done && done->id != 0;
  count(change.kind(), out.is_done);
  MUSTER_CO_TRY(done);
  if (!done->data.empty() && !out.holder.emplace().ParseFromString(done->data))
    co_return fail(errc::internal, "cannot decode the stored lock holder");
  if (out.holder && out.holder->is_waiter())
    out.waiter.swap(out.holder);
  co_return out;
}

store::async<pb::Locks> read_locks(common::call_scope by,
                                   const pb::LocksRead& query,
                                   consistency level) {
  return store(by.node, by.meta, lock_partition)
      .read<lock_domain>(query, level, "cannot decode the stored lock list");
}

void add_lock_metrics(common::metrics_registry& metrics) {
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

} // namespace muster::frontend
