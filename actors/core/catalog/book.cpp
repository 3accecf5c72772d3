#include "actors/core/catalog/book.hpp"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <set>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "actors/core/model/catalog/tables.hpp"
#include "muster/query.pb.h"

namespace muster::catalog {

namespace tables = model::catalog;

namespace {

template <class Table>
std::shared_ptr<const typename Table::value_type>
record_of(const pb::Rows::Row& row) {
  if (!row.has_record())
    return nullptr;
  return std::make_shared<const typename Table::value_type>(
      Table::parse(row.record()));
}

/// A thing with a name and a record; null: it is gone.
template <class Thing, class Table>
void note(typename named_set<Thing>::changes& into, std::string name,
          const pb::Rows::Row& row) {
  auto& one = into[name];
  one = nullptr;
  if (row.has_record())
    one = std::make_shared<const Thing>(
        Thing{std::move(name), Table::parse(row.record())});
}

std::string host_of(std::string_view& key) {
  std::string name;
  if (!key_codec::take(key, name))
    corrupt("a host's key does not parse");
  return name;
}

std::pair<std::string, std::string> place_of(std::string_view key) {
  auto host = host_of(key);
  std::string id;
  if (!key_codec::take(key, id) || !key.empty())
    corrupt("a key on a host does not parse");
  return {std::move(host), std::move(id)};
}

/// Where its host's name and its id put it.
auto rank(const instance& one) {
  return std::tie(one.on->name, one.what->id());
}

/// What is on a host from now on, by id; null: nothing.
template <class Pointer>
using on_host = std::map<std::string, Pointer, std::less<>>;

template <class Pointer>
void lay(on_host<Pointer>& onto, const on_host<Pointer>& what) {
  for (const auto& [id, one] : what)
    if (one)
      onto[id] = one;
    else
      onto.erase(id);
}

bool has_renamed_service(const host& on) {
  return on.record && std::ranges::any_of(on.checks, [&](const auto& each) {
           const auto about = on.services.find(each.second->service_id());
           return about != on.services.end()
                  && about->second->name() != each.second->service_name();
         });
}

/// The checks of a host by service ID, if this thread keeps asking about that
/// host; null otherwise. Lists visit instances host by host, and a scan of all
/// checks for each instance would take quadratic time. Valid until the next
/// call.
const std::vector<const pb::CheckRecord*>*
checks_by_service(const std::shared_ptr<const host>& on) {
  constexpr std::size_t few_checks = 32;
  constexpr unsigned scans_max = 16;
  if (on->checks.size() <= few_checks)
    return nullptr;
  thread_local std::weak_ptr<const host> last;
  thread_local unsigned scans = 0;
  thread_local std::vector<const pb::CheckRecord*> sorted;
  if (last.owner_before(on) || on.owner_before(last)) {
    last = on;
    scans = 0;
    sorted.clear();
  }
  if (sorted.empty() && ++scans > scans_max) {
    for (const auto& [id, check] : on->checks)
      sorted.push_back(check.get());
    std::ranges::stable_sort(sorted, {}, &pb::CheckRecord::service_id);
  }
  return sorted.empty() ? nullptr : &sorted;
}

/// The checks of the instance's host, then its own, each in the order of IDs.
template <class Visit>
void visit_checks(const instance& one, const Visit& visit) {
  const auto* sorted = checks_by_service(one.on);
  const auto service_of = [](const pb::CheckRecord* check) {
    return std::string_view(check->service_id());
  };
  for (const auto about :
       {std::string_view{}, std::string_view(one.what->id())}) {
    if (sorted != nullptr) {
      for (const auto* check :
           std::ranges::equal_range(*sorted, about, {}, service_of))
        visit(*check);
      continue;
    }
    for (const auto& [id, check] : one.on->checks)
      if (check->service_id() == about)
        visit(*check);
  }
}

} // namespace

std::vector<const pb::CheckRecord*> checks_of(const instance& one) {
  std::vector<const pb::CheckRecord*> out;
  visit_checks(one,
               [&out](const pb::CheckRecord& check) { out.push_back(&check); });
  return out;
}

pb::CheckRecord::Status status_of(const instance& one) {
  auto worst = pb::CheckRecord::PASSING;
  visit_checks(one, [&worst](const pb::CheckRecord& check) {
    worst = std::min(worst, check.status());
  });
  return worst;
}

struct book::changes {
  struct on_one_host {
    /// Set: the host came, changed or went.
    std::optional<std::shared_ptr<const pb::HostRecord>> host;
    on_host<service_ptr> services;
    on_host<check_ptr> checks;
  };
  named_set<key>::changes keys;
  named_set<tombstone>::changes tombstones;
  named_set<session>::changes sessions;
  named_set<document>::changes documents;
  named_set<newest_change>::changes newest;
  std::map<std::string, on_one_host> hosts;

