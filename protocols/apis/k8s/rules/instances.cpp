#include "protocols/apis/k8s/rules/instances.hpp"

#include <algorithm>
#include <map>
#include <utility>

#include <boost/json/serialize.hpp>

#include "actors/core/base/edit_distance.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/catalog/names.hpp"
#include "actors/core/model/table.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::k8s {

namespace {
namespace importing {

constexpr std::string_view own_prefix = "muster.io/";
constexpr std::string_view consul_prefix = "consul.hashicorp.com/service-";
constexpr std::string_view addresses_annotation = "muster.io/addresses";
constexpr std::size_t service_name_max = 512;
constexpr std::size_t cluster_name_max = 64;
constexpr std::size_t metadata_bytes_max = 8'192;
constexpr double weight_max = 10'000;
/// These keep one slice's command well below the limit of a Raft entry.
constexpr std::size_t slice_instances_max = 5'000;
constexpr std::size_t slice_bytes_max = std::size_t{4} << 20U;

std::vector<named_port> read_ports(std::span<const json::value> from) {
  std::vector<named_port> out;
  for (const auto& one : from)
    if (const auto number = number_at(one, {"port"});
        number > 0 && number <= 65'535)
      out.push_back({std::string(text_at(one, {"name"})),
                     static_cast<std::uint16_t>(number),
                     text_at(one, {"protocol"}) == "TCP",
                     static_cast<std::uint16_t>(number_at(one, {"nodePort"}))});
  return out;
}

endpoint read_endpoint(const json::value& from, std::string_view address) {
  const bool is_pod = text_at(from, {"targetRef", "kind"}) == "Pod";
  return {
      std::string(address),
      // With publishNotReadyAddresses, a failing pod is ready but not serving.
      flag_at(from, {"conditions", "ready"}, true)
          && flag_at(from, {"conditions", "serving"}, true),
      flag_at(from, {"conditions", "terminating"}),
      std::string(is_pod ? text_at(from, {"targetRef", "name"}) : ""),
      std::string(text_at(from, {"nodeName"})),
      std::string(text_at(from, {"zone"}))};
}

std::vector<std::string> read_external_addresses(const json::value& service) {
  std::vector<std::string> out;
  for (const auto& one : items_at(service, {"spec", "externalIPs"}))
    out.emplace_back(text_at(one));
  if (!out.empty() || text_at(service, {"spec", "type"}) != "LoadBalancer")
    return out;
  for (const auto& one :
       items_at(service, {"status", "loadBalancer", "ingress"}))
    out.emplace_back(
        text_at(one, {text_at(one, {"ip"}).empty() ? "hostname" : "ip"}));
  return out;
}

slice_object read_endpoints_object(const json::value& from) {
  slice_object out{std::string(text_at(from, {"metadata", "name"})), {}};
  for (const auto& each : items_at(from, {"subsets"})) {
    auto& to = out.subsets.emplace_back();
    to.ports = read_ports(items_at(each, {"ports"}));
    for (const std::string_view list : {"addresses", "notReadyAddresses"})
      for (const auto& one : items_at(each, {list}))
        to.endpoints.emplace_back(read_endpoint(one, text_at(one, {"ip"})))
            .is_ready = list == "addresses";
  }
  return out;
}

/// Muster's annotation if the Service has it, and otherwise Consul's.
std::string key_for(const service_object& of, std::string_view own,
                    std::string_view consul) {
  auto key = std::string(own_prefix).append(own);
  return of.annotations.contains(key)
             ? key
             : std::string(consul_prefix).append(consul);
}

result<bool> is_selected(const sync_rules& rules, std::string_view space,
                         std::string_view name, const service_object& service) {
  const bool is_in_scope =
      rules.namespaces.empty()
          ? !space.starts_with("kube-")
          : std::ranges::any_of(rules.namespaces, [space](const auto& one) {
              return one.matches(space);
            });
  if (!is_in_scope)
    return false;
  // Even an API server without any data has this Service.
  const bool is_api_server = space == "default" && name == "kubernetes";
  return flag_from(service.annotations, key_for(service, "sync", "sync"),
                   rules.imports_by_default && !is_api_server);
}

/// In Consul's annotation, a number is the port to register. 0 if there is
/// none.
std::uint16_t exact_port_of(const service_object& service) {
  const auto key = key_for(service, "port", "port");
  const auto text = common::trim(label_of(service.annotations, key));
  return key.starts_with(consul_prefix)
             ? parse_number<std::uint16_t>(text).value_or(0)
             : std::uint16_t{0};
}

/// One port by default, because clients would also send their requests to a
/// port for metrics.
result<std::vector<named_port>> chosen_ports(const service_object& service) {
  const auto key = key_for(service, "port", "port");
  const auto wanted = common::trim(label_of(service.annotations, key));
  if (wanted == "*" || service.ports.empty())
    return service.ports;
  const auto found =
      std::ranges::find_if(service.ports, [wanted](const named_port& one) {
        return wanted.empty()
                   ? one.is_tcp
                   : one.name == wanted || std::to_string(one.number) == wanted;
      });
  if (found != service.ports.end())
    return std::vector{*found};
  if (wanted.empty())
    return std::vector{service.ports.front()};
  if (exact_port_of(service) != 0)
    return std::vector<named_port>();
  return fail(errc::invalid_argument,
              "the annotation " + key + " names no port of the Service");
}

result<label_map> annotated_metadata(const service_object& service) {
  label_map out;
  const auto meta_prefix = std::string(consul_prefix) + "meta-";
  for (const auto& [key, value] : service.annotations)
    if (key.starts_with(meta_prefix))
      out[key.substr(meta_prefix.size())] = value;
  std::vector<std::string> tags;
  for (const auto part : parts_of(label_of(
           service.annotations, std::string(consul_prefix) + "tags"))) {
    if (tags.empty() || !tags.back().ends_with('\\'))
      tags.emplace_back(part);
    else // an escaped comma
      tags.back().replace(tags.back().size() - 1, 1, ",").append(part);
  }
  if (!tags.empty())
    out[std::string(catalog::tags_key)] = catalog::write_tags(tags);
  const auto text = label_of(service.annotations, "muster.io/metadata");
  if (common::blank(text))
    return out;
  const auto parsed = parse_or_null(text);
  if (!parsed.is_object())
    return fail(errc::invalid_argument,
                "the annotation muster.io/metadata must be a JSON object");
  for (const auto& one : parsed.get_object())
    out[std::string(one.key())] = one.value().is_string()
                                      ? std::string(text_at(one.value()))
                                      : json::serialize(one.value());
  return out;
}

/// What the annotations say about all instances of a Service.
struct service_plan {
  service_key key;
  std::string cluster;
  double weight = 1;
  std::vector<named_port> ports;
  label_map metadata;
};

/// The port of the Service, and the one that its instances get.
using port_pair = std::pair<named_port, std::uint16_t>;

/// A number in Consul's annotation that only the Service has means its target
/// port, because no pod would accept connections on it.
std::vector<port_pair> ports_in(const std::vector<named_port>& of_slice,
                                const service_plan& plan,
                                const service_object& service,
                                bool is_external) {
  std::vector<port_pair> out;
  const auto exact = exact_port_of(service);
  const auto same = std::ranges::find(of_slice, exact, &named_port::number);
  if (exact != 0
      && (plan.ports.empty() || is_external || same != of_slice.end())) {
    const auto own =
        same == of_slice.end()
            ? service.ports.end()
            : std::ranges::find(service.ports, same->name, &named_port::name);
    out.emplace_back(own != service.ports.end() ? *own : named_port{{}, exact},
                     exact);
    return out;
  }
  for (const auto& wanted : plan.ports)
    if (const auto port =
            std::ranges::find(of_slice, wanted.name, &named_port::name);
        port != of_slice.end())
      out.emplace_back(wanted, port->number);
  return out;
}

/// Fails if the Service asks for something that it cannot get.
result<void> check_service(const service_object& service) {
  if (const auto given =
          common::trim(label_of(service.annotations, addresses_annotation));
      !given.empty() && given != "pod")
    return fail(errc::invalid_argument,
                "the annotation muster.io/addresses can only be pod");
  // Portless Services are common, so only one that is meant for Muster counts.
  if (service.ports.empty() && !service.annotations.empty()
      && exact_port_of(service) == 0)
    return fail(errc::invalid_argument,
                "the Service has no port, which an instance needs");
  return {};
}

result<service_plan> plan_for(const sync_rules& rules, std::string_view space,
                              std::string_view name,
                              const service_object& service) {
  const auto& notes = service.annotations;
  auto key = service_target(rules, space, notes);
  auto own_name = name_from(notes, key_for(service, "service-name", "name"),
                            name, service_name_max);
  auto cluster = name_from(notes, "muster.io/cluster", default_cluster,
                           cluster_name_max, "-");
  auto ports = chosen_ports(service);
  auto metadata = annotated_metadata(service);
  const auto failure = [](const auto& one) {
    return one ? nullptr : &one.error();
  };
  const auto checked = check_service(service);
  for (const auto* cause :
       {failure(key), failure(own_name), failure(cluster), failure(ports),
        failure(metadata), failure(checked)})
    if (cause != nullptr)
      return std::unexpected(*cause);
  const auto weight_key = key_for(service, "weight", "weight");
  const auto weight_text = common::trim(label_of(notes, weight_key));
  const auto weight =
      weight_text.empty() ? 1 : parse_number<double>(weight_text).value_or(-1);
  if (!(weight >= 0 && weight <= weight_max))
    return fail(errc::invalid_argument, "the annotation " + weight_key
                                            + " must be a number from 0 to "
                                              "10000");
  key->service = std::move(*own_name);
  for (const auto& [field, value] :
       {std::pair<std::string_view, std::string_view>{"muster.source", "k8s"},
        {catalog::source_key, "kubernetes"},
        {"k8s.cluster", rules.cluster},
        {"k8s.namespace", space},
        {"k8s.service", name}})
    (*metadata)[std::string(field)] = value;
  return service_plan{std::move(*key), std::move(*cluster), weight,
                      std::move(*ports), std::move(*metadata)};
}

// Serialized records merge when they are joined, and a later key of the
// metadata wins. So what the instances of a slice share is serialized once.

std::string with_metadata(pb::InstanceRecord record, const label_map& all) {
  record.mutable_metadata()->insert(all.begin(), all.end());
  return to_bytes(record);
}

std::string shared_part(const service_plan& plan, const named_port& of_service,
                        const std::vector<named_port>& all_ports) {
  auto metadata = plan.metadata;
  metadata["servicePort"] = std::to_string(of_service.number);
  for (const auto& port : all_ports)
    if (!port.name.empty())
      metadata.emplace("port-" + port.name, std::to_string(port.number));
  pb::InstanceRecord out;
  out.set_weight(plan.weight);
  out.set_cluster(plan.cluster);
  return with_metadata(std::move(out), metadata);
}

std::string own_part(const service_plan& plan, const endpoint& from,
                     std::uint16_t port) {
  pb::InstanceRecord out;
  out.set_ip(from.address);
  out.set_port(port);
  out.set_healthy(from.is_ready);
  out.set_enabled(!from.is_terminating);
  auto& metadata = *out.mutable_metadata();
  for (const auto& [key, value] : {std::pair{"k8s.pod", &from.pod},
                                   {"k8s.node", &from.node},
                                   {"k8s.zone", &from.zone}})
    if (!value->empty())
      metadata[key] = *value;
  if (!from.zone.empty() && !plan.metadata.contains("zone"))
    metadata["zone"] = from.zone;
  return to_bytes(out);
}

using instance_map =
    std::map<std::pair<std::string, std::uint16_t>, std::string>;

result<pb::SyncChange::Instances> as_change(const service_key& key,
                                            instance_map found) {
  pb::SyncChange::Instances out;
  out.mutable_service()->set_namespace_id(key.space);
  out.mutable_service()->set_group(key.group);
  out.mutable_service()->set_service(key.service);
  for (auto& [where, record] : found) {
    auto& one = *out.add_instances();
    one.set_ip(where.first);
    one.set_port(where.second);
    one.set_record(std::move(record));
  }
  const auto bytes = to_bytes(out);
  if (bytes.size() > slice_bytes_max)
    return fail(errc::resource_exhausted,
                "the instances of one slice are larger than 4 MiB");
  out.set_digest(stable_hash(bytes));
  return out;
}

} // namespace importing
} // namespace

std::optional<service_object> read_service(const json::value& from) {
  service_object out{
      texts_at(from, {"metadata", "labels"}),
      texts_at(from, {"metadata", "annotations"}),
      importing::read_ports(items_at(from, {"spec", "ports"})),
      std::string(text_at(from, {"spec", "type"}) == "ExternalName"
                      ? text_at(from, {"spec", "externalName"})
                      : ""),
      std::string(text_at(from, {"spec", "type"})),
      importing::read_external_addresses(from)};
  if (out.labels.contains(owner_label))
    return std::nullopt;
  std::erase_if(out.annotations, [](const auto& one) {
    return !one.first.starts_with(importing::own_prefix)
           && !one.first.starts_with(importing::consul_prefix);
  });
  return out;
}

std::optional<slice_object> read_slice(const json::value& from) {
  const auto& labels = value_at(from, {"metadata", "labels"});
  if (!value_at(labels, {owner_label}).is_null())
    return std::nullopt;
  if (value_at(from, {"addressType"}).is_null())
    return importing::read_endpoints_object(from);
  slice_object out{std::string(text_at(labels, {service_name_label})), {}};
  auto& to = out.subsets.emplace_back();
  to.ports = importing::read_ports(items_at(from, {"ports"}));
  // Kubernetes gives no meaning to an endpoint's further addresses.
  for (const auto& one : items_at(from, {"endpoints"}))
    if (const auto& addresses = items_at(one, {"addresses"});
        !addresses.empty())
      to.endpoints.push_back(
          importing::read_endpoint(one, text_at(addresses.front())));
  return out;
}

slice_object slice_of_external(std::string name,
                               const service_object& service) {
  auto host = service.external_name;
  if (host.ends_with('.'))
    host.pop_back();
  return {std::move(name), {{service.ports, {{std::move(host)}}}}};
}

bool has_external_addresses(const sync_rules& rules,
                            const service_object& service) {
  return rules.imports_external_addresses && service.external_name.empty()
         && !service.annotations.contains(importing::addresses_annotation)
         && (!service.external_addresses.empty() || service.type == "NodePort"
             || service.type == "LoadBalancer");
}

std::optional<node_addresses> read_node_addresses(const json::value& from) {
  node_addresses out;
  for (const std::string_view type : {"ExternalIP", "InternalIP"})
    for (const auto& one : items_at(from, {"status", "addresses"})) {
      const auto address = text_at(one, {"address"});
      auto& known = address.contains(':') ? out.ipv6 : out.ipv4;
      if (known.empty() && text_at(one, {"type"}) == type)
        known = address;
    }
  return out;
}

slice_object merged_slice(std::string name, const service_object& service,
                          const std::vector<const slice_object*>& slices,
                          const node_lookup& addresses_of) {
  // A load balancer that has no address yet is reached through its node ports.
  const bool uses_nodes = service.external_addresses.empty();
  std::map<std::string, endpoint> by_address;
  bool has_ready_pod = false;
  for (const auto* slice : slices)
    for (const auto& subset : slice->subsets)
      for (const auto& pod : subset.endpoints) {
        const bool is_ready = pod.is_ready && !pod.is_terminating;
        has_ready_pod = has_ready_pod || is_ready;
        const auto* node = uses_nodes ? addresses_of(pod.node) : nullptr;
        if (node == nullptr)
          continue;
        // A node port is open only for the IP families of the endpoints.
        const auto& address =
            pod.address.contains(':') ? node->ipv6 : node->ipv4;
        const endpoint made{address, false, false, {}, pod.node, pod.zone};
        auto& known = by_address.try_emplace(address, made).first->second;
        known.is_ready = known.is_ready || is_ready;
      }
  slice_object out{std::move(name), {}};
  auto& to = out.subsets.emplace_back();
  for (const auto& port : service.ports)
    if (const auto number = uses_nodes ? port.node_port : port.number)
      to.ports.push_back({port.name, number, port.is_tcp});
  for (auto& [address, one] : by_address)
    to.endpoints.push_back(std::move(one));
  for (const auto& address : service.external_addresses)
    to.endpoints.push_back({address, has_ready_pod});
  return out;
}

std::vector<std::string> misspelled_annotations(const service_object& service) {
  constexpr std::size_t typos_max = 2;
  constexpr std::string_view names[] = {"addresses",    "cluster",   "group",
                                        "metadata",     "namespace", "port",
                                        "service-name", "sync",      "weight"};
  std::vector<std::string> out;
  for (const auto& [key, value] : service.annotations)
    for (const auto name : names)
      if (const auto meant = std::string(importing::own_prefix).append(name);
          key != meant && edit_distance(key, meant, typos_max) <= typos_max)
        out.push_back("the annotation " + key + " has no effect; did you mean "
                      + meant + "?");
  return out;
}

std::optional<label_map> read_pod_labels(const json::value& from) {
  return texts_at(from, {"metadata", "labels"});
}

result<pb::SyncChange::Instances> instances_of(const sync_rules& rules,
                                               std::string_view space,
                                               const service_object& service,
                                               const slice_object& slice,
                                               const pod_lookup& pod_labels) {
  const auto selected =
      importing::is_selected(rules, space, slice.service, service);
  MUSTER_TRY(selected);
  if (!*selected)
    return pb::SyncChange::Instances{};
  const auto plan = importing::plan_for(rules, space, slice.service, service);
  MUSTER_TRY(plan);
  importing::instance_map found;
  const auto of_service = importing::with_metadata({}, service.labels);
  for (const auto& [ports, endpoints] : slice.subsets)
    for (const auto& [wanted, port] : importing::ports_in(
             ports, *plan, service, has_external_addresses(rules, service))) {
      const auto shared = importing::shared_part(*plan, wanted, ports);
      for (const auto& one : endpoints) {
        auto record = of_service;
        if (const auto* labels = pod_labels(std::string(space) + '/' + one.pod))
          record += importing::with_metadata({}, *labels);
        record.append(shared).append(importing::own_part(*plan, one, port));
        if (record.size() > importing::metadata_bytes_max)
          return fail(errc::resource_exhausted,
                      "the metadata of an instance is larger than 8 KiB");
        if (!one.address.empty())
          found.emplace(std::pair(one.address, port), std::move(record));
        if (found.size() > importing::slice_instances_max)
          return fail(errc::resource_exhausted,
                      "one slice has more than 5000 instances");
      }
    }
  return importing::as_change(plan->key, std::move(found));
}

} // namespace muster::k8s
