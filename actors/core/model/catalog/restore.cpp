#include "actors/core/model/catalog/restore.hpp"

#include <algorithm>
#include <set>
#include <string>

#include "actors/core/model/catalog/documents.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::catalog {

namespace {

bool is_whole(const pb::CatalogImage& image) {
  std::set<std::string> hosts;
  for (const auto& each : image.hosts())
    hosts.insert(lower(each.name()));
  const auto has_host = [&](const auto& one) {
    return hosts.contains(lower(one.host()));
  };
  return std::ranges::all_of(image.services(), has_host)
         && std::ranges::all_of(image.checks(), has_host)
         && std::ranges::all_of(image.sessions(), has_host,
                                &pb::SessionCreate::record);
}

void erase_all(const apply_step& step) {
  for (const auto& key : keys_below(step.state, document_table::id, {}))
    touch_kind_of(step, key);
  document_table::erase_prefix(step.state, {});
  kv_table::erase_prefix(step.state, {});
  tombstone_table::erase_prefix(step.state, {});
  session_table::erase_prefix(step.state, {});
  check_table::erase_prefix(step.state, {});
  service_table::erase_prefix(step.state, {});
  host_table::erase_prefix(step.state, {});
  index_table::erase_prefix(step.state, index_of_service({}));
  for (const auto group : {all_sessions, all_hosts, all_services, all_checks,
                           extinctions, forgotten_keys, restores})
    touch(step, group);
}

/// The image may come from another cluster with a longer log.
template <class Table>
void put(const apply_step& step, const std::string& key,
         typename Table::value_type record) {
  record.set_create_index(std::min(record.create_index(), step.index.value));
  record.set_modify_index(step.index.value);
  Table::put(step.state, key, record);
}

} // namespace

applied restore(const apply_step& step, const pb::CatalogImage& image) {
  if (!is_whole(image))
    return step.refuse(
        errc::invalid_argument,
        "the snapshot refers to a node that it does not contain");
  erase_all(step);
  for (const auto& each : image.hosts())
    put<host_table>(step, key_codec::encode(lower(each.name())), each);
  for (const auto& each : image.services()) {
    put<service_table>(step, on_host(each.host(), each.id()), each);
    touch(step, index_of_service(each.name()));
  }
  for (const auto& each : image.checks())
    put<check_table>(step, on_host(each.host(), each.id()), each);
  for (const auto& each : image.sessions())
    put<session_table>(step, each.id(), each.record());
  for (const auto& each : image.keys())
    put<kv_table>(step, each.name(), each.record());
  for (const auto& each : image.documents()) {
    put<document_table>(step, each.key(), each.record());
    touch_kind_of(step, each.key());
  }
  return step.done(0, false);
}

} // namespace muster::model::catalog
