#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "muster/sync.pb.h"
#include "protocols/apis/k8s/rules/sync_rules.hpp"

/// Maps Kubernetes Services and endpoints to instances. Pure, any thread.
namespace muster::k8s {

struct named_port {
  std::string name;
  std::uint16_t number = 0;
  bool is_tcp = true;
  std::uint16_t node_port = 0;
  bool operator==(const named_port&) const = default;
};

struct service_object {
  label_map labels, annotations;
  std::vector<named_port> ports;
  std::string external_name;
  std::string type = {};
  /// Its external IPs, or else the addresses of its load balancer.
  std::vector<std::string> external_addresses = {};
  bool operator==(const service_object&) const = default;
};
/// Leaves out what a Muster cluster has exported.
std::optional<service_object> read_service(const json::value& from);

struct endpoint {
  std::string address;
  bool is_ready = true;
  bool is_terminating = false;
  std::string pod = {}, node = {}, zone = {};
  bool operator==(const endpoint&) const = default;
};

struct slice_object {
  /// An EndpointSlice has one subset, and an Endpoints object any number.
  struct subset {
    std::vector<named_port> ports;
    std::vector<endpoint> endpoints;
    bool operator==(const subset&) const = default;
  };
  std::string service;
  std::vector<subset> subsets;
  bool operator==(const slice_object&) const = default;
};
/// Reads an EndpointSlice, or an Endpoints object.
std::optional<slice_object> read_slice(const json::value& from);
/// The only endpoint of an ExternalName Service is that name.
slice_object slice_of_external(std::string name, const service_object& service);

/// Whether its instances have addresses outside the pod network. They then come
/// from `merged_slice`, and not from each of its slices.
bool has_external_addresses(const sync_rules& rules,
                            const service_object& service);
/// Each is the Node's external IP, or else its internal one, or else empty.
struct node_addresses {
  std::string ipv4, ipv6;
  bool operator==(const node_addresses&) const = default;
};
std::optional<node_addresses> read_node_addresses(const json::value& from);
/// Takes a Node's name. Returns null if it is unknown.
using node_lookup = std::function<const node_addresses*(const std::string&)>;
/// The load balancer's addresses, or those of the Nodes that run the pods. Each
/// is ready if a pod behind it is.
slice_object merged_slice(std::string name, const service_object& service,
                          const std::vector<const slice_object*>& slices,
                          const node_lookup& addresses_of);

/// Describes the annotations that resemble one of Muster's.
std::vector<std::string> misspelled_annotations(const service_object& service);

std::optional<label_map> read_pod_labels(const json::value& from);
/// Takes a pod's ID. Returns null if the labels are unknown or not wanted.
using pod_lookup = std::function<const label_map*(const std::string&)>;

/// What a slice in the Kubernetes namespace `space` contributes. It has no
/// instances if the Service is not selected, and fails if an annotation is
/// invalid. `object` is left empty.
result<pb::SyncChange::Instances> instances_of(const sync_rules& rules,
                                               std::string_view space,
                                               const service_object& service,
                                               const slice_object& slice,
                                               const pod_lookup& pod_labels);

} // namespace muster::k8s
