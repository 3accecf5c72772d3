#include "protocols/apis/consul/v1/services/ownership.hpp"

#include <algorithm>
#include <cstddef>
#include <map>
#include <memory>
#include <ranges>
#include <string>
#include <type_traits>
#include <utility>

#include "actors/core/catalog/check_notes.hpp"
#include "actors/core/catalog/names.hpp"
#include "protocols/apis/consul/v1/cluster/servers.hpp"

namespace muster::consul::v1 {

namespace {
namespace ownership {

/// Named after the caller's host and the service ID. The body is a
/// `HostedServiceRecord` with only the fields that identify an instance.
constexpr std::string_view claims = "owner-claim";
/// Named after a service ID. It changes whenever another host takes the ID.
constexpr std::string_view id_guards = "owner-guard";

pb::DocumentChange::Write& add_write(pb::DocumentChange& change,
                                     std::string_view document_kind,
                                     std::string name) {
  auto& out = *change.add_writes();
  out.set_kind(std::string(document_kind));
  out.set_name(std::move(name));
  return out;
}

/// Returns null if the claimed instance is gone.
const catalog::instance* claimed_instance(const catalog::table_snapshot& in,
                                          const catalog::document& claim) {
  pb::HostedServiceRecord identity;
  const catalog::instance* found = nullptr;
  if (identity.ParseFromString(claim.record.body()))
    in.instances_at(identity.address(), identity.name(), identity.id(),
                    [&](const catalog::instance& instance) {
                      if (instance.what->by_agent()
                          && instance.what->port() == identity.port())
                        found = &instance;
                      return found == nullptr;
                    });
  return found;
}

/// Calls `visit` with the caller's claims until it returns false.
template <class Visitor>
void visit_claims(const call& c, std::string_view caller,
                  const Visitor& visit) {
  const auto prefix =
      groups::document_key(claims, catalog::document_name_of(caller, {}));
  c.stored->documents().visit(prefix, [&](const catalog::document& claim) {
    return claim.name.starts_with(prefix) && visit(claim);
  });
}

/// A claim includes the sidecars that came with its service.
bool is_claimed(const call& c, std::string_view caller,
                const pb::HostedServiceRecord& service) {
  const auto& id =
      service.sidecar_of().empty() ? service.id() : service.sidecar_of();
  const auto* claim =
      c.stored->find_document(claims, catalog::document_name_of(caller, id));
  const auto* instance =
      claim != nullptr ? claimed_instance(*c.stored, *claim) : nullptr;
  return instance != nullptr && instance->what->host() == service.host();
}

/// The caller's instances on other hosts, with their sidecars.
std::vector<catalog::service_ptr> claimed_services(const call& c,
                                                   std::string_view caller) {
  std::vector<catalog::service_ptr> out;
  visit_claims(c, caller, [&](const catalog::document& claim) {
    if (const auto* instance = claimed_instance(*c.stored, claim)) {
      const auto host = c.stored->find_host(instance->on->name);
      out.push_back(instance->what);
      for (const auto& id :
           c.stored->sidecars_of(host->name, instance->what->id()))
        out.push_back(host->services.get(id));
    }
    return true;
  });
  return out;
}

/// Whether the service's address differs from the one that registered it.
bool is_from_afar(const catalog::host& host,
                  const pb::HostedServiceRecord& service) {
  return !service.address().empty() && !means_own_host(service.address())
         && service.address() != host.record->address()
         && service.resolved_address() != host.record->address();
}

/// Whether other hosts see the record if they share an agent.
bool is_shared(const pb::HostedServiceRecord& service) {
  return service.by_agent();
}

/// A host's maintenance mode stays its own, since all hosts use one ID for it.
bool is_shared(const pb::CheckRecord& check) {
  return check.by_agent()
         && (!check.service_id().empty()
             || check.type() != catalog::maintenance);
}

const pb::HostedServiceRecord*
service_of(const catalog::host& /*host*/,
           const pb::HostedServiceRecord& service) {
  return &service;
}

/// Returns null for a check of the whole host.
const pb::HostedServiceRecord* service_of(const catalog::host& host,
                                          const pb::CheckRecord& check) {
  return host.services.get(check.service_id()).get();
}

/// Without a shared agent, it never picks another host's local instance: many
/// hosts use the same ID, and deregistering twice would remove that instance.
template <class Pointer>
Pointer find(const call& c, shared_map<Pointer> catalog::host::*records,
             std::string_view id) {
  const auto caller = agent_host(c).name();
  if (const auto host = c.stored->find_host(caller))
    if (auto own = ((*host).*records).get(id); own && own->by_agent())
      return own;
  bool has_claims = false;
  visit_claims(c, caller, [&](const catalog::document& /*claim*/) {
    has_claims = true;
    return false;
  });
  Pointer found;
  std::size_t matches = 0;
  const auto consider = [&](const catalog::host& host) {
    const auto record = (host.*records).get(id);
    const auto* service = service_of(host, *record);
    if (has_claims && service != nullptr && is_claimed(c, caller, *service)) {
      found = record;
      return false;
    }
    if (c.at.has_shared_agent) {
      if (is_shared(*record)
          && (!found || found->create_index() < record->create_index()))
        found = record;
      return true;
    }
    found = ++matches == 1 && service != nullptr && is_from_afar(host, *service)
                ? record
                : nullptr;
    return has_claims || matches < 2;
  };
  if constexpr (std::is_same_v<Pointer, catalog::check_ptr>)
    c.stored->hosts_with_agent_check(id, consider);
  else
    c.stored->hosts_with_agent_service(id, consider);
  return found;
}

/// Keeps one record for each ID. Add them in ascending order of precedence.
template <class Pointer>
class listing {
public:
  void add_shared(const Pointer& record) {
    if (!is_shared(*record))
      return;
    auto& listed = by_id_[record->id()];
    if (!listed || listed->create_index() < record->create_index())
      listed = record;
  }

