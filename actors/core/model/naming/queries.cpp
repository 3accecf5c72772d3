#include "actors/core/model/naming/queries.hpp"

#include <algorithm>

#include "actors/core/model/naming/domain.hpp"
#include "actors/core/model/naming/tables.hpp"

namespace muster::model {

std::vector<std::pair<std::string, pb::NamespaceRecord>>
namespaces(const state_reader& state) {
  std::vector<std::pair<std::string, pb::NamespaceRecord>> found;
  scan_prefix(state, table_id::name_space, {},
              [&](std::string_view key, std::string_view value) {
                std::string id;
                if (!key_codec::decode(key, id))
                  corrupt("key of a namespace");
                found.emplace_back(std::move(id),
                                   namespace_table::parse(value));
                return true;
              });
  return found;
}

std::vector<service_key> stored_services(const state_reader& state,
                                         std::string_view space) {
  std::vector<service_key> found;
  const auto prefix = space.empty() ? std::string{} : key_codec::encode(space);
  scan_prefix(state, table_id::service, prefix,
              [&](std::string_view key, std::string_view) {
                found.push_back(parse_service_key(key));
                return true;
              });
  scan_prefix(state, synced_instances_table, prefix,
              [&](std::string_view row, std::string_view) {
                auto& key = found.emplace_back();
                std::string source, object;
                if (!key_codec::decode(row, key.space, key.group, key.service,
                                       source, object))
                  corrupt("the key of synced instances does not parse");
                return true;
              });
  std::ranges::sort(found);
  found.erase(std::ranges::unique(found).begin(), found.end());
  return found;
}

std::optional<pb::ServiceRecord> service(const state_reader& state,
                                         const service_key& key) {
  return service_table::get(state, key_of(key));
}

std::vector<pb::InstanceRecord> instances(const state_reader& state,
                                          const service_key& key) {
  std::vector<pb::InstanceRecord> found;
  scan_prefix(state, table_id::instance, key_of(key),
              [&](std::string_view, std::string_view value) {
                found.push_back(instance_table::parse(value));
                return true;
              });
  return found;
}

std::vector<stored_override> overrides(const state_reader& state,
                                       const service_key& key) {
  std::vector<stored_override> found;
  const auto prefix = key_of(key);
  scan_prefix(state, table_id::instance_override, prefix,
              [&](std::string_view row, std::string_view value) {
                auto rest = row.substr(prefix.size());
                stored_override o;
                std::uint64_t port = 0;
                if (!key_codec::decode(rest, o.ip, port, o.cluster))
                  corrupt("key of an override");
                o.port = static_cast<std::uint32_t>(port);
                o.values = override_table::parse(value);
                found.push_back(std::move(o));
                return true;
              });
  return found;
}

void naming_domain::query(const state_reader& state, const pb::NamespacesRead&,
                          pb::Namespaces& answer) {
  for (auto& [id, record] : namespaces(state)) {
    auto& row = *answer.add_rows();
    row.set_id(id);
    *row.mutable_record() = std::move(record);
  }
}

void naming_domain::query(const state_reader& state,
                          const pb::ServicesRead& what,
                          pb::ServiceNames& answer) {
  for (const auto& key : stored_services(state, what.space())) {
    auto& name = *answer.add_names();
    name.set_space(key.space);
    name.set_group(key.group);
    name.set_service(key.service);
  }
}

} // namespace muster::model
