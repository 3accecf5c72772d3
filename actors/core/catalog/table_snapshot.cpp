#include "actors/core/catalog/table_snapshot.hpp"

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

/// Records a change to a named object; null marks a deletion.
template <class Thing, class Table>
void note(typename named_set<Thing>::changes& into, std::string name,
          const pb::Rows::Row& row) {
  auto& one = into[name];
  one = nullptr;
  if (row.has_record())
    one = std::make_shared<const Thing>(std::move(name),
                                        Table::parse(row.record()));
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

/// The new contents of a host by ID; null marks a deletion.
template <class Pointer>
using on_host = std::map<std::string, Pointer, std::less<>>;

struct host_changes {
  /// Set if the host was created, changed or deleted.
  std::optional<std::shared_ptr<const pb::HostRecord>> record;
  on_host<service_ptr> services;
  on_host<check_ptr> checks;
};

using index_changes = named_set<index_entry>::changes;

/// Replaces the index entries of a row. Null stands for no row.
template <class Record>
void reindex(index_changes& into, const std::string& row, const Record* was,
             const Record* is) {
  std::set<std::string> gone;
  if (was)
    for (auto& each : entries_for(row, *was))
      gone.insert(std::move(each.name));
  if (is)
    for (const auto& each : entries_for(row, *is))
      if (gone.erase(each.name) == 0)
        into[each.name] = std::make_shared<const index_entry>(each);
  for (const auto& name : gone)
    into[name] = nullptr;
}

template <class Thing>
void reindex_all(index_changes& into, const named_set<Thing>& before,
                 const typename named_set<Thing>::changes& changed) {
  for (const auto& [name, is] : changed) {
    const auto was = before.find(name);
    reindex(into, name, was ? &was->record : nullptr,
            is ? &is->record : nullptr);
  }
}

template <class Pointer>
void put_or_erase(shared_map<Pointer>& in, std::string_view id,
                  const Pointer& one) {
  if (one)
    in.insert_or_assign(id, one);
  else
    in.erase(id);
}

/// Sets or removes a check in the list of the service that `of` belongs to.
void file_check(host& on, const pb::CheckRecord& of, const check_ptr& one) {
  auto all = on.checks_by_service.get(of.service_id());
  put_or_erase(all, of.id(), one);
  if (all.empty())
    on.checks_by_service.erase(of.service_id());
  else
    on.checks_by_service.insert_or_assign(of.service_id(), std::move(all));
}

std::string port_key(std::uint64_t port) {
  return key_codec::encode(port);
}

void count_port(host& on, const service_ptr& of, bool is_added) {
  // Instances of other APIs have no index.
  if (!of || of->create_index() == 0 || of->port() < tables::first_sidecar_port)
    return;
  const auto port = port_key(of->port());
  const auto users = on.sidecar_ports.get(port);
  if (is_added || users > 1)
    on.sidecar_ports.insert_or_assign(port, is_added ? users + 1 : users - 1);
  else
    on.sidecar_ports.erase(port);
}

/// Every change of a stored check other than a renewal changes its index.
bool is_renewal(const check_ptr& was, const check_ptr& is) {
  return was && is && is->modify_index() != 0
         && was->modify_index() == is->modify_index();
}

/// Returns the IDs of the services whose instances have changed.
std::set<std::string> change_host(host& on, const host_changes& what,
                                  index_changes& index) {
  std::set<std::string> ids;
  if (what.record) {
    reindex(index, on.name, on.record.get(), what.record->get());
    on.record = *what.record;
  }
  for (const auto& [id, is] : what.services) {
    const auto was = on.services.get(id);
    reindex(index, on.name, was.get(), is.get());
    count_port(on, was, false);
    count_port(on, is, true);
    put_or_erase(on.services, id, is);
    ids.insert(id);
  }
  for (const auto& [id, is] : what.checks) {
    const auto was = on.checks.get(id);
    put_or_erase(on.checks, id, is);
    if (is_renewal(was, is))
      continue;
    reindex(index, on.name, was.get(), is.get());
    if (was) {
      file_check(on, *was, nullptr);
      ids.insert(was->service_id());
    }
    if (is) {
      file_check(on, *is, is);
      ids.insert(is->service_id());
    }
  }
  if (!on.summary || what.record || ids.contains({})) {
    on.summary = std::make_shared<const host_summary>(
        on.name, on.record, on.checks_by_service.get({}));
    for (const auto& each : on.services)
      ids.insert(each.first);
  }
  return ids;
}

void note_if_renamed(host& on, const std::string& id) {
  const auto what = on.services.get(id);
  const bool is_renamed =
      what
      && std::ranges::any_of(
          on.checks_by_service.get(id), [&](const auto& each) {
            return each.second->service_name() != what->name();
          });
  put_or_erase(on.renamed_services, id, is_renamed ? what : nullptr);
}

/// The services that are being changed, starting from those of a snapshot.
class service_drafts {
public:
  explicit service_drafts(const named_set<service>& before) : before_(before) {}

  /// Updates the instance `id` when its host changes from `was` to `is`.
  void follow(const host* was, const host& is, const std::string& id) {
    if (const auto old = was && was->record ? was->services.get(id) : nullptr) {
      auto& of = draft_of(*old);
      of.instances.erase(of.lower_bound(is.name, id).index());
    }
    if (const auto what = is.record ? is.services.get(id) : nullptr) {
      auto& of = draft_of(*what);
      of.instances.insert(of.lower_bound(is.name, id).index(),
                          is.instance_of(what));
    }
  }

  named_set<service> finish() const {
    named_set<service>::changes all;
    for (const auto& [name, one] : drafts_)
      all[name] = one->instances.empty() ? nullptr : one;
    return before_.with(all);
  }

private:
  service& draft_of(const pb::HostedServiceRecord& what) {
    const auto name = tables::lower(what.name());
    auto& draft = drafts_[name];
    if (!draft) {
      draft = std::make_shared<service>();
      draft->name = name;
      if (const auto old = before_.find(name))
        draft->instances = old->instances;
    }
    return *draft;
  }

  const named_set<service>& before_;
  std::map<std::string, std::shared_ptr<service>> drafts_;
};

/// Visits the host's checks and then the instance's own, each in ID order.
template <class Visit>
void visit_checks(const instance& one, const Visit& visit) {
  for (const auto* all : {&one.on->host_checks, &one.own_checks})
    for (const auto& each : *all)
      visit(*each.second);
}

} // namespace

