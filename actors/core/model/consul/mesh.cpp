// The rules for intentions, sidecar ports and virtual IPs.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/hash.hpp"
#include "actors/core/model/catalog/document_fields.hpp"
#include "actors/core/model/catalog/documents.hpp"
#include "actors/core/model/catalog/groups.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/core/model/consul/evaluation.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::consul {

namespace {
namespace mesh_rules {

using catalog::json_string_at;
using catalog::document_kind::virtual_ips;

/// The kind of the documents that change whenever a sidecar is given a port.
constexpr std::string_view port_choices = "sidecar-port";
constexpr std::uint64_t port_choice_documents = 256;
constexpr std::uint32_t port_max = 65'535;

/// `old_list` is a part of `entry`.
std::string with_sources(std::string_view entry, std::string_view old_list,
                         const std::vector<std::string_view>& sources) {
  const auto at = static_cast<std::size_t>(old_list.data() - entry.data());
  std::string out(entry.substr(0, at));
  char separator = '[';
  for (const auto each : sources) {
    out.push_back(std::exchange(separator, ','));
    out.append(each);
  }
  out.push_back(']');
  out.append(entry.substr(at + old_list.size()));
  return out;
}

/// Version 0.3.0 guards its choice of a port with this document, and replicas
/// of all versions must store the same rows. Hosts share the documents, so that
/// none has to be removed with its host.
void note_port_choice(const evaluation& in, std::string_view host) {
  const auto name =
      std::to_string(stable_hash(catalog::lower(host)) % port_choice_documents);
  const auto last = in.stored.find(port_choices, name);
  // Only a different body advances the document's index.
  std::string body = R"({"Previous":)";
  body.append(std::to_string(last ? last->modify_index() : 0)).push_back('}');
  in.put(port_choices, name, std::move(body));
}

verdict assign_port(const evaluation& in,
                    const pb::ConsulWrite::SidecarPort& what,
                    pb::Registration& to) {
  const auto& host = to.host().name();
  auto& sidecar = *to.mutable_services(to.services_size() - 1);
  const auto kept = in.stored.port_of(host, sidecar.id());
  auto port =
      kept.value_or(std::max(sidecar.port(), catalog::first_sidecar_port));
  while (!kept && in.stored.is_port_taken(host, port))
    ++port;
  if (port > port_max)
    return violated(cause::outdated, port_choices);
  note_port_choice(in, host);
  sidecar.set_port(port);
  for (const auto& tag : what.tagged_addresses())
    (*sidecar.mutable_tagged_addresses())[tag].set_port(port);
  for (auto& check : *to.mutable_checks())
    if (check.id() == what.check_id() && check.service_id() == sidecar.id()) {
      auto& target = *check.mutable_probe()->mutable_target();
      target.erase(target.rfind(':') + 1).append(std::to_string(port));
    }
  return std::nullopt;
}

/// A name keeps its virtual IP until that is deleted as an orphan. `next` is
/// the number of the next address to try.
std::string virtual_ip_of(const evaluation& in, const std::string& name,
                          std::uint64_t& next) {
  constexpr auto field = catalog::document_field::address;
  if (const auto known = in.stored.find(virtual_ips, name))
    return json_string_at(known->body(), field);
  std::string address;
  do {
    const auto n = next++;
    address = "240";
    for (const auto part : {n >> 16U, (n >> 8U) % 256, n % 256})
      address.append(".").append(std::to_string(part));
  } while (in.is_taken(virtual_ips, field, address, name));
  std::string body = R"({"Address":")";
  body.append(address).append("\"}");
  in.put(virtual_ips, name, std::move(body));
  return address;
}

constexpr std::string_view virtual_ip_prefix = "virtual-ip/";
static_assert(virtual_ip_prefix.substr(0, virtual_ip_prefix.size() - 1)
              == virtual_ips);

std::set<std::string> virtual_ips_in_use(const state_reader& state) {
  std::set<std::string> addresses;
  state.scan(catalog::service_table::id, {},
             [&addresses](std::string_view /*key*/, std::string_view value) {
               if (!value.contains(virtual_tag))
                 return true;
               const auto service = catalog::service_table::parse(value);
               for (const auto& [tag, tagged] : service.tagged_addresses())
                 if (tag == virtual_tag)
                   addresses.insert(tagged.address());
               return true;
             });
  return addresses;
}

/// No index leads to a proxy from its destination, so this reads all services
/// once if a name has no instance of its own.
orphan_kind::row_test test_of_virtual_ips(const state_reader& state) {
  return [&state, in_use = std::optional<std::set<std::string>>()](
             std::string_view key, std::string_view value) mutable {
    const auto name = key.substr(virtual_ip_prefix.size());
    if (has_rows(state, catalog::services_by_name::id, key_codec::encode(name)))
      return false;
    if (!in_use)
      in_use = virtual_ips_in_use(state);
    const auto document = catalog::document_table::parse(value);
    return !in_use->contains(
        json_string_at(document.body(), catalog::document_field::address));
  };
}

std::string last_change_of_services(const state_reader& state) {
  return state.get(catalog::index_table::id, catalog::all_services)
      .value_or("");
}

void free_virtual_ip(const apply_step& step, std::string_view key) {
  catalog::document_table::erase(step.state, key);
  catalog::touch_kind_of(step, key);
}

} // namespace mesh_rules
} // namespace

