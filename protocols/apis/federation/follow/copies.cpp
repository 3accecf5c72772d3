#include "protocols/apis/federation/follow/copies.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/federation/peers.hpp"
#include "actors/core/model/sync/domain.hpp"
#include "protocols/base/async/run_all.hpp"

namespace muster::federation {

namespace {

/// The end of the items from `first` on that fit into one write. It is after
/// `first`, even if that alone is larger.
template <class Message>
std::size_t end_of_wave(const std::vector<Message>& all, std::size_t first) {
  std::size_t bytes = all[first].ByteSizeLong();
  auto end = first + 1;
  for (; end < all.size() && end - first < common::in_flight_writes_max;
       ++end) {
    bytes += all[end].ByteSizeLong();
    if (bytes > common::in_flight_write_bytes_max)
      break;
  }
  return end;
}

template <class Message>
bool keep_if_valid(std::optional<Message> made, std::vector<Message>& to) {
  if (made)
    to.push_back(std::move(*made));
  return made.has_value();
}

} // namespace

async<listing> copies::list(const std::vector<wire::Home>& homes,
                            removal_guard& guard) const {
  listing out;
  pb::SyncRead what;
  what.set_source(source_of(datacenter_));
  do {
    const auto found = co_await stored_.at(0).read<model::sync_domain>(
        what, consistency::linearizable);
    MUSTER_CO_TRY(found);
    for (const auto& one : found->entries())
      out.emplace(entry_key(entry_kind::service, one.id()), one.digest());
    what.set_from(found->next());
  } while (!what.from().empty());

  const auto names =
      co_await stored_.catalog(datacenter_, consistency::linearizable);
  MUSTER_CO_TRY(names);
  for (const auto& [name, digest] : *names)
    out.emplace(entry_key(entry_kind::catalog, name), digest);

  for (const auto& home : homes)
    for (scan_position position; !position.is_done;) {
      const auto page = co_await stored_.configs(home.space(), position);
      MUSTER_CO_TRY(page);
      for (const auto& row : page->configs()) {
        guard.count(home, row, source_);
        out.emplace(entry_key(entry_kind::config, row.key()),
                    digest_of_copy(row, home.epoch(), source_));
      }
    }
  co_return out;
}

async<void> copies::store(const receiver::work& input,
                          const std::vector<wire::Home>& homes,
                          entry_problems& problems) const {
  constexpr std::size_t problems_max = 100;
  std::vector<pb::SyncChange::Instances> instances;
  std::vector<wire::CatalogCopy> services;
  std::vector<wire::ConfigCopy> configs;
  const auto take = [&](const wire::Entry& entry) {
    if (is_of_kind(entry.key(), entry_kind::service))
      return keep_if_valid(instances_in(entry, datacenter_), instances);
    if (is_of_kind(entry.key(), entry_kind::catalog))
      return keep_if_valid(catalog_copy_in(entry), services);
    const auto config = config_in(entry.key());
    const auto home =
        config ? std::ranges::find(homes, config->space, &wire::Home::space)
               : homes.end();
    return home != homes.end()
           && keep_if_valid(config_copy_in(entry, *home, source_), configs);
  };
  for (const auto& [key, entry] : input.entries) {
    problems.erase(key);
    if (!entry.is_too_large() && take(entry))
      continue;
    if (problems.size() < problems_max)
      problems[key] = describe_entry(key)
                      + (entry.is_too_large() ? " is too large to be copied"
                                              : " cannot be read");
  }
  auto done = co_await store_configs(std::move(configs));
  if (done)
    done = co_await store_instances(std::move(instances));
  if (done)
    done = co_await store_catalog(std::move(services));
  co_return done;
}

async<void>
copies::store_instances(std::vector<pb::SyncChange::Instances> all) const {
  for (std::size_t at = 0; at < all.size();) {
    pb::SyncChange change;
    change.set_source(source_of(datacenter_));
    int room = model::sync_domain::instances_max;
    for (const auto end = end_of_wave(all, at);
         at < end && all[at].instances_size() <= room; ++at) {
      room -= all[at].instances_size();
      *change.add_instances() = std::move(all[at]);
    }
    MUSTER_CO_TRY(co_await stored_.at(0).write<model::sync_domain>(change));
  }
  co_return result<void>{};
}

async<void> copies::store_catalog(std::vector<wire::CatalogCopy> all) const {
  for (std::size_t at = 0; at < all.size();) {
    wire::Change change;
    change.mutable_catalog()->set_datacenter(datacenter_);
    for (const auto end = end_of_wave(all, at); at < end; ++at)
      *change.mutable_catalog()->add_services() = std::move(all[at]);
    MUSTER_CO_TRY(co_await stored_.write(change));
  }
  co_return result<void>{};
}

async<void> copies::store_configs(std::vector<wire::ConfigCopy> all) const {
  for (auto& copy : all)
    clear_foreign_base(copy, own_identity_);
  for (std::size_t at = 0; at < all.size();) {
    const auto end = end_of_wave(all, at);
    const common::numbered_step write = [&](std::size_t i) {
      return stored_.write_config(std::move(all[at + i]));
    };
    const auto outcomes = co_await common::run_all(end - at, write);
    for (const auto& one : outcomes)
      MUSTER_CO_TRY(one);
    at = end;
  }
  co_return result<void>{};
}

async<void> copies::mark_stale(bool is_stale) const {
  wire::Change change;
  auto& page = *change.mutable_mark_stale();
  page.set_datacenter(datacenter_);
  page.set_is_stale(is_stale);
  do {
    const auto done = co_await stored_.write(change);
    MUSTER_CO_TRY(done);
    page.set_from(done->data);
  } while (!page.from().empty());
  co_return result<void>{};
}

async<void> copies::remove_services() const {
  const std::vector<wire::Home> none;
  removal_guard unused;
  const auto all = co_await list(none, unused);
  MUSTER_CO_TRY(all);
  receiver::work removals;
  for (const auto& [key, digest] : *all)
    removals.entries[key].set_key(key);
  entry_problems ignored;
  co_return co_await store(removals, none, ignored);
}

} // namespace muster::federation