bool host::uses_sidecar_port(std::uint32_t port) const {
  return sidecar_ports.contains(port_key(port));
}

/// The first n ports are all in use if n entries are below the next one.
std::uint32_t host::free_sidecar_port() const {
  std::size_t low = 0;
  std::size_t high = sidecar_ports.size();
  while (low < high) {
    const auto n = (low + high + 1) / 2;
    const auto next = port_key(tables::first_sidecar_port + n);
    if (sidecar_ports.lower_bound(next).index() == n)
      low = n;
    else
      high = n - 1;
  }
  return tables::first_sidecar_port + static_cast<std::uint32_t>(low);
}

bool is_listed_before(const instance& a, const instance& b) {
  return std::tie(a.on->name, a.what->id())
         < std::tie(b.on->name, b.what->id());
}

shared_list<instance>::iterator
service::lower_bound(std::string_view host_name, std::string_view id) const {
  return instances.partition_point([&](const instance& one) {
    return std::pair<std::string_view, std::string_view>(one.on->name,
                                                         one.what->id())
           < std::pair(host_name, id);
  });
}

std::vector<const pb::CheckRecord*> checks_of(const instance& instance) {
  std::vector<const pb::CheckRecord*> out;
  visit_checks(instance,
               [&out](const pb::CheckRecord& check) { out.push_back(&check); });
  return out;
}

