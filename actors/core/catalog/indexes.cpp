#include "actors/core/catalog/indexes.hpp"

#include "actors/core/model/catalog/groups.hpp"
#include "actors/core/model/table.hpp"

namespace muster::catalog {

index_entries entries_for(const std::string& host,
                          const pb::HostRecord& record) {
  index_entries out;
  out.push_back(
      {key_codec::encode(index_by::host_address, record.address(), host),
       host});
  if (!record.id().empty())
    out.push_back(
        {key_codec::encode(index_by::host_id) + record.id() + '\0' + host,
         host});
  return out;
}

index_entries entries_for(const std::string& host,
                          const pb::HostedServiceRecord& service) {
  index_entries out;
  // Instances of other APIs have no index, and are not looked up in this way.
  if (service.create_index() == 0)
    return out;
  const auto add = [&](const auto&... parts) {
    out.push_back(
        {key_codec::encode(parts..., host, service.id()), host, service.id()});
  };
  const auto name = model::catalog::lower(service.name());
  if (service.by_agent())
    add(index_by::agent_service, service.id());
  if (!service.address().empty())
    add(index_by::address, service.address(), name, service.id());
  if (!service.sidecar_of().empty())
    add(index_by::sidecar, host, service.sidecar_of());
  if (service.kind() == "connect-proxy")
    add(index_by::mesh_name,
        model::catalog::lower(model::catalog::json_string_at(
            service.proxy(), "DestinationServiceName")),
        name);
  else if (!service.connect().empty())
    add(index_by::mesh_name, name, name);
  return out;
}

index_entries entries_for(const std::string& host,
                          const pb::CheckRecord& check) {
  index_entries out;
  if (check.by_agent())
    out.push_back(
        {key_codec::encode(index_by::agent_check, check.id(), host), host});
  return out;
}

index_entries entries_for(const std::string& id,
                          const pb::SessionRecord& record) {
  const auto host = model::catalog::lower(record.host());
  index_entries out;
  out.push_back({key_codec::encode(index_by::session_host, host, id), id});
  for (const auto* checks : {&record.host_checks(), &record.service_checks()})
    for (const auto& check : *checks)
      out.push_back(
          {key_codec::encode(index_by::session_check, host, check, id), id});
  return out;
}

index_entries entries_for(const std::string& key,
                          const pb::DocumentRecord& record) {
  index_entries out;
  for (const auto& each : model::catalog::field_keys(
           key, record.body(), model::catalog::index_place::memory))
    out.push_back({key_codec::encode(index_by::field) + each, key});
  return out;
}

} // namespace muster::catalog
