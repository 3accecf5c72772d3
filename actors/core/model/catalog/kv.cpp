#include "actors/core/model/catalog/kv.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/followed_entries.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::catalog {

namespace {

using stored = std::optional<pb::KvRecord>;
using failure = std::optional<op_failure>;

/// Consul's clients rely on tombstones lasting this long.
constexpr std::uint64_t tombstone_ms = 15ULL * 60 * 1'000;
/// This exceeds what accumulates between two purges, so rows do not pile up.
constexpr std::size_t forgotten_at_once = 4'096;

std::string in_quotes(std::string_view text) {
  std::string out = "\"";
  for (const char each : text) {
    if (each == '"' || each == '\\')
      out += '\\';
    out += each;
  }
  return out + '"';
}

op_failure stale(std::string_view doing, const pb::KvOp& op) {
  return {"failed to " + std::string(doing) + " key " + in_quotes(op.key())
          + ", index is stale"};
}

pb::KvRecord wanted(const pb::KvOp& op) {
  pb::KvRecord out;
  out.set_value(op.value());
  out.set_flags(op.flags());
  return out;
}

bool is_same(const pb::KvRecord& a, const pb::KvRecord& b) {
  return a.value() == b.value() && a.flags() == b.flags()
         && a.session() == b.session() && a.lock_index() == b.lock_index();
}

pb::KvRecord write_key(const apply_step& step, const std::string& key,
                       pb::KvRecord record, const stored& was) {
  if (was && is_same(record, *was))
    return *was;
  record.set_create_index(was ? was->create_index() : step.index.value);
  record.set_modify_index(step.index.value);
  kv_table::put(step.state, key, record, was);
  return record;
}

void bury(const apply_step& step, const std::string& key, bool is_tree) {
  const auto older = tombstone_table::get(step.state, key);
  pb::KvTombstone grave;
  grave.set_index(step.index.value);
  grave.set_time_ms(step.time_ms);
  grave.set_is_tree(is_tree || (older && older->is_tree()));
  tombstone_table::put(step.state, key, grave, older);
}

void erase(const apply_step& step, const std::string& key,
           const pb::KvRecord& was) {
  kv_table::erase(step.state, key, was);
  bury(step, key, false);
}

void erase_tree(const apply_step& step, const std::string& prefix) {
  if (kv_table::erase_prefix(step.state, prefix) > 0)
    bury(step, prefix, true);
}

void show(pb::TxnResult& shown, const std::string& key, pb::KvRecord record,
          bool with_value) {
  if (!with_value)
    record.clear_value();
  auto& row = *shown.add_rows();
  row.set_key(key);
  *row.mutable_kv() = std::move(record);
}

/// A lock on the key is kept, but its lock index is reset.
pb::KvRecord set(const apply_step& step, const pb::KvOp& op,
                 const stored& was) {
  auto record = wanted(op);
  if (was)
    record.set_session(was->session());
  return write_key(step, op.key(), std::move(record), was);
}

bool is_delayed(const apply_step& step, const std::string& key) {
  const auto delay = lock_delay_table::get(step.state, key);
  return delay && delay->until_ms() > step.time_ms;
}

failure lock(const apply_step& step, const pb::KvOp& op, const stored& was,
             pb::TxnResult& shown) {
  if (is_delayed(step, op.key()))
    return op_failure{"failed to lock key " + in_quotes(op.key())
                      + " due to lock delay"};
  if (op.session().empty())
    return op_failure{"missing session", false};
  if (!session_table::get(step.state, op.session()))
    return op_failure{"invalid session " + in_quotes(op.session()), false};
  const bool is_held = was && !was->session().empty();
  if (is_held && was->session() != op.session())
    return op_failure{"failed to lock key " + in_quotes(op.key())
                      + ", lock is already held"};
  auto record = wanted(op);
  record.set_session(op.session());
  record.set_lock_index((was ? was->lock_index() : 0) + (is_held ? 0 : 1));
  show(shown, op.key(), write_key(step, op.key(), std::move(record), was),
       false);
  return std::nullopt;
}

failure unlock(const apply_step& step, const pb::KvOp& op, const stored& was,
               pb::TxnResult& shown) {
  if (op.session().empty())
    return op_failure{"missing session", false};
  if (!was || was->session() != op.session())
    return op_failure{"failed to unlock key " + in_quotes(op.key())
                      + ", lock isn't held, or is held by another session"};
  auto record = wanted(op);
  record.set_lock_index(was->lock_index());
  show(shown, op.key(), write_key(step, op.key(), std::move(record), was),
       false);
  return std::nullopt;
}

failure write_if_asked(const apply_step& step, const pb::KvOp& op,
                       const stored& was, pb::TxnResult& shown) {
  const auto known = was ? was->modify_index() : 0;
  switch (op.verb()) {
  case pb::KvOp::CAS:
    if (op.index() != known)
      return stale("set", op);
    [[fallthrough]];
  case pb::KvOp::SET:
    show(shown, op.key(), set(step, op, was), false);
    break;
  case pb::KvOp::DELETE_CAS:
    if (was && op.index() != known)
      return stale("delete", op);
    [[fallthrough]];
  case pb::KvOp::DELETE:
    if (was)
      erase(step, op.key(), *was);
    break;
  default:
    erase_tree(step, op.key());
  }
  return std::nullopt;
}

/// Stops once the result is certain to be refused as too large.
void show_tree(const apply_step& step, const std::string& prefix,
               pb::TxnResult& shown) {
  std::size_t bytes = 0;
  scan_prefix(step.state, kv_table::id, prefix,
              [&](std::string_view key, std::string_view value) {
                show(shown, std::string(key), kv_table::parse(value), true);
                bytes += shown.rows().rbegin()->ByteSizeLong();
                return bytes <= result_bytes_max;
              });
}

/// Returns why a `check-index` or `check-session` fails, or else nullopt.
failure check(const pb::KvOp& op, const stored& was) {
  const auto key = in_quotes(op.key());
  const bool by_index = op.verb() == pb::KvOp::CHECK_INDEX;
  if (!was)
    return op_failure{"failed to check "
                      + std::string(by_index ? "index" : "session") + ", key "
                      + key + " doesn't exist"};
  if (by_index && was->modify_index() != op.index())
    return op_failure{"failed index check for key " + key
                      + ", current modify index "
                      + std::to_string(was->modify_index())
                      + " != " + std::to_string(op.index())};
  if (!by_index && was->session() != op.session())
    return op_failure{"failed session check for key " + key
                      + ", current session " + in_quotes(was->session())
                      + " != " + in_quotes(op.session())};
  return std::nullopt;
}

failure read(const apply_step& step, const pb::KvOp& op, const stored& was,
             pb::TxnResult& shown) {
  switch (op.verb()) {
  case pb::KvOp::GET:
    if (!was)
      return op_failure{"key " + in_quotes(op.key()) + " doesn't exist"};
    [[fallthrough]];
  case pb::KvOp::GET_OR_EMPTY:
    show(shown, op.key(), was.value_or(pb::KvRecord{}), true);
    break;
  case pb::KvOp::GET_TREE:
    show_tree(step, op.key(), shown);
    break;
  case pb::KvOp::CHECK_NOT_EXISTS:
    if (was)
      return op_failure{"key " + in_quotes(op.key()) + " exists"};
    break;
  default:
    if (auto missed = check(op, was))
      return missed;
    show(shown, op.key(), *was, false);
  }
  return std::nullopt;
}

/// Returns the first keys of a time index that are at least `age_ms` old.
std::vector<std::string> older_than(const apply_step& step, table_id index,
                                    std::uint64_t age_ms) {
  std::vector<std::string> out;
  step.state.scan(index, {},
                  [&](std::string_view moment, std::string_view key) {
                    std::uint64_t time_ms = 0;
                    if (!key_codec::take(moment, time_ms))
                      corrupt("a moment's key does not parse");
                    if (time_ms + age_ms > step.time_ms)
                      return false;
                    out.emplace_back(key);
                    return out.size() < forgotten_at_once;
                  });
  return out;
}

} // namespace

