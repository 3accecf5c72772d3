// Transactions over keys, nodes, services and checks.
#include <algorithm>
#include <array>
#include <utility>
#include <vector>

#include "actors/core/catalog/reads.hpp"
#include "protocols/apis/consul/v1/base/endpoint.hpp"
#include "protocols/apis/consul/v1/base/lengths.hpp"
#include "protocols/apis/consul/v1/keys/kv.hpp"
#include "protocols/apis/consul/v1/services/namespaces.hpp"
#include "protocols/apis/consul/v1/services/records.hpp"
#include "protocols/apis/consul/v1/services/views.hpp"

namespace muster::consul::v1 {

namespace {
namespace txn_api {

constexpr std::size_t operations_max = 128;
constexpr std::string_view parse_failed = "Failed to parse body: ";

constexpr field kv_op[] = {{"Verb"},
                           {"Key"},
                           {"Value", as::bytes},
                           {"Flags", as::index},
                           {"Index", as::index},
                           {"Session"},
                           {"Namespace"},
                           {"Partition"}};
constexpr field node_op[] = {{"Verb"}, {"Node", as::object, node_fields}};
constexpr field service_op[] = {
    {"Verb"}, {"Node"}, {"Service", as::object, service_fields}};
constexpr field check_op[] = {{"Verb"}, {"Check", as::object, check_fields}};
constexpr field any_op[] = {{"KV", as::object, kv_op},
                            {"Node", as::object, node_op},
                            {"Service", as::object, service_op},
                            {"Check", as::object, check_op}};

/// The verbs, in the order of their numeric values.
constexpr auto kv_verbs = std::to_array<std::string_view>(
    {"set", "cas", "lock", "unlock", "delete", "delete-cas", "delete-tree",
     "get", "get-or-empty", "get-tree", "check-index", "check-session",
     "check-not-exists"});
constexpr auto row_verbs = std::to_array<std::string_view>(
    {"set", "cas", "delete", "delete-cas", "get"});

template <class Verb>
Verb verb_of(const json::object& op, std::span<const std::string_view> verbs,
             const std::string& of) {
  const auto word = string_at(op, "Verb");
  const auto found = std::ranges::find(verbs, word);
  if (found == verbs.end())
    refuse(409, "unknown " + of + " operation: " + word);
  return static_cast<Verb>(found - verbs.begin());
}

/// Parses operations, and rejects those that the token does not permit.
struct txn_reader {
  const call& c;
  bool writes = false;

  void kv(const json::object& given, pb::KvOp& op) {
    op.set_verb(verb_of<pb::KvOp::Verb>(given, kv_verbs, "KV"));
    writes |= op.verb() < pb::KvOp::GET;
    require_default_namespace(c, string_at(given, "Namespace"));
    op.set_key(string_at(given, "Key"));
    op.set_value(string_at(given, "Value"));
    op.set_flags(index_of(given, "Flags"));
    op.set_index(index_of(given, "Index"));
    op.set_session(string_at(given, "Session"));
    if (op.key().empty() && op.verb() != pb::KvOp::DELETE_TREE
        && op.verb() != pb::KvOp::GET_TREE)
      refuse(409, "Must provide key");
    if (op.verb() <= pb::KvOp::LOCK)
      limit_length("Key", op.key(), key_length_max);
    if (is_config(c, op.key()))
      refuse(409,
             "keys below " + c.at.config_prefix
                 + " are Nacos configs, which cannot be used in transactions");
    if (op.verb() < pb::KvOp::DELETE)
      refuse_reserved_key(c, op.key(), 409);
    if (op.verb() == pb::KvOp::DELETE_TREE)
      require_tree(c, op.key());
    else if (op.verb() < pb::KvOp::GET)
      c.require(action::write, kind::key, op.key());
    else if (op.verb() >= pb::KvOp::CHECK_INDEX)
      c.require(action::read, kind::key, op.key());
    else if (op.verb() == pb::KvOp::GET_TREE && c.at.key_list_policy)
      c.require(action::list, kind::key, op.key());
  }

