#include "protocols/apis/nacos/grpc/lock_waiter.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/model/lock/rows.hpp"
#include "protocols/apis/nacos/codec/lock_types.hpp"
#include "protocols/apis/nacos/grpc/client.hpp"
#include "protocols/apis/nacos/grpc/push.hpp"
#include "protocols/base/async/io_pool.hpp"

namespace muster::nacos::remote {

namespace {

constexpr milliseconds waiter_renewal_interval{model::lock_domain::waiter_ttl_ms
                                               / 3};
/// How long a free lock is reserved for a waiter that has been notified.
constexpr milliseconds lock_reservation{5'000};
/// The SDK loses a notification that arrives before its thread has begun to
/// wait, so it is repeated with a pause that doubles.
constexpr milliseconds first_notification_pause{50};

} // namespace

lock_waiter::lock_waiter(std::shared_ptr<client> connection, api::node& node,
                         std::shared_ptr<frontend::watch_group> watches,
                         pb::LockChange joined, steady_time deadline)
    : connection_(std::move(connection)), node_(node),
      change_(std::move(joined)), deadline_(deadline),
      changes_(std::move(watches)) {
  changes_.watch(frontend::row_selector::one_key(
      frontend::lock_partition, model::lock_domain::locks,
      model::waiter_key(model::lock_key(change_), change_.owner())));
}

std::weak_ptr<lock_waiter>
lock_waiter::start(std::shared_ptr<client> connection, api::node& node,
                   std::shared_ptr<frontend::watch_group> watches,
                   const pb::LockChange& joined, steady_time deadline) {
  const std::shared_ptr<lock_waiter> waiter(new lock_waiter(
      std::move(connection), node, std::move(watches), joined, deadline));
  common::io_pool::spawn_here([waiter] { return waiter->run(); });
  return waiter;
}

void lock_waiter::stop() {
  is_stopped_ = true;
  wake();
}

bool lock_waiter::is_waiting() const {
  return !is_stopped_ && !connection_->ended() && changes_.now() < deadline_;
}

boost::asio::awaitable<void> lock_waiter::run() {
  auto renew_at = changes_.now() + waiter_renewal_interval;
  while (is_waiting()) {
    const bool retries = co_await should_retry();
    if (retries)
      break;
    co_await changes_.wait(std::min(renew_at, deadline_));
    if (is_waiting() && changes_.now() >= renew_at) {
      renew_at = changes_.now() + waiter_renewal_interval;
      // If this keeps failing, the row expires and the SDK joins again.
      std::ignore = co_await propose(pb::LockChange::RENEW_WAIT);
    }
  }
  const auto reserved_until =
      std::min(changes_.now() + lock_reservation, deadline_);
  for (auto pause = first_notification_pause;
       is_waiting() && changes_.now() < reserved_until;
       pause = std::min(2 * pause, lock_reservation)) {
    notify("AVAILABLE");
    co_await changes_.wait(std::min(changes_.now() + pause, reserved_until));
  }
  if (is_stopped_)
    co_return;
  std::ignore = co_await propose(pb::LockChange::CANCEL_WAIT);
  if (!is_stopped_ && changes_.now() >= deadline_)
    notify("TIMEOUT");
}

/// True if it is this waiter's turn, or if it has lost its place.
boost::asio::awaitable<bool> lock_waiter::should_retry() {
  auto query = frontend::lock_query(change_);
  query.set_waiter(change_.owner());
  const frontend::store locks(node_, {}, frontend::lock_partition);
  const auto found = co_await locks.read<model::lock_domain>(
      query, frontend::consistency::local);
  if (!found)
    co_return false;
  co_return found->rows().empty() || found->rows(0).is_next();
}

frontend::store::async<model::outcome>
lock_waiter::propose(pb::LockChange::Kind kind) {
  change_.set_kind(kind);
  return frontend::store(node_, {}, frontend::lock_partition)
      .write<model::lock_domain>(change_);
}

void lock_waiter::notify(std::string_view event) {
  connection_->notify_lock(
      {change_.key(), lock_type_name(change_.type()), change_.owner(), event});
}

} // namespace muster::nacos::remote