std::optional<op_failure> check_followed(const state_reader& state,
                                         const pb::KvOp& op) {
  const auto verb = op.verb();
  const bool is_tree = verb == pb::KvOp::DELETE_TREE;
  if ((verb != pb::KvOp::SET && verb != pb::KvOp::CAS
       && verb != pb::KvOp::DELETE && verb != pb::KvOp::DELETE_CAS && !is_tree)
      || marks_lock(op.flags()))
    return std::nullopt;
  const followed_entries followed(state);
  if (followed.empty())
    return std::nullopt;
  for (const auto& key : is_tree ? keys_below(state, kv_table::id, op.key())
                                 : std::vector{op.key()})
    if (auto reason = followed.refusal_of_key(key))
      // A bridge leaves locks alone.
      if (const auto was = kv_table::get(state, key);
          !was || (was->session().empty() && !marks_lock(was->flags())))
        return op_failure{std::move(*reason), false};
  return std::nullopt;
}

std::optional<op_failure> apply_kv(const apply_step& step, const pb::KvOp& op,
                                   pb::TxnResult& shown) {
  const auto was = kv_table::get(step.state, op.key());
  switch (op.verb()) {
  case pb::KvOp::SET:
  case pb::KvOp::CAS:
  case pb::KvOp::DELETE:
  case pb::KvOp::DELETE_CAS:
  case pb::KvOp::DELETE_TREE:
    return write_if_asked(step, op, was, shown);
  case pb::KvOp::LOCK:
    return lock(step, op, was, shown);
  case pb::KvOp::UNLOCK:
    return unlock(step, op, was, shown);
  case pb::KvOp::GET:
  case pb::KvOp::GET_OR_EMPTY:
  case pb::KvOp::GET_TREE:
  case pb::KvOp::CHECK_INDEX:
  case pb::KvOp::CHECK_SESSION:
  case pb::KvOp::CHECK_NOT_EXISTS:
    return read(step, op, was, shown);
  default:
    return op_failure{"unknown KV operation", false};
  }
}

