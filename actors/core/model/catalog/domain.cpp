#include "actors/core/model/catalog/domain.hpp"

#include <algorithm>

#include "actors/core/model/catalog/changes.hpp"
#include "actors/core/model/catalog/documents.hpp"
#include "actors/core/model/catalog/hosts.hpp"
#include "actors/core/model/catalog/kv.hpp"
#include "actors/core/model/catalog/restore.hpp"
#include "actors/core/model/catalog/sessions.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/draft_state.hpp"
#include "actors/core/model/rows.hpp"
#include "actors/core/model/table.hpp"

namespace muster::model {

namespace {

/// Scanning for expired rows costs more than most changes, so it is rare.
constexpr std::uint64_t forget_every = 16;

applied apply_batch(const apply_step& step, const pb::CatalogBatch& batch) {
  draft_state draft(step.state);
  auto out = step.done(0, false);
  for (const auto& each : batch.changes()) {
    if (each.has_txn() || each.has_restore() || each.has_batch())
      return step.refuse(
          errc::invalid_argument,
          "a batch cannot contain a transaction, a restore or another batch");
    out = catalog::apply_change(
        {step.time_ms, step.partition, step.index, draft}, each);
    if (out.result.code != errc::ok)
      return out;
  }
  draft.write_to(step.state);
  return out;
}

bool has_unknown_catalog_change(const pb::CatalogChange& change) {
  return has_unknown_variant(change)
         || std::ranges::any_of(change.batch().changes(),
                                has_unknown_catalog_change);
}

applied end_session_on_host(const apply_step& step,
                            const pb::SessionEnd& what) {
  const auto session = catalog::session_table::get(step.state, what.id());
  auto out = catalog::end_session(step, what);
  if (session)
    catalog::erase_host_if_unused(step, session->host());
  return out;
}

} // namespace

applied catalog::apply_change(const apply_step& step,
                              const pb::CatalogChange& change) {
  switch (change.what_case()) {
  case pb::CatalogChange::kTxn: {
    auto out = step.done(0, false);
    out.result.data = to_bytes(catalog::apply_txn(step, change.txn()));
    return out;
  }
  case pb::CatalogChange::kSessionCreate:
    return catalog::create_session(step, change.session_create());
  case pb::CatalogChange::kSessionRenew:
    return catalog::renew_session(step, change.session_renew());
  case pb::CatalogChange::kSessionEnd:
    return end_session_on_host(step, change.session_end());
  case pb::CatalogChange::kRegistration:
    return catalog::register_all(step, change.registration());
  case pb::CatalogChange::kDeregistration:
    return catalog::deregister(step, change.deregistration());
  case pb::CatalogChange::kCheckUpdate:
    return step.done(0, catalog::update_check(step, change.check_update()));
  case pb::CatalogChange::kDocuments:
    return catalog::change_documents(step, change.documents());
  case pb::CatalogChange::kBatch:
    return apply_batch(step, change.batch());
  case pb::CatalogChange::kRestore:
    return catalog::restore(step, change.restore());
  default:
    return step.refuse(errc::unimplemented, "unknown change type");
  }
}

result<void> catalog_domain::check(const std::string& change) {
  pb::CatalogChange parsed;
  const bool is_parsed = parsed.ParseFromString(change);
  if (is_parsed && has_unknown_catalog_change(parsed))
    return fail(errc::unimplemented, "unknown change type");
  if (!is_parsed || parsed.what_case() == pb::CatalogChange::WHAT_NOT_SET)
    return missing("change of the catalog");
  return {};
}

applied catalog_domain::apply(const apply_step& step,
                              const std::string& change) {
  pb::CatalogChange parsed;
  if (!parsed.ParseFromString(change))
    return step.refuse(errc::invalid_argument, "malformed catalog change");
  // The replica stops at such an entry, so it must not write anything.
  if (has_unknown_catalog_change(parsed))
    return step.refuse(errc::unimplemented, "unknown change type");
  if (step.index.value % forget_every == 0)
    catalog::forget_old_keys(step);
  return catalog::apply_change(step, parsed);
}

void catalog_domain::query(const state_reader& state,
                           const pb::RowsRead& request, pb::Rows& output) {
  read_rows(state, watched_tables, request, output);
}

} // namespace muster::model
