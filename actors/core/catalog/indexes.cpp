#include "actors/core/catalog/indexes.hpp"

#include "actors/core/model/catalog/groups.hpp"
#include "actors/core/model/table.hpp"

namespace muster::catalog {

index_entries entries_for(const std::string& host, const pb::HostRecord& one) {
  index_entries out;
  out.push_back(
      {key_codec::encode(index_by::host_address, one.address(), host), host});
  if (!one.id().empty())
    out.push_back(
        {key_codec::encode(index_by::host_id) + one.id() + '\0' + host, host});
  return out;
}

index_entries entries_for(const std::string& host,
                          const pb::HostedServiceRecord& one) {
  index_entries out;
  // Instances of other APIs have no index, and are not looked up in this way.
  if (one.create_index() == 0)
    return out;
  const auto add = [&](const auto&... parts) {
    out.push_back(
        {key_codec::encode(parts..., host, one.id()), host, one.id()});
  };
  const auto name = model::catalog::lower(one.name());
  if (one.by_agent())
    add(index_by::agent_service, one.id());
  if (!one.address().empty())
    add(index_by::address, one.address(), name, one.id());
  if (!one.sidecar_of().empty())
    add(index_by::sidecar, host, one.sidecar_of());
  if (one.kind() == "connect-proxy")
    add(index_by::mesh_name,
        model::catalog::lower(model::catalog::json_string_at(
            one.proxy(), "DestinationServiceName")),
        name);
  else if (!one.connect().empty())
    add(index_by::mesh_name, name, name);
  return out;
}

index_entries entries_for(const std::string& host, const pb::CheckRecord& one) {
  index_entries out;
  if (one.by_agent())
    out.push_back(
        {key_codec::encode(index_by::agent_check, one.id(), host), host});
  return out;
}

index_entries entries_for(const std::string& id, const pb::SessionRecord& one) {
  const auto host = model::catalog::lower(one.host());
  index_entries out;
  out.push_back({key_codec::encode(index_by::session_host, host, id), id});
  for (const auto* checks : {&one.host_checks(), &one.service_checks()})
    for (const auto& check : *checks)
      out.push_back(
          {key_codec::encode(index_by::session_check, host, check, id), id});
  return out;
}

index_entries entries_for(const std::string& key,
                          const pb::DocumentRecord& one) {
  index_entries out;
  for (const auto& each : model::catalog::field_keys(
           key, one.body(), model::catalog::index_place::memory))
    out.push_back({key_codec::encode(index_by::field) + each, key});
  return out;
}

} // namespace muster::catalog
