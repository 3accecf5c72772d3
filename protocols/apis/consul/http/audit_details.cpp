#include "protocols/apis/consul/http/audit_details.hpp"

#include <cstddef>

namespace muster::consul {

namespace {
namespace audit_details {

void add_operation(const pb::TxnOp& op, common::audit_list& to) {
  // The verbs that follow `DELETE_TREE` only read.
  if (op.has_kv() && op.kv().verb() <= pb::KvOp::DELETE_TREE)
    to.add(op.kv().verb() == pb::KvOp::DELETE_TREE ? "prefix" : "key",
           op.kv().key());
  else if (op.has_host() && op.host().verb() != pb::ROW_GET)
    to.add("node", op.host().record().name());
  else if (op.has_service() && op.service().verb() != pb::ROW_GET)
    to.add("service", op.service().record().id());
  else if (op.has_check() && op.check().verb() != pb::ROW_GET)
    to.add("check", op.check().record().id());
}

void add_registration(const pb::Registration& what, common::audit_list& to) {
  to.add("node", what.host().name());
  for (const auto& each : what.services())
    to.add("service", each.id());
  for (const auto& each : what.checks())
    to.add("check", each.id());
}

void add_deregistration(const pb::Deregistration& what,
                        common::audit_list& to) {
  to.add("node", what.host());
  if (!what.service_id().empty())
    to.add("service", what.service_id());
  if (!what.check_id().empty())
    to.add("check", what.check_id());
}

/// As in paths, the ID of a token or prepared query is cut to its first group.
void add_document(const pb::DocumentChange::Write& what,
                  common::audit_list& to) {
  constexpr std::size_t first_group_bytes = 8;
  const auto& kind = what.kind();
  if (kind == v1::acl_tokens || kind == v1::prepared_queries)
    to.add(kind, what.name().substr(0, first_group_bytes) + "***");
  else if (kind != v1::acl_secrets)
    to.add(kind, what.name());
}

} // namespace audit_details
} // namespace

void describe_change(const pb::CatalogChange& change, common::audit_list& to) {
  for (const auto& each : change.batch().changes())
    describe_change(each, to);
  for (const auto& each : change.txn().ops())
    audit_details::add_operation(each, to);
  for (const auto& each : change.documents().writes())
    audit_details::add_document(each, to);
  if (change.has_registration())
    audit_details::add_registration(change.registration(), to);
  if (change.has_deregistration())
    audit_details::add_deregistration(change.deregistration(), to);
  if (change.has_session_create())
    to.add("session", change.session_create().id());
}

} // namespace muster::consul
