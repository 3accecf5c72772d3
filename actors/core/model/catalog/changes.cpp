#include "actors/core/model/catalog/changes.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include <google/protobuf/io/coded_stream.h>

#include "actors/core/model/catalog/hosts.hpp"
#include "actors/core/model/catalog/kv.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/draft_state.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::catalog {

namespace {

using failure = std::optional<op_failure>;

/// What a row or failure adds to the serialized result: tag, length and bytes.
std::size_t bytes_in_result(const google::protobuf::MessageLite& one) {
  const auto bytes = one.ByteSizeLong();
  return 1 + google::protobuf::io::CodedOutputStream::VarintSize64(bytes)
         + bytes;
}

apply_step on_draft(const apply_step& step, draft_state& draft) {
  return {step.time_ms, step.partition, step.index, draft};
}

/// Adapts the rows of one kind for use in transactions.
struct host_rows {
  using table = host_table;
  static std::string name(const pb::HostRecord& r) {
    return "node \"" + r.name() + '"';
  }
  static std::string key(const pb::HostRecord& r) {
    return key_codec::encode(lower(r.name()));
  }
  static refusal put(const apply_step& step, const pb::HostRecord& r) {
    return put_host(step, r);
  }
  static void erase(const apply_step& step, const pb::HostRecord& r) {
    erase_host(step, r.name());
  }
  static void show(pb::TxnResult::Row& row, pb::HostRecord r) {
    *row.mutable_host() = std::move(r);
  }
};

struct service_rows {
  using table = service_table;
  static std::string name(const pb::HostedServiceRecord& r) {
    return "service \"" + r.id() + "\" on node \"" + r.host() + '"';
  }
  static std::string key(const pb::HostedServiceRecord& r) {
    return on_host(r.host(), r.id());
  }
  static refusal put(const apply_step& step, const pb::HostedServiceRecord& r) {
    return put_service(step, r);
  }
  static void erase(const apply_step& step, const pb::HostedServiceRecord& r) {
    erase_service(step, r.host(), r.id());
  }
  static void show(pb::TxnResult::Row& row, pb::HostedServiceRecord r) {
    *row.mutable_service() = std::move(r);
  }
};

struct check_rows {
  using table = check_table;
  static std::string name(const pb::CheckRecord& r) {
    return "check \"" + r.id() + "\" on node \"" + r.host() + '"';
  }
  static std::string key(const pb::CheckRecord& r) {
    return on_host(r.host(), r.id());
  }
  static refusal put(const apply_step& step, const pb::CheckRecord& r) {
    auto why = put_check(step, r);
    // A check is refused only for a missing host or service. For the service,
    // Consul uses a different message here than for a registration.
    if (why && host_table::get(step.state, key_codec::encode(lower(r.host()))))
      why = "Missing service registration";
    return why;
  }
  static void erase(const apply_step& step, const pb::CheckRecord& r) {
    erase_check(step, r.host(), r.id());
  }
  static void show(pb::TxnResult::Row& row, pb::CheckRecord r) {
    *row.mutable_check() = std::move(r);
  }
};

template <class Rows, class Op>
failure apply_row(const apply_step& step, const Op& op, pb::TxnResult& shown) {
  const auto& record = op.record();
  const auto key = Rows::key(record);
  const auto was = Rows::table::get(step.state, key);
  const auto known = was ? was->modify_index() : 0;
  const bool is_stale = record.modify_index() != known;
  switch (op.verb()) {
  case pb::ROW_CAS:
    if (is_stale)
      return op_failure{"failed to set " + Rows::name(record)
                        + ", index is stale"};
    [[fallthrough]];
  case pb::ROW_SET:
    if (auto why = Rows::put(step, record))
      return op_failure{std::move(*why), false};
    break;
  case pb::ROW_DELETE_CAS:
    if (is_stale)
      return op_failure{"failed to delete " + Rows::name(record)
                        + ", index is stale"};
    [[fallthrough]];
  case pb::ROW_DELETE:
    Rows::erase(step, record);
    return std::nullopt;
  case pb::ROW_GET:
    if (!was)
      return op_failure{Rows::name(record) + " doesn't exist"};
    break;
  default:
    return op_failure{"unknown operation", false};
  }
  Rows::show(*shown.add_rows(), *Rows::table::get(step.state, key));
  return std::nullopt;
}

failure apply_op(const apply_step& step, const pb::TxnOp& op,
                 pb::TxnResult& shown) {
  switch (op.what_case()) {
  case pb::TxnOp::kKv:
    if (auto refused = check_followed(step.state, op.kv()))
      return refused;
    return apply_kv(step, op.kv(), shown);
  case pb::TxnOp::kHost:
    return apply_row<host_rows>(step, op.host(), shown);
  case pb::TxnOp::kService:
    return apply_row<service_rows>(step, op.service(), shown);
  case pb::TxnOp::kCheck:
    return apply_row<check_rows>(step, op.check(), shown);
  default:
    return std::nullopt;
  }
}

/// Deletes the service's checks that the registration does not include.
void erase_other_checks(const apply_step& step, const pb::Registration& what) {
  const auto is_sent = [&](const pb::CheckRecord& check) {
    return std::ranges::any_of(what.checks(), [&](const pb::CheckRecord& one) {
      return one.id() == check.id();
    });
  };
  const auto& host = what.host().name();
  std::set<std::string> others;
  for (const auto& service : what.services())
    for (const auto& check : checks_about(step.state, host, service.id()))
      if (!is_sent(check))
        others.insert(check.id());
  for (const auto& id : others)
    erase_check(step, host, id);
}

refusal put_all(const apply_step& step, const pb::Registration& what) {
  const auto key = key_codec::encode(lower(what.host().name()));
  if (!what.keeps_host() || !step.state.get(host_table::id, key))
    if (auto why = put_host(step, what.host()))
      return why;
  for (auto service : what.services()) {
    service.set_host(what.host().name());
    if (auto why = put_service(step, std::move(service)))
      return why;
  }
  if (what.replaces_checks())
    erase_other_checks(step, what);
  for (auto check : what.checks()) {
    check.set_host(what.host().name());
    if (auto why = put_check(step, std::move(check), what.keeps_status()))
      return why;
  }
  return std::nullopt;
}

} // namespace