pb::CheckRecord::Status status_of(const instance& instance) {
  auto worst = pb::CheckRecord::PASSING;
  visit_checks(instance, [&worst](const pb::CheckRecord& check) {
    worst = std::min(worst, check.status());
  });
  return worst;
}

struct table_snapshot::changes {
  named_set<key>::changes keys;
  named_set<tombstone>::changes tombstones;
  named_set<session>::changes sessions;
  named_set<document>::changes documents;
  named_set<newest_change>::changes newest;
  std::map<std::string, host_changes> hosts;

  void read(const pb::Rows::Row& row);
};

void table_snapshot::changes::read(const pb::Rows::Row& row) {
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
    hosts[host_of(rest)].record = record_of<tables::host_table>(row);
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
  default: // a table of a later version
    break;
  }
}

/// Only a change of a host's record or of its own checks affects all instances
/// on it.
void table_snapshot::place(const changes& updates) {
  named_set<host>::changes changed;
  named_set<host>::changes renamed;
  index_changes index;
  service_drafts drafts(services_);
  for (const auto& [name, on] : updates.hosts) {
    const auto old = hosts_.find(name);
    auto now = old ? std::make_shared<host>(*old) : std::make_shared<host>();
    now->name = name;
    for (const auto& id : change_host(*now, on, index)) {
      note_if_renamed(*now, id);
      drafts.follow(old.get(), *now, id);
    }
    const bool is_empty =
        !now->record && now->services.empty() && now->checks.empty();
    changed[name] = is_empty ? nullptr : now;
    renamed[name] =
        now->record && !now->renamed_services.empty() ? now : nullptr;
  }
  hosts_ = hosts_.with(changed);
  renamed_ = renamed_.with(renamed);
  host_index_ = host_index_.with(index);
  services_ = drafts.finish();
}

table_snapshot table_snapshot::with(const pb::Rows& rows) const {
  changes what;
  for (const auto& row : rows.rows())
    what.read(row);
  index_changes index;
  reindex_all(index, documents_, what.documents);
  reindex_all(index, sessions_, what.sessions);
  auto out = *this;
  if (!derived_ && !what.documents.empty())
    out.derived_ = std::make_shared<derived_cache>();
  out.row_index_ = row_index_.with(index);
  out.documents_ = documents_.with(what.documents);
  out.keys_ = keys_.with(what.keys);
  out.tombstones_ = tombstones_.with(what.tombstones);
  out.sessions_ = sessions_.with(what.sessions);
  out.newest_ = newest_.with(what.newest);
  if (!what.hosts.empty())
    out.place(what);
  return out;
}

std::shared_ptr<const host>
table_snapshot::find_host(std::string_view name) const {
  auto found = hosts_.find(tables::lower(name));
  return found && found->record ? found : nullptr;
}

std::shared_ptr<const service>
table_snapshot::find_service(std::string_view name) const {
  return services_.find(tables::lower(name));
}

const document* table_snapshot::find_document(std::string_view kind,
                                              std::string_view name) const {
  return documents_.find(tables::document_key(kind, name)).get();
}

std::vector<const document*>
table_snapshot::documents_of(std::string_view kind) const {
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

void table_snapshot::keep_derived(const std::shared_ptr<const document>& of,
                                  std::shared_ptr<const void> value) const {
  derived_->keep({of, &of->derived}, std::move(value));
}

std::uint64_t table_snapshot::index_below(std::string_view prefix) const {
  return std::max({keys_.newest_below(prefix), tombstones_.newest_below(prefix),
                   index_of_missing(prefix)});
}

/// Deletions of prefixes that contained the key count too.
std::uint64_t table_snapshot::index_of_missing(std::string_view key) const {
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

std::uint64_t table_snapshot::index_of(std::string_view group) const {
  const auto found = newest_.find(group);
  return found ? found->index : 0;
}

std::uint64_t table_snapshot::index_of_service(std::string_view name) const {
  const auto own = index_of(tables::index_of_service(name));
  return own != 0 ? own : index_of(tables::extinctions);
}

} // namespace muster::catalog
