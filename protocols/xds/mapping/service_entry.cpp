#include "protocols/xds/mapping/service_entry.hpp"

#include <algorithm>
#include <map>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "protocols/xds/mapping/endpoints.hpp"
#include "protocols/xds/mapping/wire_values.hpp"
#include "protocols/xds/protocol/resources.hpp"
#include "protocols/xds/rules/names.hpp"
#include "xds/istio.pb.h"

namespace muster::xds {

namespace {

constexpr std::uint32_t mesh_internal = 1;
constexpr std::uint32_t static_resolution = 1;
constexpr std::size_t label_size_max = 63;
constexpr std::size_t domain_size_max = 253;

bool is_label(std::string_view text, std::string_view others) {
  return !text.empty() && text.size() <= label_size_max
         && ascii::is_alnum(text.front()) && ascii::is_alnum(text.back())
         && ascii::is_made_of(text, others);
}

bool is_domain_name(std::string_view text) {
  if (text.empty() || text.size() > domain_size_max || text.ends_with('.'))
    return false;
  while (!text.empty())
    if (!is_label(take_until(text, '.'), "-"))
      return false;
  return true;
}

/// Source:
/// https://kubernetes.io/docs/concepts/overview/working-with-objects/labels/
bool is_kubernetes_label(std::string_view key, std::string_view value) {
  if (key.contains('/') && !is_domain_name(take_until(key, '/')))
    return false;
  return is_label(key, "-_.") && (value.empty() || is_label(value, "-_."));
}

std::string istio_protocol_of(const naming::instance& one) {
  auto name = ascii::lower(one.metadata.get("protocol"));
  if (name == "h2" || name == "http2")
    return "http2";
  if (is_http2_protocol(name))
    return "grpc";
  if (name == "dubbo")
    return "tcp";
  return name == "tcp" || name == "tls" || name == "https" ? name : "http";
}

void add_text_entry(google::protobuf::RepeatedPtrField<wire::TextEntry>& to,
                    const std::string& key, const std::string& value) {
  auto& made = *to.Add();
  made.set_key(key);
  made.set_value(value);
}

void add_workload(const endpoint& from, const std::string& port_name,
                  wire::ServiceEntry& to) {
  const auto& one = *from.source->shown;
  auto& made = *to.add_endpoints();
  made.set_address(from.address);
  made.set_weight(from.weight);
  auto& port = *made.add_ports();
  port.set_key(port_name);
  port.set_value(one.port);
  // Istio needs every part before the last one.
  const auto& [region, zone, sub_zone] = from.place;
  if (!region.empty())
    made.set_locality(
        region + (zone.empty() ? "" : "/" + zone)
        + (zone.empty() || sub_zone.empty() ? "" : "/" + sub_zone));
  std::map<std::string, std::string> labels{{"cluster", one.cluster}};
  for (const auto& [key, value] : one.metadata)
    labels.emplace(ascii::lower(key), value);
  for (const auto& [key, value] : labels)
    if (is_kubernetes_label(key, value))
      add_text_entry(*made.mutable_labels(), key, value);
}

} // namespace

std::string encode_service_entry(const naming::service_view& service,
                                 std::string_view domain_suffix) {
  std::vector<std::string> reported_elsewhere;
  auto all = endpoints_of(service, reported_elsewhere);
  std::erase_if(all, [](const endpoint& one) {
    // A ServiceEntry has no priorities.
    return !one.is_healthy || one.is_host_name || one.source->is_remote();
  });
  if (all.empty())
    return {};
  const auto& first = *all.front().source->shown;
  auto name = full_host(service.key);
  std::ranges::replace(name, '_', '-');
  std::string host(first.metadata.get("istio.hostname"));
  if (!is_domain_name(host))
    host = name + "." + std::string(domain_suffix);
  if (!is_domain_name(host))
    return {};

  wire::ServiceEntry entry;
  entry.add_hosts(host);
  entry.set_location(mesh_internal);
  entry.set_resolution(static_resolution);
  const auto protocol = istio_protocol_of(first);
  auto& port = *entry.add_ports();
  port.set_number(first.port);
  port.set_protocol(ascii::upper(protocol));
  port.set_name(protocol);
  for (const auto& one : all)
    add_workload(one, protocol, entry);

  wire::McpResource out;
  auto body = entry.SerializeAsString();
  auto& metadata = *out.mutable_metadata();
  metadata.set_name(name.substr(name.rfind('.') + 1) + "/" + name);
  metadata.set_version(version_text(stable_hash(body)));
  add_text_entry(*metadata.mutable_labels(), "registryType", "nacos");
  add_text_entry(*metadata.mutable_annotations(), "virtual", "1");
  set_any(*out.mutable_body(), "istio.networking.v1alpha3.ServiceEntry",
          std::move(body));
  return out.SerializeAsString();
}

} // namespace muster::xds
