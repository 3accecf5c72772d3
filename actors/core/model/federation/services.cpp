// Copies of other datacenters' services, in partition 0.
#include <algorithm>
#include <utility>

#include "actors/core/federation/entries.hpp"
#include "actors/core/model/federation/rules.hpp"
#include "actors/core/model/sync/domain.hpp"

namespace muster::model::federated {

namespace {
namespace service_copies {

using copy_table = table<catalog_table_id, wire::CatalogCopy>;

/// Returns whether the instance has changed.
bool set_stale(pb::SyncedInstance& one, bool is_stale) {
  const std::string key(naming::stale_key);
  pb::InstanceRecord record;
  if (!record.ParseFromString(one.record())
      || record.metadata().contains(key) == is_stale)
    return false;
  if (is_stale)
    (*record.mutable_metadata())[key] = "true";
  else
    record.mutable_metadata()->erase(key);
  one.set_record(to_bytes(record));
  return true;
}

} // namespace service_copies
} // namespace

applied copy_catalog(const apply_step& step,
                     const wire::Change::Catalog& input) {
  using service_copies::copy_table;
  for (auto copy : input.services()) {
    const auto key = key_codec::encode(input.datacenter()) + copy.name();
    const auto was = copy_table::get(step.state, key);
    if ((was ? was->digest() : 0) == copy.digest())
      continue;
    copy.set_index(step.index.value);
    if (copy.digest() == 0)
      copy_table::erase(step.state, key);
    else
      copy_table::put(step.state, key, copy);
    step.state.put(catalog_index_table_id, only_row,
                   key_codec::encode(step.index.value));
  }
  return step.done(0, true);
}

applied mark_stale(const apply_step& step,
                   const wire::Change::MarkStale& input) {
  constexpr std::size_t instances_at_once = 2'000;
  pb::SyncChange change;
  change.set_source(federation::source_of(input.datacenter()));
  auto page = synced_entries(step.state, change.source(), false, input.from(),
                             page_rows_max);
  std::size_t instances = 0;
  for (const auto& [key, entry] : page.rows) {
    if (instances >= instances_at_once) {
      page.next = key;
      break;
    }
    instances += entry.instance_count();
    auto stored = stored_instances(step.state, change.source(), entry);
    bool has_changed = false;
    for (auto& one : *stored.mutable_instances())
      has_changed |= service_copies::set_stale(one, input.is_stale());
    if (has_changed)
      *change.add_instances() = std::move(stored);
  }
  auto out = sync_domain::apply(step, change);
  out.result.data = std::move(page.next);
  return out;
}

void read_catalog(const state_reader& state, const wire::Read::Rows& query,
                  wire::Found& output) {
  using service_copies::copy_table;
  if (const auto index = state.get(catalog_index_table_id, only_row))
    output.set_catalog_index(parse_count(*index));
  std::size_t bytes = 0;
  const auto add = [&](std::string_view value) {
    auto& copy = *output.add_services() = copy_table::parse(value);
    bytes += value.size();
    if (!query.with_bodies())
      copy.clear_body();
  };
  const auto is_full = [&] {
    return std::cmp_equal(output.services_size(), page_rows_max)
           || bytes > page_bytes_max;
  };
  for (const auto& name : query.keys()) {
    if (is_full())
      return;
    if (const auto value = state.get(catalog_table_id, query.prefix() + name))
      add(*value);
    else
      output.add_services()->set_name(name);
  }
  if (!query.keys().empty())
    return;
  state.scan(catalog_table_id, std::max(query.from(), query.prefix()),
             [&](std::string_view key, std::string_view value) {
               if (!key.starts_with(query.prefix()))
                 return false;
               if (is_full())
                 output.set_next(std::string(key));
               else
                 add(value);
               return output.next().empty();
             });
}

} // namespace muster::model::federated
