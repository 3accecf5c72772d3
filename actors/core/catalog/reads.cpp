#include "actors/core/catalog/reads.hpp"

#include "actors/core/catalog/check_notes.hpp"
#include "actors/core/catalog/internal_documents.hpp"
#include "actors/core/model/catalog/changes.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/draft_state.hpp"

namespace muster::catalog {

namespace {

namespace tables = model::catalog;

/// Presents a snapshot as the tables that transactions read.
class snapshot_tables final : public state_reader {
public:
  explicit snapshot_tables(const table_snapshot& of) : of_(of) {}

  std::optional<std::string> get(table_id table,
                                 std::string_view row) const override {
    if (table == tables::kv_table::id) {
      const auto one = of_.keys().find(row);
      return one ? std::optional(to_bytes(one->record)) : std::nullopt;
    }
    std::string name;
    const auto on = key_codec::take(row, name) ? of_.find_host(name) : nullptr;
    if (on && table == tables::host_table::id)
      return to_bytes(*on->record);
    std::string id;
    if (!on || !key_codec::take(row, id))
      return std::nullopt;
    if (table == tables::service_table::id && on->services.contains(id))
      return to_bytes(*on->services.at(id));
    if (table == tables::check_table::id && on->checks.contains(id))
      return to_bytes(*on->checks.at(id));
    return std::nullopt;
  }

  void scan(table_id table, std::string_view from,
            const visitor& visit) const override {
    if (table == tables::kv_table::id)
      of_.keys().visit(from, [&](const key& one) {
        return visit(one.name, to_bytes(one.record));
      });
  }

private:
  const table_snapshot& of_;
};

} // namespace

pb::TxnResult read_txn(const table_snapshot& from, const pb::Txn& txn) {
  const snapshot_tables rows(from);
  model::draft_state draft(rows);
  return tables::apply_txn({0, {}, {}, draft}, txn,
                           tables::at_read_limit::stops);
}

pb::CatalogImage image_of(const table_snapshot& from) {
  pb::CatalogImage out;
  from.hosts().visit({}, [&](const host& one) {
    *out.add_hosts() = *one.record;
    for (const auto& [id, each] : one.services)
      *out.add_services() = *each;
    for (const auto& [id, each] : one.checks)
      (*out.add_checks() = *each).set_output(latest_output(from, *each));
    return true;
  });
  from.sessions().visit({}, [&](const session& one) {
    auto& made = *out.add_sessions();
    made.set_id(one.name);
    *made.mutable_record() = one.record;
    return true;
  });
  from.keys().visit({}, [&](const key& one) {
    auto& made = *out.add_keys();
    made.set_name(one.name);
    *made.mutable_record() = one.record;
    return true;
  });
  from.documents().visit({}, [&](const document& one) {
    // A restore resets the indexes that show whether a note is outdated.
    if (one.name.starts_with(tables::document_key(check_notes))
        || one.name.starts_with(internal_kinds))
      return true;
    auto& made = *out.add_documents();
    made.set_key(one.name);
    *made.mutable_record() = one.record;
    return true;
  });
  return out;
}

} // namespace muster::catalog
