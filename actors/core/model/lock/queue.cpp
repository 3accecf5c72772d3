#include "actors/core/model/lock/queue.hpp"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/model/lock/rows.hpp"

namespace muster::model {

namespace {

pb::LockRecord new_waiter(const apply_step& step,
                          const pb::LockChange& change) {
  pb::LockRecord row;
  row.set_space(change.space());
  row.set_key(change.key());
  row.set_type(change.type());
  row.set_owner(change.owner());
  row.set_fence(step.index.value);
  row.set_ttl_ms(lock_domain::waiter_ttl_ms);
  row.set_is_waiter(true);
  return row;
}

} // namespace

lock_queue::lock_queue(state_writer& state, std::string lock)
    : state_(state), lock_(std::move(lock)),
      queue_(lock_queue_table::get(state, lock_).value_or(pb::LockQueue{})) {}

pb::LockRecord lock_queue::first_waiter() const {
  const auto key =
      state_.get(waiters_by_fence::id, key_codec::encode(queue_.waiters(0)));
  auto row = key ? lock_table::get(state_, *key) : std::nullopt;
  if (!row)
    corrupt("a lock's queue lists a waiter that has no row");
  return std::move(*row);
}

bool lock_queue::admits(std::string_view owner) const {
  return queue_.waiters().empty() || first_waiter().owner() == owner;
}

applied lock_queue::join(const apply_step& step, const pb::LockChange& change) {
  const auto key = waiter_key(lock_, change.owner());
  const auto was = lock_table::get(state_, key);
  auto row = was ? *was : new_waiter(step, change);
  if (!was) {
    if (queue_.waiters_size() >= lock_domain::queue_length_max
        || count_locks(state_, "waiting") >= lock_domain::waiters_max)
      return step.refuse(errc::resource_exhausted,
                         "too many waiters: the limit is "
                             + std::to_string(lock_domain::queue_length_max)
                             + " for one lock and "
                             + std::to_string(lock_domain::waiters_max)
                             + " for all locks");
    queue_.add_waiters(row.fence());
    lock_queue_table::put(state_, lock_, queue_);
  }
  row.set_version(step.index.value);
  row.set_connection(change.connection());
  lock_table::put(state_, key, row, was);

  const auto& fences = queue_.waiters();
  row.set_position(static_cast<std::uint32_t>(
      std::find(fences.begin(), fences.end(), row.fence()) - fences.begin()));
  auto out = step.done(0, true);
  out.result.data = to_bytes(row);
  return out;
}

void lock_queue::leave(std::string_view owner) {
  auto& fences = *queue_.mutable_waiters();
  if (fences.empty())
    return;
  const auto key = waiter_key(lock_, owner);
  const auto row = lock_table::get(state_, key);
  if (!row)
    return;
  lock_table::erase(state_, key, *row);
  fences.erase(std::remove(fences.begin(), fences.end(), row->fence()),
               fences.end());
  if (fences.empty())
    lock_queue_table::erase(state_, lock_);
  else
    lock_queue_table::put(state_, lock_, queue_);
  mark_next();
}

void lock_queue::mark_next() {
  if (queue_.waiters().empty())
    return;
  if (const auto lock = lock_table::get(state_, lock_);
      lock && !lock->is_expired())
    return;
  auto first = first_waiter();
  if (first.is_next())
    return;
  first.set_is_next(true);
  lock_table::put(state_, waiter_key(lock_, first.owner()), first);
}

} // namespace muster::model
