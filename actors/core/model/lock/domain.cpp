#include "actors/core/model/lock/domain.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/base/utf8.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/table.hpp"

namespace muster::model {

namespace {

using pb::LockChange;
using pb::LockRecord;

std::vector<std::string> version_of(std::string_view /*key*/,
                                    const LockRecord& row) {
  return {key_codec::encode(row.version())};
}

std::string state_of(std::string_view /*key*/, const LockRecord& row) {
  return row.is_expired() ? "expired" : "held";
}

using locks_by_version = lookup_index<table_id{121}, version_of>;
using locks_by_state = counting_index<table_id{122}, state_of>;
using lock_table =
    table<lock_domain::locks, LockRecord, locks_by_version, locks_by_state>;

std::uint64_t count_held(const state_reader& state) {
  const auto count = state.get(locks_by_state::id, "held");
  return count ? parse_count(*count) : 0;
}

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
  return row;
}

LockRecord renewed(LockRecord row, const LockChange& change) {
  if (change.ttl_ms() != 0)
    row.set_ttl_ms(change.ttl_ms());
  row.set_renewals(row.renewals() + 1);
  return row;
}

applied sweep(const apply_step& step, const LockChange& change) {
  const auto key_at = [&step](std::uint64_t version) {
    return step.state.get(locks_by_version::id, key_codec::encode(version));
  };
  for (const auto version : change.expired())
    if (const auto key = key_at(version))
      if (auto row = lock_table::get(step.state, *key)) {
        row->set_is_expired(true);
        lock_table::put(step.state, *key, *row);
      }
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
    return missing("owner or fence");
  return {};
}

applied lock_domain::apply(const apply_step& step, const LockChange& change) {
  if (change.kind() == LockChange::SWEEP)
    return sweep(step, change);
  const auto key = key_codec::encode(change.space(), change.key());
  const auto was = lock_table::get(step.state, key);
  if (change.kind() == LockChange::ACQUIRE) {
    if (was && !was->is_expired())
      return not_done(step, was);
    if (count_held(step.state) >= held_max)
      return step.refuse(errc::resource_exhausted,
                         std::to_string(held_max)
                             + " locks are already held, which is the limit");
    return hold(step, key, granted(step, change), was);
  }
  if (!was || (change.kind() != LockChange::BREAK && !is_holder(change, *was)))
    return not_done(step, was);
  if (change.kind() == LockChange::RENEW)
    return hold(step, key, renewed(*was, change), was);
  lock_table::erase(step.state, key, *was);
  return step.done(was->fence(), true);
}

void lock_domain::query(const state_reader& state, const pb::LocksRead& request,
                        pb::Locks& output) {
  using key_codec::encode;
  output.set_held(count_held(state));
  const auto limit = std::clamp(request.limit(), 1U, rows_max);
  page<LockRecord> found;
  if (request.has_key()) {
    if (auto row =
            lock_table::get(state, encode(request.space(), request.key())))
      *output.add_rows() = std::move(*row);
  } else if (request.has_from_key()) {
    found =
        lock_table::read(state, encode(request.space()),
                         encode(request.space(), request.from_key()), limit);
  } else if (request.has_after_version()) {
    found = lock_table::read_by<locks_by_version>(
        state, {}, encode(request.after_version() + 1), limit);
  }
  for (auto& each : found.rows)
    *output.add_rows() = std::move(each.second);
}

} // namespace muster::model
