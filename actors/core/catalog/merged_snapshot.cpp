// The merged snapshot's hosts and indexes.
#include "actors/core/catalog/merged_snapshot.hpp"

#include <algorithm>
#include <set>

#include "actors/core/catalog/mapping.hpp"

namespace muster::catalog {

using model::catalog::lower;

merged_snapshot_ptr as_merged(table_snapshot_ptr stored) {
  return stored ? std::make_shared<const merged_snapshot>(std::move(stored))
                : nullptr;
}

std::optional<std::string_view> service_of_group(std::string_view group) {
  static const auto prefix = model::catalog::index_of_service({});
  if (!group.starts_with(prefix))
    return std::nullopt;
  return group.substr(prefix.size());
}

host implicit_bare_host(std::string_view address) {
  host out;
  out.record = std::make_shared<const pb::HostRecord>(implicit_host(address));
  out.name = lower(out.record->name());
  out.checks.insert_or_assign(
      model::catalog::host_is_alive,
      std::make_shared<const pb::CheckRecord>(alive_check(out.record->name())));
  out.checks_by_service.insert_or_assign("", out.checks);
  out.summary =
      std::make_shared<const host_summary>(out.name, out.record, out.checks);
  return out;
}

bool merged_snapshot::is_plain() const noexcept {
  return summaries_.empty()
         && std::ranges::all_of(
             stamps_, [](const group_stamp& one) { return one.stamp == 0; });
}

std::uint64_t merged_snapshot::index_of(std::string_view group) const {
  std::uint64_t stamp = 0;
  if (const auto name = service_of_group(group)) {
    if (const auto summary = summaries_.find(*name))
      stamp = summary->index.stamp;
  } else if (const auto* const known = std::ranges::find(stamped_groups, group);
             known != stamped_groups.end()) {
    stamp =
        stamps_[static_cast<std::size_t>(known - stamped_groups.begin())].stamp;
  }
  return stamp != 0 ? stamp : stored_->index_of(group);
}

std::uint64_t merged_snapshot::index_of_service(std::string_view name) const {
  const auto summary =
      summaries_.empty() ? nullptr : summaries_.find(lower(name));
  return summary && summary->index.stamp != 0 ? summary->index.stamp
                                              : stored_->index_of_service(name);
}

std::vector<std::string>
merged_snapshot::addresses_on(std::string_view host_name) const {
  auto out = addresses_.addresses_named(host_name);
  if (const auto stored = stored_->find_host(host_name)) {
    const auto& address = stored->record->address();
    if (const auto at = std::ranges::lower_bound(out, address);
        at == out.end() || *at != address)
      out.insert(at, address);
  }
  std::erase_if(out, [&](const std::string& address) {
    return lower(registered_.host_for(address)) != host_name;
  });
  return out;
}

std::optional<std::string>
merged_snapshot::implicit_address(std::string_view host_name) const {
  if (stored_->find_host(host_name))
    return std::nullopt;
  auto all = addresses_on(host_name);
  if (all.empty())
    return std::nullopt;
  return std::move(all.front());
}

/// Of the addresses that lead to one host, the first healthy one wins.
std::vector<listed_instance>
merged_snapshot::listed_on(const service_sources& from,
                           std::string_view host_name,
                           std::uint32_t port) const {
  std::vector<listed_instance> out;
  if (from.views().empty())
    return out;
  for (const auto& address : addresses_on(host_name))
    for (auto& one : from.listed_at({address, port})) {
      one.host = registered_.host_for(address);
      const auto at =
          std::ranges::lower_bound(out, one.id, {}, &listed_instance::id);
      if (at == out.end() || at->id != one.id)
        out.insert(at, std::move(one));
      else if (!at->from->healthy)
        *at = std::move(one);
    }
  return out;
}

pb::HostedServiceRecord
merged_snapshot::record_of(const listed_instance& instance) const {
  static const std::vector<std::string> no_tags;
  return service_record(instance.host, instance.service, *instance.from,
                        tags_ ? *tags_ : no_tags);
}

std::shared_ptr<const host>
merged_snapshot::find_bare_host(std::string_view name) const {
  if (auto stored = stored_->find_host(name))
    return stored;
  const auto address = implicit_address(lower(name));
  return address ? std::make_shared<const host>(implicit_bare_host(*address))
                 : nullptr;
}

std::shared_ptr<const host>
merged_snapshot::find_bare_host_by_id(std::string_view prefix) const {
  std::vector<std::shared_ptr<const host>> found;
  const auto consider = [&](std::string_view name) {
    if (auto one = find_bare_host(name); one->record->id().starts_with(prefix))
      found.push_back(std::move(one));
    return found.size() < 2;
  };
  stored_->hosts_by_id(prefix,
                       [&](const host& one) { return consider(one.name); });
  implicit_.visit(prefix, consider);
  return found.size() == 1 ? found.front() : nullptr;
}

void merged_snapshot::visit_bare_hosts(
    const std::function<void(const host&)>& visit,
    instance_filter wanted) const {
  auto next = addresses_.next_name(std::nullopt, wanted);
  const auto visit_implicit = [&] {
    if (const auto address = implicit_address(*next))
      visit(implicit_bare_host(*address));
    next = addresses_.next_name(next, wanted);
  };
  stored_->hosts().visit({}, [&](const host& one) {
    while (next && *next < one.name)
      visit_implicit();
    visit(one);
    return true;
  });
  while (next)
    visit_implicit();
}

void merged_snapshot::apply_overrides(const host& bare, host& to) const {
  for (const auto& [id, what] : bare.services) {
    const auto summary = summaries_.find(lower(what->name()));
    if (!summary)
      continue;
    const auto found =
        summary->sources.override_at(endpoint_of(bare.instance_of(what)));
    if (!found || found->stored->what != what)
      continue;
    const auto record = found->record();
    for (auto* in : {&to.services, &to.renamed_services})
      if (!record)
        in->erase(id);
      else if (in->contains(id))
        in->insert_or_assign(id, record);
  }
}

host merged_snapshot::with_instances(const host& bare,
                                     instance_filter wanted) const {
  auto out = bare;
  if (summaries_.empty())
    return out;
  apply_overrides(bare, out);
  std::set<std::pair<std::string_view, std::uint32_t>> ports;
  for (const auto& address : addresses_on(bare.name))
    addresses_.visit_at(address, [&](const address_index::entry& one) {
      if (one.is_among(wanted))
        ports.emplace(one.service.view(), one.port);
    });
  for (const auto& [name, port] : ports)
    for (const auto& one :
         listed_on(summaries_.find(name)->sources, bare.name, port)) {
      auto what =
          std::make_shared<const pb::HostedServiceRecord>(record_of(one));
      const auto check = std::make_shared<const pb::CheckRecord>(
          check_record(*what, one.from->healthy));
      auto own_checks = out.checks_by_service.get(one.id);
      own_checks.insert_or_assign(check->id(), check);
      out.checks_by_service.insert_or_assign(one.id, std::move(own_checks));
      out.checks.insert_or_assign(check->id(), check);
      out.services.insert_or_assign(one.id, std::move(what));
    }
  return out;
}

} // namespace muster::catalog