  void add(const Pointer& record) {
    if (record->by_agent())
      by_id_[record->id()] = record;
  }

  std::vector<Pointer> records() const {
    return std::ranges::to<std::vector>(std::views::values(by_id_));
  }

private:
  /// The keys point into the request's snapshot.
  std::map<std::string_view, Pointer> by_id_;
};

template <class Pointer>
std::vector<Pointer> list(const call& c, std::string_view caller,
                          shared_map<Pointer> catalog::host::*records,
                          const std::vector<Pointer>& claimed) {
  listing<Pointer> out;
  if (c.at.has_shared_agent)
    c.stored->hosts().visit({}, [&](const catalog::host& host) {
      for (const auto& [id, record] : host.*records)
        out.add_shared(record);
      return true;
    });
  for (const auto& record : claimed)
    out.add(record);
  if (const auto host = c.stored->find_host(caller))
    for (const auto& [id, record] : (*host).*records)
      out.add(record);
  return out.records();
}

} // namespace ownership
} // namespace

catalog::service_ptr find_agent_service(const call& c, std::string_view id) {
  return ownership::find(c, &catalog::host::services, id);
}

catalog::check_ptr find_agent_check(const call& c, std::string_view id) {
  return ownership::find(c, &catalog::host::checks, id);
}

std::vector<catalog::service_ptr> agent_services(const call& c) {
  const auto caller = agent_host(c).name();
  return ownership::list(c, caller, &catalog::host::services,
                         ownership::claimed_services(c, caller));
}

std::vector<catalog::service_ptr> agent_services_named(const call& c,
                                                       std::string_view name) {
  const auto service = c.stored->find_service(name);
  if (!service)
    return {};
  const auto caller = groups::lower(agent_host(c).name());
  ownership::listing<catalog::service_ptr> listed;
  if (c.at.has_shared_agent)
    for (const auto& instance : service->instances)
      listed.add_shared(instance.what);
  for (const auto& claimed : ownership::claimed_services(c, caller))
    if (claimed->name() == name)
      listed.add(claimed);
  for (auto at = service->lower_bound(caller, {});
       at != service->instances.end() && at->on->name == caller; ++at)
    listed.add(at->what);
  auto out = listed.records();
  // The catalog ignores the case of a name, but an agent does not.
  std::erase_if(out, [&](const auto& each) { return each->name() != name; });
  return out;
}

std::vector<catalog::check_ptr> agent_checks(const call& c) {
  const auto caller = agent_host(c).name();
  std::vector<catalog::check_ptr> claimed;
  for (const auto& service : ownership::claimed_services(c, caller)) {
    const auto host = c.stored->find_host(service->host());
    for (const auto& [id, check] : host->checks_by_service.get(service->id()))
      claimed.push_back(host->checks.get(id));
  }
  return ownership::list(c, caller, &catalog::host::checks, claimed);
}

void add_claim(std::string_view caller, const pb::HostedServiceRecord& service,
               pb::CatalogBatch& batch) {
  pb::HostedServiceRecord identity;
  identity.set_id(service.id());
  identity.set_name(service.name());
  identity.set_address(service.address());
  identity.set_port(service.port());
  ownership::add_write(*batch.add_changes()->mutable_documents(),
                       ownership::claims,
                       catalog::document_name_of(caller, service.id()))
      .set_body(identity.SerializeAsString());
}

void remove_claim(const call& c, std::string_view caller, std::string_view id,
                  pb::CatalogBatch& batch) {
  auto name = catalog::document_name_of(caller, id);
  if (c.stored->find_document(ownership::claims, name) != nullptr)
    ownership::add_write(*batch.add_changes()->mutable_documents(),
                         ownership::claims, std::move(name));
}

std::vector<catalog::instance>
take_service_id(const call& c, const pb::Registration& registration,
                pb::CatalogBatch& batch) {
  const auto& id = registration.services(0).id();
  const auto target = groups::lower(registration.host().name());
  std::vector<catalog::instance> others;
  bool has_id = false;
  c.stored->hosts_with_agent_service(id, [&](const catalog::host& host) {
    if (host.name == target)
      has_id = true;
    else if (const auto service = host.services.get(id);
             ownership::is_shared(*service))
      others.push_back(host.instance_of(service));
    return true;
  });
  std::ranges::sort(others, {}, [](const catalog::instance& instance) {
    return instance.what->create_index();
  });
  const auto* last = c.stored->find_document(ownership::id_guards, id);
  auto& change = *batch.add_changes()->mutable_documents();
  auto& guard = *change.add_guards();
  guard.set_kind(std::string(ownership::id_guards));
  guard.set_name(id);
  guard.set_index(last != nullptr ? last->record.modify_index() : 0);
  // Only a different body advances the document's index.
  if (!has_id || !others.empty())
    ownership::add_write(change, ownership::id_guards, id)
        .set_body(std::to_string(guard.index()));
  return others;
}

bool is_obsolete_ownership(const catalog::table_snapshot& in,
                           const catalog::document& document) {
  if (document.name.starts_with(groups::document_key(ownership::claims)))
    return ownership::claimed_instance(in, document) == nullptr;
  if (!document.name.starts_with(groups::document_key(ownership::id_guards)))
    return false;
  bool is_used = false;
  in.hosts_with_agent_service(document.own_name(),
                              [&](const catalog::host& /*host*/) {
                                is_used = true;
                                return false;
                              });
  return !is_used;
}

} // namespace muster::consul::v1
