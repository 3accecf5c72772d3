#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <doctest/doctest.h>

#include "actors/core/model/catalog/changes.hpp"
#include "actors/core/model/catalog/kv.hpp"
#include "actors/core/model/catalog/sessions.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "tests/harness/support/map_state.hpp"

/// The tables of hosts, sessions and keys, and short names for what changes
/// them.
namespace muster::test {

namespace catalog = model::catalog;
using verb = pb::KvOp;

inline pb::TxnOp kv_op(pb::KvOp::Verb what, const std::string& key,
                       const std::string& value = {},
                       const std::string& session = {},
                       std::uint64_t index = 0) {
  pb::TxnOp out;
  auto& op = *out.mutable_kv();
  op.set_verb(what);
  op.set_key(key);
  op.set_value(value);
  op.set_session(session);
  op.set_index(index);
  return out;
}

struct catalog_tables {
  map_state state;
  std::uint64_t index = 0;
  std::uint64_t now_ms = 1'000'000;

  /// Where the next command stands in the log.
  model::apply_step next() {
    return {now_ms, partition_id{0}, log_index{++index}, state};
  }

  template <class... Op>
  pb::TxnResult txn(const Op&... ops) {
    pb::Txn all;
    (..., (*all.add_ops() = ops));
    return catalog::apply_txn(next(), all);
  }
  /// Empty: done.
  std::string kv(pb::KvOp::Verb what, const std::string& key,
                 const std::string& value = {}, const std::string& session = {},
                 std::uint64_t at = 0) {
    const auto done = txn(kv_op(what, key, value, session, at));
    return done.failures().empty() ? "" : done.failures(0).why();
  }
  std::optional<pb::KvRecord> read(const std::string& key) const {
    return catalog::kv_table::get(state, key);
  }
  std::uint64_t newest(std::string_view group) const {
    const auto known = catalog::index_table::get(state, group);
    return known ? known->index() : 0;
  }

  model::outcome host(const std::string& name,
                      const std::string& address = "10.0.0.1",
                      const std::string& id = {}) {
    pb::Registration what;
    what.mutable_host()->set_name(name);
    what.mutable_host()->set_address(address);
    what.mutable_host()->set_id(id);
    return catalog::register_all(next(), what).result;
  }
  model::outcome service(const std::string& host, const std::string& id,
                         const std::string& name) {
    pb::Registration what;
    what.mutable_host()->set_name(host);
    what.set_keeps_host(true);
    auto& one = *what.add_services();
    one.set_id(id);
    one.set_name(name);
    return catalog::register_all(next(), what).result;
  }
  model::outcome check(const std::string& host, const std::string& id,
                       pb::CheckRecord::Status status,
                       const std::string& service = {}) {
    pb::Registration what;
    what.mutable_host()->set_name(host);
    what.set_keeps_host(true);
    auto& one = *what.add_checks();
    one.set_id(id);
    one.set_status(status);
    one.set_service_id(service);
    return catalog::register_all(next(), what).result;
  }
  model::outcome gone(const std::string& host, const std::string& service = {},
                      const std::string& check = {}) {
    pb::Deregistration what;
    what.set_host(host);
    what.set_service_id(service);
    what.set_check_id(check);
    return catalog::deregister(next(), what).result;
  }

  model::outcome session(const std::string& id, const std::string& host,
                         std::uint64_t delay_ms = 0, bool deletes = false,
                         const std::string& check = {}) {
    pb::SessionCreate what;
    what.set_id(id);
    auto& record = *what.mutable_record();
    record.set_host(host);
    record.set_lock_delay_ns(delay_ms * 1'000'000);
    record.set_behavior(deletes ? pb::SessionRecord::DELETE
                                : pb::SessionRecord::RELEASE);
    if (!check.empty())
      record.add_host_checks(check);
    return catalog::create_session(next(), what).result;
  }
  model::outcome end(const std::string& id) {
    pb::SessionEnd what;
    what.set_id(id);
    return catalog::end_session(next(), what).result;
  }
  bool lives(const std::string& session) const {
    return catalog::session_table::get(state, session).has_value();
  }
};

} // namespace muster::test
