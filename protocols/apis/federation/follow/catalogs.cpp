#include "protocols/apis/federation/follow/catalogs.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

#include "actors/api/memory_rows.hpp"
#include "actors/core/catalog/watched_rows.hpp"
#include "actors/core/federation/catalog_copy.hpp"
#include "actors/core/model/federation/tables.hpp"

namespace muster::federation {

remote_catalogs::remote_catalogs(site& here, std::function<void()> wake)
    : watcher(here.watchers), here_(here), wake_(std::move(wake)) {
  watch(api::row_selector::whole_table(partition_id{0},
                                       model::federated::catalog_table_id));
}

void remote_catalogs::on_change(const frontend::row_change& change,
                                std::size_t /*tag*/) {
  std::string datacenter;
  if (change.row == nullptr) {
    for (auto& [name, one] : copies_)
      one.must_load = true;
  } else if (std::string_view key = change.row->key;
             key_codec::take(key, datacenter)) {
    if (const auto found = copies_.find(datacenter); found != copies_.end())
      found->second.changed.emplace(key);
  }
  wake_();
}

async<void> remote_catalogs::update(const std::string& datacenter,
                                    copy& replica) {
  constexpr int page_max = 100;
  const records stored(here_.node());
  auto names = std::exchange(replica.changed, {});
  auto snapshot =
      replica.snapshot ? *replica.snapshot : catalog::table_snapshot();
  if (std::exchange(replica.must_load, false)) {
    const auto all = co_await stored.catalog(datacenter, consistency::local);
    MUSTER_CO_TRY(all);
    for (const auto& [name, digest] : *all)
      names.insert(name);
    snapshot.services().visit({}, [&names](const catalog::service& known) {
      names.insert(known.name);
      return true;
    });
  }
  while (!names.empty()) {
    wire::Read what;
    auto& rows = *what.mutable_catalog();
    rows.set_prefix(key_codec::encode(datacenter));
    rows.set_with_bodies(true);
    for (auto at = names.begin();
         at != names.end() && rows.keys_size() < page_max; ++at)
      rows.add_keys(*at);
    const auto found = co_await stored.read(what, 0, consistency::local);
    MUSTER_CO_TRY(found);
    const std::vector services(found->services().begin(),
                               found->services().end());
    for (const auto& each : services)
      names.erase(each.name());
    const auto indexes =
        update_catalog(snapshot, services, found->catalog_index());
    for (const auto& row : indexes.rows())
      unreported_.insert(catalog::name_of_group(row.key().key()));
  }
  replica.snapshot =
      std::make_shared<const catalog::table_snapshot>(std::move(snapshot));
  co_return result<void>{};
}

void remote_catalogs::publish(const wire::State& state) {
  std::vector<const wire::Link*> links;
  for (const auto& [name, one] : copies_)
    if (one.snapshot)
      links.push_back(find_link(state, name));
  std::ranges::sort(links, {}, [](const wire::Link* link) {
    return std::tuple(link->progress().is_stale(),
                      link->progress().round_trip_ms(),
                      std::string_view(link->name()));
  });
  catalog::remote_list all;
  for (const auto* link : links)
    all.push_back({.name = link->name(),
                   .services = copies_.at(link->name()).snapshot,
                   .is_stale = link->progress().is_stale(),
                   .lag_ms = here_.lag_ms(link->progress()),
                   .takes_requests = state.site().forwards_requests()
                                     && link->progress().forwards_requests()});
  here_.datacenters->linked =
      std::make_shared<const catalog::remote_list>(std::move(all));
  for (const auto& name : std::exchange(unreported_, {}))
    here_.watches.report({api::memory_rows::remote_catalog_table, name});
}

async<void> remote_catalogs::refresh(const wire::State& state) {
  std::erase_if(copies_, [&state](const auto& each) {
    return find_link(state, each.first) == nullptr;
  });
  result<void> outcome;
  for (const auto& link : state.links()) {
    if (link.is_removed())
      continue;
    auto& one = copies_[link.name()];
    if (!one.must_load && one.changed.empty())
      continue;
    if (auto done = co_await update(link.name(), one); !done) {
      one.must_load = true;
      outcome = std::move(done);
    }
  }
  publish(state);
  co_return outcome;
}

} // namespace muster::federation