pb::TxnResult apply_txn(const apply_step& step, const pb::Txn& txn,
                        at_read_limit then) {
  draft_state draft(step.state);
  const auto inner = on_draft(step, draft);
  pb::TxnResult out;
  std::size_t row_bytes = 0;
  std::size_t failure_bytes = 0;
  for (int at = 0; at < txn.ops_size(); ++at) {
    const auto first_new = out.rows_size();
    auto failed = apply_op(inner, txn.ops(at), out);
    for (int row = first_new; row < out.rows_size(); ++row)
      row_bytes += bytes_in_result(out.rows(row));
    const bool is_too_large = row_bytes + failure_bytes > result_bytes_max;
    if (is_too_large) {
      failed = op_failure{"the transaction reads more than 16 MiB", false};
      out.clear_rows();
      row_bytes = 0;
    }
    if (failed) {
      auto& one = *out.add_failures();
      one.set_op(static_cast<std::uint32_t>(at));
      one.set_why(std::move(failed->why));
      one.set_is_condition(failed->is_condition);
      failure_bytes += bytes_in_result(one);
    }
    if (is_too_large && then == at_read_limit::stops)
      break;
  }
  if (out.failures_size() > 0)
    out.clear_rows();
  else
    draft.write_to(step.state);
  return out;
}

applied register_all(const apply_step& step, const pb::Registration& command) {
  draft_state draft(step.state);
  if (auto why = put_all(on_draft(step, draft), command))
    return step.refuse(errc::failed_precondition, std::move(*why));
  draft.write_to(step.state);
  return step.done(0, false);
}

applied deregister(const apply_step& step, const pb::Deregistration& command) {
  const auto& host = command.host();
  if (!command.if_critical().empty()) {
    const auto check =
        check_table::get(step.state, on_host(host, command.if_critical()));
    if (!check || check->status() != pb::CheckRecord::CRITICAL)
      return step.done(0, false);
  }
  if (command.service_id().empty() && command.check_id().empty())
    return step.done(0, erase_host(step, host));
  const bool existed = command.service_id().empty()
                           ? erase_check(step, host, command.check_id())
                           : erase_service(step, host, command.service_id());
  erase_host_if_unused(step, host);
  return step.done(0, existed);
}

} // namespace muster::model::catalog