  /// Returns true if the operation writes.
  template <class Op>
  bool row(const json::object& given, Op& op, const std::string& of) {
    writes |= string_at(given, "Verb") != "get";
    require_default_namespace(c, string_at(object_at(given, of), "Namespace"));
    op.set_verb(verb_of<pb::RowVerb>(given, row_verbs, groups::lower(of)));
    op.mutable_record()->set_modify_index(
        index_of(object_at(given, of), "ModifyIndex"));
    return op.verb() != pb::ROW_GET;
  }

  void host(const json::object& given, pb::HostOp& op) {
    auto& record = *op.mutable_record();
    record = read_host(object_at(given, "Node"));
    if (row(given, op, "Node"))
      authorize_host_write(c, record);
    else if (const auto* known = host_with_id(*c.stored, record.id()))
      record.set_name(known->record->name());
  }

  void service(const json::object& given, pb::ServiceOp& op) {
    auto& record = *op.mutable_record();
    record = read_service(object_at(given, "Service"), 409);
    record.set_host(string_at(given, "Node"));
    if (row(given, op, "Service"))
      authorize_service_write(c, record);
  }

  void check(const json::object& given, pb::CheckOp& op) {
    *op.mutable_record() = read_check(object_at(given, "Check"));
    if (row(given, op, "Check"))
      authorize_check_write(c, op.record());
  }

  void any(const json::object& given, pb::TxnOp& op) {
    if (given.contains("KV"))
      kv(object_at(given, "KV"), *op.mutable_kv());
    else if (given.contains("Node"))
      host(object_at(given, "Node"), *op.mutable_host());
    else if (given.contains("Service"))
      service(object_at(given, "Service"), *op.mutable_service());
    else if (given.contains("Check"))
      check(object_at(given, "Check"), *op.mutable_check());
  }
};

void write_row(call& c, json_out& out, const pb::TxnResult::Row& row) {
  if (row.has_kv() && c.shows(kind::key, row.key()))
    write_key(out.object().key("KV"), row.key(), row.kv());
  else if (row.has_host() && c.shows(kind::node, row.host().name()))
    write_node(out.object().key("Node"), row.host(), c.at.datacenter);
  else if (row.has_service() && c.shows(kind::service, row.service().name()))
    write_service(out.object().key("Service"), row.service());
  else if (row.has_check() && shows_check(c, row.check()))
    write_check(out.object().key("Check"), row.check());
  else
    return;
  out.end();
}

reply show(call& c, const pb::TxnResult& said) {
  std::string body;
  json_out out(body);
  out.object().key("Results");
  if (said.failures().empty()) {
    out.array();
    for (const auto& row : said.rows())
      write_row(c, out, row);
    out.end().member("Errors", nullptr).end();
    return json_reply(std::move(body));
  }
  out.value(nullptr).key("Errors").array();
  for (const auto& each : said.failures())
    out.object().member("OpIndex", each.op()).member("What", each.why()).end();
  out.end().end();
  return json_reply(std::move(body), 409);
}

reply show_read(call& c, const pb::TxnResult& said, bool was_run) {
  auto out = show(c, said);
  auto meta = with_query_meta(c, {}, was_run ? 1 : 0);
  const bool knows_leader = was_run && flag_at(meta, "KnownLeader");
  meta["KnownLeader"] = knows_leader;
  meta["ConsistencyLevel"] = "";
  out.body.back() = ',';
  out.body += json::serialize(meta).substr(1);
  out.headers = {{"X-Consul-KnownLeader", knows_leader ? "true" : "false"},
                 {"X-Consul-LastContact",
                  std::to_string(c.cluster().last_contact.count())}};
  return out;
}

/// Runs the tree reads on this node first, so that replicas do not spend time
/// on a write that fails because it reads too much. If the result has no
/// failures, the transaction can be proposed.
pb::TxnResult try_tree_reads(const call& c, const pb::Txn& txn) {
  pb::Txn trial;
  bool has_trees = false;
  for (const auto& op : txn.ops()) {
    auto& copy = *trial.add_ops(); // an empty one keeps the numbering
    if (op.kv().verb() == pb::KvOp::GET_TREE) {
      copy = op;
      has_trees = true;
    }
  }
  return has_trees ? catalog::read_txn(*c.stored, trial) : pb::TxnResult{};
}

/// Adds the steps that give an external node a new ID, and hides them again.
class node_id_steps {
public:
  node_id_steps(const call& c, pb::Txn& txn) {
    pb::Txn sent;
    sent.Swap(&txn);
    for (std::uint32_t at = 0; auto& op : *sent.mutable_ops()) {
      const auto verb = op.host().verb();
      const bool sets_node =
          op.has_host() && (verb == pb::ROW_SET || verb == pb::ROW_CAS);
      if (sets_node && replaces_external_id(*c.stored, op.host().record())) {
        const auto& record = op.host().record();
        (*txn.add_ops() = op).mutable_host()->mutable_record()->clear_id();
        is_added_row_.push_back(true);
        if (const auto* renamed = host_with_id(*c.stored, record.id())) {
          auto& removal = *txn.add_ops()->mutable_host();
          removal.set_verb(pb::ROW_DELETE);
          removal.mutable_record()->set_name(renamed->name);
        }
        op.mutable_host()->set_verb(pb::ROW_SET);
      }
      if (sets_node || (op.has_host() && verb == pb::ROW_GET))
        is_added_row_.push_back(false);
      *txn.add_ops() = std::move(op);
      sent_op_.resize(static_cast<std::size_t>(txn.ops_size()), at++);
    }
  }