constinit const orphan_kind unused_virtual_ips{
    .table = catalog::document_table::id,
    .prefix = mesh_rules::virtual_ip_prefix,
    .test_in = mesh_rules::test_of_virtual_ips,
    .erase = mesh_rules::free_virtual_ip,
    .evidence = mesh_rules::last_change_of_services};

verdict edit_intentions(const evaluation& in,
                        const pb::ConsulWrite::IntentionEdit& command) {
  constexpr auto kind = catalog::document_kind::intentions;
  const auto was = in.stored.find(kind, command.destination());
  const std::string_view entry = was ? was->body() : command.empty_entry();
  const auto list = catalog::json_member(entry, "Sources");
  auto sources = catalog::json_parts(list);
  const bool is_by_id = !command.removed_id().empty();
  const auto removed = std::erase_if(sources, [&](std::string_view one) {
    return catalog::json_string_at(one, is_by_id ? "LegacyID" : "Name")
           == (is_by_id ? command.removed_id() : command.removed_name());
  });
  if (is_by_id && removed == 0)
    return violated(cause::outdated, kind);
  if (!command.added().empty()) {
    const auto name = catalog::json_string_at(command.added(), "Name");
    for (const auto one : sources)
      if (catalog::json_string_at(one, "Name") == name)
        return violated(cause::duplicate_source, kind, name, sources.size());
    sources.emplace_back(command.added());
  }
  if (sources.empty()) {
    in.erase(kind, command.destination());
    return std::nullopt;
  }
  if (list.empty()) // only a damaged entry has no list
    return violated(cause::outdated, kind);
  auto body = mesh_rules::with_sources(entry, list, sources);
  // An entry that an older version stored can always be made smaller.
  if (body.size() > command.bytes_max() && body.size() > entry.size())
    return violated(cause::too_large, kind, {}, body.size());
  in.put(kind, command.destination(), std::move(body));
  return std::nullopt;
}

verdict assign_addresses(const evaluation& in,
                         const pb::ConsulWrite::MeshRegistration& command,
                         pb::Registration& registration) {
  if (command.has_port() && !registration.services().empty())
    if (auto why = mesh_rules::assign_port(in, command.port(), registration))
      return why;
  auto next = command.first_virtual_ip();
  std::map<std::string, std::string> addresses;
  const auto count =
      std::min(command.mesh_names_size(), registration.services_size());
  for (int at = 0; at < count; ++at) {
    const auto& name = command.mesh_names(at);
    if (name.empty())
      continue;
    if (!addresses.contains(name))
      addresses[name] = mesh_rules::virtual_ip_of(in, name, next);
    auto& service = *registration.mutable_services(at);
    auto& tagged =
        (*service.mutable_tagged_addresses())[std::string(virtual_tag)];
    tagged.set_address(addresses[name]);
    tagged.set_port(service.port());
  }
  return std::nullopt;
}

} // namespace muster::model::consul
