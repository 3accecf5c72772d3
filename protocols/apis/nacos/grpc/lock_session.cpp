#include "protocols/apis/nacos/grpc/lock_session.hpp"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/api/node.hpp"
#include "actors/api/readiness.hpp"
#include "actors/core/model/lock/rows.hpp"
#include "actors/core/model/lock/timers.hpp"
#include "protocols/apis/nacos/grpc/client.hpp"
#include "protocols/apis/nacos/grpc/lock_waiter.hpp"
#include "protocols/base/async/io_pool.hpp"

namespace muster::nacos::remote {

namespace {

/// The SDK renews a lock with the default TTL every 10 seconds. After a longer
/// gap, it may have left because this node was paused or unreachable.
constexpr milliseconds renewal_overdue_after{12'000};

/// The SDK names a thread `UUID:ID`. A thread has one request at a time,
/// whereas an application can share an owner of its own among threads.
bool is_sdk_thread(std::string_view owner) {
  constexpr std::size_t uuid_length = 36;
  return owner.find(':') == uuid_length && std::ranges::count(owner, '-') == 4;
}

std::string claim_key(const pb::LockChange& change) {
  return model::waiter_key(model::lock_key(change), change.owner());
}

boost::asio::awaitable<void>
release_abandoned(api::node& node, std::vector<pb::LockChange> changes) {
  for (auto& change : changes) {
    change.set_kind(pb::LockChange::DISCONNECT);
    const auto meta = frontend::with_timeout(node);
    const common::call_scope scope{node, meta};
    const auto done = co_await frontend::change_lock(scope, std::move(change));
    // The remaining locks expire.
    if (!done)
      break;
  }
}

} // namespace

lock_session::lock_session(client& connection, api::node& node,
                           std::shared_ptr<frontend::watch_group> watches)
    : connection_(connection), node_(node), watches_(std::move(watches)) {}

void lock_session::prepare(pb::LockChange& change) {
  const auto kind = change.kind();
  // A client can cancel a wait that it began on an earlier connection.
  if (kind != pb::LockChange::CANCEL_WAIT)
    change.set_connection(connection_.info().connection_id);
  const auto found = claims_.find(claim_key(change));
  const bool is_known = found != claims_.end();
  const bool acquires = kind == pb::LockChange::ACQUIRE;
  if (is_known && (acquires || kind == pb::LockChange::CANCEL_WAIT))
    if (const auto waiter = found->second.waiter.lock())
      waiter->stop();
  // A release without holds is the SDK's retry of one that failed.
  const auto holds = is_known ? found->second.holds : 0;
  if (is_sdk_thread(change.owner()) && (acquires || holds > 0))
    change.set_client_holds(holds);
}

void lock_session::record(const pb::LockChange& change,
                          const result<frontend::lock_outcome>& outcome,
                          milliseconds wait) {
  const auto kind = change.kind();
  const bool is_renewal = kind == pb::LockChange::RENEW;
  if (kind == pb::LockChange::CANCEL_WAIT
      || (is_renewal && !(outcome && outcome->is_done)))
    return;
  if (!outcome) {
    // The SDK gives up all its holds after a failed release.
    if (const auto found = claims_.find(claim_key(change));
        found != claims_.end() && kind == pb::LockChange::RELEASE)
      found->second.holds = 0;
    return;
  }
  const auto now = node_.time().steady();
  forget_expired(now);
  const auto [entry, is_new] = claims_.try_emplace(claim_key(change));
  auto& known = entry->second;
  if (outcome->waiter) {
    // The holder of a non-reentrant lock can be waiting for itself.
    if (change.type() == pb::LOCK_REENTRANT)
      known.holds = 0;
    if (const auto earlier = known.waiter.lock())
      earlier->stop();
    known.waiter = lock_waiter::start(connection_.shared_from_this(), node_,
                                      watches_, change, now + wait);
  } else if (outcome->holder && outcome->holder->owner() == change.owner()) {
    if (is_new || !is_renewal)
      known.holds = outcome->holder->holds();
    known.confirmed_at = now;
    known.change = change;
    known.change.set_ttl_ms(outcome->holder->ttl_ms());
    known.forget_at = now + milliseconds{outcome->holder->ttl_ms()}
                      + model::lock_timers::kept_for;
  } else {
    known.holds = 0;
    known.forget_at = now;
  }
}

void lock_session::close() {
  const auto now = node_.time().steady();
  const bool has_left = !connection_.may_have_moved(now)
                        && node_.state() == api::node_state::serving
                        && !api::is_closed(node_);
  std::vector<pb::LockChange> abandoned;
  for (auto& [key, known] : std::exchange(claims_, {})) {
    if (const auto waiter = known.waiter.lock())
      waiter->wake();
    const bool is_overdue =
        known.change.ttl_ms() == model::lock_domain::ttl_ms_default
        && now - known.confirmed_at > renewal_overdue_after;
    if (has_left && known.holds > 0 && !is_overdue)
      abandoned.push_back(std::move(known.change));
  }
  if (!abandoned.empty())
    common::io_pool::spawn_here([&node = node_, all = std::move(abandoned)] {
      return release_abandoned(node, all);
    });
}

/// Runs when the map has doubled, so its cost per request is constant.
void lock_session::forget_expired(steady_time now) {
  if (claims_.size() < next_cleanup_size_)
    return;
  std::erase_if(claims_, [now](const auto& entry) {
    return entry.second.forget_at <= now && entry.second.waiter.expired();
  });
  next_cleanup_size_ = 2 * claims_.size();
}

} // namespace muster::nacos::remote