  pb::TxnResult hidden_in(pb::TxnResult result) const {
    pb::TxnResult out;
    for (std::size_t nodes = 0; auto& row : *result.mutable_rows())
      if (!row.has_host() || !is_added_row_.at(nodes++))
        *out.add_rows() = std::move(row);
    for (const auto& failure : result.failures()) {
      const auto op = sent_op_.at(failure.op());
      if (out.failures().empty() || out.failures().rbegin()->op() != op)
        (*out.add_failures() = failure).set_op(op);
    }
    return out;
  }

private:
  std::vector<std::uint32_t> sent_op_; ///< for each proposed operation
  std::vector<bool> is_added_row_;     ///< for each node in the result
};

reply transact(call& c) {
  c.count_as_checked(); // each operation has its own permission, or none
  limit_body(c, "txn_max_req_len");
  const auto given = parse_body(c.body, parse_failed);
  if (!given.is_array())
    refuse(400, std::string(parse_failed) + "json: cannot unmarshal "
                    + std::string(to_string(given.kind()))
                    + " into Go value of type api.TxnOps");
  const auto& ops = given.get_array();
  if (ops.size() > operations_max)
    refuse(413, "Transaction contains too many operations ("
                    + std::to_string(ops.size()) + " > "
                    + std::to_string(operations_max) + ')');
  pb::CatalogChange change;
  pb::TxnResult unfit;
  txn_reader reader{c};
  for (std::uint32_t at = 0; at < ops.size(); ++at) {
    const auto op = read_object(ops[at], any_op, parse_failed);
    try {
      reader.any(op, *change.mutable_txn()->add_ops());
    } catch (const refused& why) {
      auto& one = *unfit.add_failures();
      one.set_op(at);
      one.set_why(why.text);
    }
  }
  if (!unfit.failures().empty())
    return reader.writes ? show(c, unfit) : show_read(c, unfit, false);
  if (!reader.writes)
    return show_read(c, catalog::read_txn(*c.stored, change.txn()), true);
  if (const auto tried = try_tree_reads(c, change.txn());
      !tried.failures().empty())
    return show(c, tried);
  const node_id_steps steps(c, *change.mutable_txn());
  return {.effect = std::move(change),
          .then = [steps](call& next, const outcome& done) {
            pb::TxnResult said;
            if (done.code != errc::ok || !said.ParseFromString(done.data))
              refuse(500, "raft apply failed: " + done.message);
            return show(next, steps.hidden_in(std::move(said)));
          }};
}

constexpr endpoint table[] = {{"PUT", "/v1/txn", transact, writes(kind::key)}};

} // namespace txn_api
} // namespace

endpoint_list txn_endpoints() {
  return txn_api::table;
}

} // namespace muster::consul::v1
