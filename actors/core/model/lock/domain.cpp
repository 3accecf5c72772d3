#include "actors/core/model/lock/domain.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/lock/queue.hpp"
#include "actors/core/model/lock/rows.hpp"

namespace muster::model {

namespace {

using pb::LockChange;
using pb::LockRecord;

bool is_holder(const LockChange& who, const LockRecord& row) {
  return !row.is_expired()
         && (who.owner().empty() || who.owner() == row.owner())
         && (who.fence() == 0 || who.fence() == row.fence());
}

applied not_done(const apply_step& step, const std::optional<LockRecord>& row) {
  auto out = step.done(0, row.has_value());
  if (row && !row->is_expired())
    out.result.data = to_bytes(*row);
  return out;
}

/// Stores the row and restarts its TTL.
applied hold(const apply_step& step, const std::string& key, LockRecord row,
             const std::optional<LockRecord>& was) {
  row.set_version(step.index.value);
  row.set_renewed_ms(step.time_ms);
  lock_table::put(step.state, key, row, was);
  auto out = step.done(row.fence(), was.has_value());
  out.result.data = to_bytes(row);
  return out;
}

LockRecord granted(const apply_step& step, const LockChange& change) {
  LockRecord row;
  row.set_space(change.space());
  row.set_key(change.key());
  row.set_owner(change.owner());
  row.set_fence(step.index.value);
  row.set_ttl_ms(change.ttl_ms());
  row.set_is_expired(change.ttl_ms() == 0);
  row.set_acquired_ms(step.time_ms);
  if (change.type() != pb::LOCK_PLAIN) {
    row.set_type(change.type());
    row.set_holds(1);
    row.set_connection(change.connection());
    row.set_first_connection(change.connection());
  }
  return row;
}

LockRecord renewed(LockRecord row, const LockChange& change) {
  if (change.ttl_ms() != 0)
    row.set_ttl_ms(change.ttl_ms());
  row.set_renewals(row.renewals() + 1);
  row.set_connection(change.connection());
  return row;
}

/// A request can arrive twice, or take effect although its client got an error.
/// The client's count therefore wins, if its connection has seen every request
/// for this grant.
std::uint32_t holds_before(const LockChange& change, const LockRecord& row) {
  return change.has_client_holds()
                 && change.connection() == row.first_connection()
             ? change.client_holds()
             : row.holds();
}

applied acquire_lock(const apply_step& step, const LockChange& change,
                     const std::optional<LockRecord>& was) {
  const auto key = lock_key(change);
  if (was && change.type() != pb::LOCK_PLAIN && is_holder(change, *was)) {
    const auto holds = holds_before(change, *was);
    if (holds == 0 || change.type() == pb::LOCK_REENTRANT) {
      auto row = renewed(*was, change);
      row.set_holds(holds + 1);
      return hold(step, key, std::move(row), was);
    }
  }
  lock_queue queue(step.state, key);
  if ((was && !was->is_expired()) || !queue.admits(change.owner()))
    return change.waits() ? queue.join(step, change) : not_done(step, was);
  if (count_locks(step.state, "held") >= lock_domain::held_max)
    return step.refuse(errc::resource_exhausted,
                       std::to_string(lock_domain::held_max)
                           + " locks are already held, which is the limit");
  auto out = hold(step, key, granted(step, change), was);
  queue.leave(change.owner());
  return out;
}

applied release_lock(const apply_step& step, const LockChange& change,
                     const LockRecord& was) {
  const auto key = lock_key(change);
  if (const auto holds = holds_before(change, was);
      holds > 1 && change.kind() == LockChange::RELEASE
      && !change.connection().empty()) {
    auto row = was;
    row.set_holds(holds - 1);
    row.set_connection(change.connection());
    return hold(step, key, std::move(row), was);
  }
  lock_table::erase(step.state, key, was);
  lock_queue(step.state, key).mark_next();
  return step.done(was.fence(), true);
}

applied change_wait(const apply_step& step, const LockChange& change) {
  const auto key = waiter_key(lock_key(change), change.owner());
  const auto waiter = lock_table::get(step.state, key);
  if (!waiter
      || (!change.connection().empty()
          && change.connection() != waiter->connection()))
    return step.done(0, false);
  if (change.kind() == LockChange::RENEW_WAIT)
    return hold(step, key, *waiter, waiter);
  lock_queue(step.state, lock_key(change)).leave(change.owner());
  return step.done(waiter->fence(), true);
}

void expire_lock_row(state_writer& state, LockRecord row) {
  lock_queue queue(state, lock_key(row));
  if (row.is_waiter())
    return queue.leave(row.owner());
  row.set_is_expired(true);
  lock_table::put(state, lock_key(row), row);
  queue.mark_next();
}

/// The next page starts after a key, so a page has all types of its last key.
void complete_last_key(const state_reader& state, page<LockRecord>& found) {
  if (found.rows.empty() || found.next.empty())
    return;
  auto last = found.rows.back().second;
  for (int type = last.type() + 1; type <= pb::LockType_MAX; ++type) {
    last.set_type(static_cast<pb::LockType>(type));
    if (auto row = lock_table::get(state, lock_key(last)))
      found.rows.emplace_back(lock_key(last), std::move(*row));
  }
}

applied sweep(const apply_step& step, const LockChange& change) {
  const auto key_at = [&step](std::uint64_t version) {
    return step.state.get(locks_by_version::id, key_codec::encode(version));
  };
  for (const auto version : change.expired())
    if (const auto key = key_at(version))
      if (auto row = lock_table::get(step.state, *key))
        expire_lock_row(step.state, std::move(*row));
  for (const auto version : change.forgotten())
    if (const auto key = key_at(version))
      lock_table::erase(step.state, *key);
  return step.done(0, false);
}

} // namespace

result<void> lock_domain::check(const LockChange& change) {
  const auto kind = change.kind();
  if (!LockChange::Kind_IsValid(kind))
    return missing("lock operation");
  if (kind != LockChange::SWEEP && change.space().empty())
    return missing("namespace");
  for (const auto* name : {&change.space(), &change.key(), &change.owner()})
    if (name->size() > name_bytes_max || !is_utf8(*name))
      return fail(errc::invalid_argument,
                  "a lock's namespace, key and owner must be UTF-8 of at most "
                      + std::to_string(name_bytes_max) + " bytes");
  if ((kind == LockChange::RENEW || kind == LockChange::RELEASE)
      && change.owner().empty() && change.fence() == 0)
    return missing("owner or fenceToken");
  const bool is_plain = change.type() == pb::LOCK_PLAIN;
  if (!pb::LockType_IsValid(change.type())
      || (is_plain
          && (kind > LockChange::SWEEP || change.waits()
              || !change.connection().empty())))
    return missing("lock type");
  if (!is_plain && kind != LockChange::RELEASE && change.owner().empty())
    return missing("owner");
  return {};
}

applied lock_domain::apply(const apply_step& step, const LockChange& change) {
  if (change.kind() == LockChange::SWEEP)
    return sweep(step, change);
  if (change.kind() == LockChange::RENEW_WAIT
      || change.kind() == LockChange::CANCEL_WAIT)
    return change_wait(step, change);
  const auto key = lock_key(change);
  const auto was = lock_table::get(step.state, key);
  if (change.kind() == LockChange::ACQUIRE)
    return acquire_lock(step, change, was);
  if (!was || (change.kind() != LockChange::BREAK && !is_holder(change, *was)))
    return not_done(step, was);
  if (change.kind() == LockChange::RENEW)
    return hold(step, key, renewed(*was, change), was);
  if (change.kind() == LockChange::DISCONNECT
      && change.connection() != was->connection())
    return not_done(step, was);
  return release_lock(step, change, *was);
}

void lock_domain::query(const state_reader& state, const pb::LocksRead& request,
                        pb::Locks& output) {
  using key_codec::encode;
  output.set_held(count_locks(state, "held"));
  const auto limit = std::clamp(request.limit(), 1U, rows_max);
  page<LockRecord> found;
  if (request.has_key()) {
    auto key = lock_key(request);
    if (!request.waiter().empty())
      key = waiter_key(key, request.waiter());
    if (auto row = lock_table::get(state, key))
      *output.add_rows() = std::move(*row);
  } else if (request.has_from_key()) {
    found =
        lock_table::read(state, encode(request.space()),
                         encode(request.space(), request.from_key()), limit);
    complete_last_key(state, found);
  } else if (request.has_after_version()) {
    found = lock_table::read_by<locks_by_version>(
        state, {}, encode(request.after_version() + 1), limit);
  }
  for (auto& each : found.rows)
    *output.add_rows() = std::move(each.second);
}

} // namespace muster::model