void free_keys(const apply_step& step, const std::string& session, bool deletes,
               std::uint64_t delay_ms) {
  for (const auto& key : values_below(step.state, keys_by_session::id,
                                      key_codec::encode(session))) {
    const auto was = kv_table::get(step.state, key);
    if (!was)
      corrupt("a session leads to no key");
    if (deletes) {
      erase(step, key, *was);
    } else {
      auto record = *was;
      record.clear_session();
      write_key(step, key, std::move(record), was);
    }
    if (delay_ms == 0)
      continue;
    pb::LockDelayRecord delay;
    delay.set_until_ms(step.time_ms + delay_ms);
    lock_delay_table::put(step.state, key, delay);
  }
}

void forget_old_keys(const apply_step& step) {
  std::uint64_t forgotten = 0;
  for (const auto& key :
       older_than(step, tombstones_by_time::id, tombstone_ms)) {
    const auto grave = tombstone_table::get(step.state, key);
    if (!grave)
      corrupt("a moment leads to no tombstone");
    forgotten = std::max(forgotten, grave->index());
    tombstone_table::erase(step.state, key, *grave);
  }
  if (const auto known = index_table::get(step.state, forgotten_keys);
      forgotten > (known ? known->index() : 0)) {
    pb::IndexRecord upto;
    upto.set_index(forgotten);
    index_table::put(step.state, forgotten_keys, upto);
  }
  for (const auto& key : older_than(step, delays_by_time::id, 0))
    lock_delay_table::erase(step.state, key);
}

} // namespace muster::model::catalog