  void read(const pb::Rows::Row& row);
};

void book::changes::read(const pb::Rows::Row& row) {
  const auto& key_bytes = row.key().key();
  switch (row.key().table()) {
  case static_cast<std::uint32_t>(tables::kv_table::id):
    note<key, tables::kv_table>(keys, key_bytes, row);
    break;
  case static_cast<std::uint32_t>(tables::tombstone_table::id):
    note<tombstone, tables::tombstone_table>(tombstones, key_bytes, row);
    break;
  case static_cast<std::uint32_t>(tables::session_table::id):
    note<session, tables::session_table>(sessions, key_bytes, row);
    break;
  case static_cast<std::uint32_t>(tables::document_table::id):
    note<document, tables::document_table>(documents, key_bytes, row);
    break;
  case static_cast<std::uint32_t>(tables::host_table::id): {
    std::string_view rest = key_bytes;
    hosts[host_of(rest)].host = record_of<tables::host_table>(row);
    break;
  }
  case static_cast<std::uint32_t>(tables::service_table::id): {
    auto [host, id] = place_of(key_bytes);
    hosts[host].services[id] = record_of<tables::service_table>(row);
    break;
  }
  case static_cast<std::uint32_t>(tables::check_table::id): {
    auto [host, id] = place_of(key_bytes);
    hosts[host].checks[id] = record_of<tables::check_table>(row);
    break;
  }
  case static_cast<std::uint32_t>(tables::index_table::id): {
    auto& one = newest[key_bytes];
    one = nullptr;
    if (const auto record = record_of<tables::index_table>(row))
      one = std::make_shared<const newest_change>(
          newest_change{key_bytes, record->index()});
    break;
  }
  default: // of a later version
    break;
  }
}

/// Each service that has an instance on a host that changed is put together
/// anew.
void book::place(const changes& what) {
  named_set<host>::changes changed;
  std::set<std::string> touched;
  const auto touch = [&](const host& of) {
    for (const auto& [id, one] : of.services)
      touched.insert(tables::lower(one->name()));
  };
  for (const auto& [name, on] : what.hosts) {
    const auto old = hosts_.find(name);
    auto now = old ? *old : host{name, nullptr, {}, {}};
    if (old)
      touch(*old);
    if (on.host)
      now.record = *on.host;
    lay(now.services, on.services);
    lay(now.checks, on.checks);
    touch(now);
    const bool is_empty =
        !now.record && now.services.empty() && now.checks.empty();
    changed[name] =
        is_empty ? nullptr : std::make_shared<const host>(std::move(now));
  }
  hosts_ = hosts_.with(changed);

  named_set<host>::changes renamed;
  for (const auto& [name, on] : changed)
    if (on && has_renamed_service(*on))
      renamed[name] = on;
    else if (renamed_.find(name))
      renamed[name] = nullptr;
  if (!renamed.empty())
    renamed_ = renamed_.with(renamed);

  std::map<std::string, std::vector<instance>> fresh;
  for (const auto& [name, on] : changed)
    if (on && on->record)
      for (const auto& [id, one] : on->services)
        fresh[tables::lower(one->name())].push_back({on, one});
  named_set<service>::changes services;
  for (const auto& name : touched) {
    auto& come = fresh[name];
    std::ranges::sort(come, {}, rank);
    auto now = std::make_shared<service>();
    now->name = name;
    auto& all = now->instances;
    if (const auto old = services_.find(name))
      std::ranges::copy_if(
          old->instances, std::back_inserter(all),
          [&](const instance& one) { return !changed.contains(one.on->name); });
    const auto first = all.insert(all.end(), come.begin(), come.end());
    std::ranges::inplace_merge(all, first, {}, rank);
    services[name] = all.empty() ? nullptr : std::move(now);
  }
  services_ = services_.with(services);
}

book book::with(const pb::Rows& rows) const {
  changes what;
  for (const auto& row : rows.rows())
    what.read(row);
  book out;
  out.hosts_ = hosts_;
  out.renamed_ = renamed_;
  out.services_ = services_;
  out.documents_ = documents_.with(what.documents);
  out.keys_ = keys_.with(what.keys);
  out.tombstones_ = tombstones_.with(what.tombstones);
  out.sessions_ = sessions_.with(what.sessions);
  out.newest_ = newest_.with(what.newest);
  if (!what.hosts.empty())
    out.place(what);
  return out;
}

book book::hosts_alone() const {
  book out;
  out.hosts_ = hosts_;
  out.renamed_ = renamed_;
  out.services_ = services_;
  out.newest_ = newest_;
  return out;
}

std::shared_ptr<const host> book::find_host(std::string_view name) const {
  auto found = hosts_.find(tables::lower(name));
  return found && found->record ? found : nullptr;
}

std::shared_ptr<const service> book::find_service(std::string_view name) const {
  return services_.find(tables::lower(name));
}

const document* book::find_document(std::string_view kind,
                                    std::string_view name) const {
  return documents_.find(tables::document_key(kind, name)).get();
}

std::vector<const document*> book::documents_of(std::string_view kind) const {
  std::vector<const document*> out;
  const auto front = tables::document_key(kind);
  documents_.visit(front, [&](const document& one) {
    if (!one.name.starts_with(front))
      return false;
    out.push_back(&one);
    return true;
  });
  return out;
}

std::uint64_t book::index_below(std::string_view prefix) const {
  return std::max({keys_.newest_below(prefix), tombstones_.newest_below(prefix),
                   index_of_missing(prefix)});
}

/// Trees that went with it count, too.
std::uint64_t book::index_of_missing(std::string_view key) const {
  auto newest = index_of(tables::forgotten_keys);
  if (tombstones_.empty())
    return newest;
  for (std::size_t size = 0; size <= key.size(); ++size) {
    const auto found = tombstones_.find(key.substr(0, size));
    if (found && (found->record.is_tree() || size == key.size()))
      newest = std::max(newest, found->record.index());
  }
  return newest;
}

std::uint64_t book::index_of(std::string_view group) const {
  const auto found = newest_.find(group);
  return found ? found->index : 0;
}

std::uint64_t book::index_of_service(std::string_view name) const {
  const auto own = index_of(tables::index_of_service(name));
  return own != 0 ? own : index_of(tables::extinctions);
}

} // namespace muster::catalog
