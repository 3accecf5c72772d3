#include "actors/core/federation/catalog_copy.hpp"

#include <algorithm>
#include <set>

#include "actors/core/model/catalog/tables.hpp"

namespace muster::federation {

namespace {
namespace catalog_rows {

namespace tables = model::catalog;

template <class Table>
pb::Rows::Row& erase(pb::Rows& rows, const std::string& key) {
  auto& row = *rows.add_rows();
  row.mutable_key()->set_table(static_cast<std::uint32_t>(Table::id));
  row.mutable_key()->set_key(key);
  return row;
}

/// Skips an unchanged row, because a host's rows affect all of its services.
template <class Table>
void put(pb::Rows& rows, const std::string& key,
         const typename Table::value_type& record,
         const typename Table::value_type* was = nullptr) {
  auto bytes = to_bytes(record);
  if (was == nullptr || to_bytes(*was) != bytes)
    erase<Table>(rows, key).set_record(std::move(bytes));
}

void put_index(pb::Rows& rows, std::string_view group, std::uint64_t index) {
  pb::IndexRecord record;
  record.set_index(index);
  put<tables::index_table>(rows, std::string(group), record);
}

void add(const wire::CatalogService::Instance& one,
         const catalog::table_snapshot& to, pb::Rows& rows) {
  const auto& name = one.host().name();
  const auto on = to.find_host(name);
  put<tables::host_table>(rows, key_codec::encode(tables::lower(name)),
                          one.host(), on ? on->record.get() : nullptr);
  put<tables::service_table>(rows, tables::on_host(name, one.service().id()),
                             one.service());
  std::set<std::string_view> ids;
  for (const auto& check : one.checks()) {
    ids.insert(check.id());
    put<tables::check_table>(rows, tables::on_host(name, check.id()), check,
                             on ? on->checks.get(check.id()).get() : nullptr);
  }
  if (on)
    for (const auto& [id, check] : on->summary->host_checks)
      if (!ids.contains(check->id()))
        erase<tables::check_table>(rows, tables::on_host(name, check->id()));
}

/// Removes the service's instances, and notes their hosts.
void remove(const catalog::service& old, pb::Rows& rows,
            std::set<std::string>& hosts) {
  for (const auto& one : old.instances) {
    const auto& on = one.on->name;
    hosts.insert(on);
    erase<tables::service_table>(rows, tables::on_host(on, one.what->id()));
    for (const auto& [id, check] : one.own_checks)
      erase<tables::check_table>(rows, tables::on_host(on, check->id()));
  }
}

pb::Rows unused_hosts(const catalog::table_snapshot& in,
                      const std::set<std::string>& names) {
  pb::Rows out;
  for (const auto& name : names) {
    const auto on = in.find_host(name);
    if (!on || !on->services.empty())
      continue;
    erase<tables::host_table>(out, key_codec::encode(name));
    for (const auto& [id, check] : on->checks)
      erase<tables::check_table>(out, tables::on_host(name, check->id()));
  }
  return out;
}

} // namespace catalog_rows
} // namespace

pb::Rows update_catalog(catalog::table_snapshot& snapshot,
                        std::span<const wire::CatalogCopy> services,
                        std::uint64_t newest) {
  using namespace catalog_rows;
  pb::Rows rows;
  std::set<std::string> hosts;
  for (const auto& copy : services)
    if (const auto old = snapshot.find_service(copy.name()))
      remove(*old, rows, hosts);
  snapshot = snapshot.with(std::exchange(rows, {}));

  pb::Rows indexes;
  // It must rise even if an earlier removal has taken the index of this change.
  auto highest = snapshot.index_of(tables::all_services) + 1;
  for (const auto& copy : services) {
    const auto group = tables::index_of_service(copy.name());
    wire::CatalogService body;
    if (copy.digest() == 0 || !body.ParseFromString(copy.body())) {
      highest = std::max(highest, newest);
      erase<tables::index_table>(indexes, group);
      put_index(indexes, tables::extinctions, newest);
      continue;
    }
    highest = std::max(highest, copy.index());
    put_index(indexes, group, copy.index());
    for (const auto& one : body.instances())
      add(one, snapshot, rows);
  }
  for (const auto group :
       {tables::all_hosts, tables::all_services, tables::all_checks})
    put_index(indexes, group, highest);
  rows.MergeFrom(indexes);
  snapshot = snapshot.with(rows);
  snapshot = snapshot.with(unused_hosts(snapshot, hosts));
  return indexes;
}

} // namespace muster::federation
