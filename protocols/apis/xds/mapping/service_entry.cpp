#include "protocols/apis/xds/mapping/service_entry.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "protocols/apis/xds/mapping/endpoints.hpp"
#include "protocols/apis/xds/mapping/wire_values.hpp"
#include "protocols/apis/xds/protocol/resources.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/base/filter/literals.hpp"
#include "xds/istio.pb.h"

namespace muster::xds {

namespace {

constexpr std::uint32_t mesh_internal = 1;
constexpr std::uint32_t static_resolution = 1;
constexpr std::uint32_t dns_resolution = 2;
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

/// Istio merges the endpoints of all entries with one host, so a service could
/// otherwise take the requests for any other.
bool is_foreign_host(const std::string& host, const std::string& own_host,
                     const service_key& key, std::string_view domain_suffix) {
  const auto plain = ascii::lower(host);
  if (const auto meant = parse_platform_host(plain))
    return meant->space != ascii::lower(key.space);
  return plain.ends_with("." + ascii::lower(domain_suffix))
         && plain != ascii::lower(own_host);
}

/// Empty if there is no valid one.
std::string istio_host_of(const naming::service_view& service,
                          const naming::instance& first,
                          const mapping_settings& settings,
                          std::vector<std::string>& problems) {
  auto own = service_entry_name(service.key) + "." + settings.domain_suffix;
  std::string chosen(first.metadata.get("istio.hostname"));
  const auto ignore = [&](std::string_view cause) {
    problems.push_back("the metadata istio.hostname="
                       + filter::quote(chosen.substr(0, domain_size_max))
                       + " is ignored: " + std::string(cause));
  };
  if (!is_domain_name(chosen)) {
    if (!chosen.empty())
      ignore("expected a host name");
  } else if (!settings.allows_foreign_hostnames
             && is_foreign_host(chosen, own, service.key,
                                settings.domain_suffix)) {
    ignore("it belongs to another namespace or service, which needs "
           "xds.allow-foreign-hostnames=true");
  } else {
    return chosen;
  }
  return is_domain_name(own) ? own : "";
}

/// Callers use this port, so it must not follow the health of the instances.
std::uint16_t istio_port_of(const naming::service_view& service,
                            const std::vector<endpoint>& all,
                            std::vector<std::string>& problems) {
  const auto text = service.definition.metadata.get("istio.port");
  if (const auto port = parse_number<std::uint16_t>(text).value_or(0))
    return port;
  if (!text.empty())
    problems.emplace_back("the metadata istio.port is ignored: expected a "
                          "number from 1 to 65535");
  else if (std::ranges::count(all, all.front().port, &endpoint::port)
           != std::ssize(all))
    problems.emplace_back("the port for Istio's callers can change, because "
                          "the instances have different ports; set the service "
                          "metadata istio.port");
  return all.front().port;
}

} // namespace

std::string service_entry_name(const service_key& service) {
  auto out = full_host(service);
  std::ranges::replace(out, '_', '-');
  return out;
}

std::string encode_service_entry(const naming::service_view& service,
                                 const mapping_settings& settings,
                                 std::vector<std::string>& problems) {
  std::vector<std::string> reported_elsewhere;
  auto all = endpoints_of(service, reported_elsewhere);
  // A ServiceEntry has no priorities.
  std::erase_if(all,
                [](const endpoint& one) { return one.source->is_remote(); });
  const bool uses_dns = std::ranges::all_of(all, &endpoint::is_host_name);
  if (!uses_dns
      && std::erase_if(all, std::mem_fn(&endpoint::is_host_name)) != 0)
    problems.emplace_back("Istio gets only the instances with an IP address");
  if (all.empty())
    return {};
  const auto number = istio_port_of(service, all, problems);
  std::erase_if(all, [](const endpoint& one) { return !one.is_healthy; });
  if (all.empty())
    return {};
  const auto& first = *all.front().source->shown;
  const auto name = service_entry_name(service.key);
  const auto host = istio_host_of(service, first, settings, problems);
  if (host.empty())
    return {};

  wire::ServiceEntry entry;
  entry.add_hosts(host);
  entry.set_location(mesh_internal);
  entry.set_resolution(uses_dns ? dns_resolution : static_resolution);
  const auto protocol = istio_protocol_of(first);
  auto& port = *entry.add_ports();
  port.set_number(number);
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
