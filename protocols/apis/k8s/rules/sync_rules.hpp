#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/pattern.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/model/keys.hpp"
#include "protocols/apis/k8s/client/object.hpp"

/// Selects the services and configs to sync with Kubernetes. Pure, any thread.
namespace muster::k8s {

/// Marks the objects that a Muster cluster has exported, with its `owner`.
inline constexpr std::string_view owner_label = "muster.io/owner";
inline constexpr std::string_view service_name_label =
    "kubernetes.io/service-name";

/// The trimmed parts of a list, without the empty ones.
std::vector<std::string_view> parts_of(std::string_view list,
                                       std::string_view separators = ",");

/// `KUBERNETES_NAMESPACE=NAMESPACE[/GROUP]`. A `*` matches any text.
struct namespace_rule {
  std::string from, space, group;
};
std::vector<namespace_rule> namespace_rules(std::string_view list);

/// `[NAMESPACE/][GROUP@@]SERVICE[=KUBERNETES_NAMESPACE]`.
struct export_rule {
  access::pattern space, group, service;
  std::string to;
};
std::vector<export_rule> export_rules(std::string_view list,
                                      std::string_view default_target);

struct sync_rules {
  std::string cluster;
  std::string owner;
  bool creates_events = false;

  bool imports_services = true;
  /// If empty, all namespaces except Kubernetes' own.
  std::vector<access::pattern> namespaces = {};
  /// Each is watched by itself. If empty, one watch covers the whole cluster.
  std::vector<std::string> watched_namespaces = {};
  std::string selector = {};
  bool imports_by_default = true;
  bool imports_external_names = false;
  bool imports_pod_labels = false;
  bool imports_external_addresses = false;
  std::vector<namespace_rule> namespace_map = {};

  std::vector<export_rule> exports = {};
  /// How long a Service outlasts a service that was cleaned up.
  std::uint64_t export_keep_s = 0;

  std::vector<namespace_rule> config_namespaces = {};
  bool projects_secrets = false;
  std::size_t config_bytes_max = 0;

  /// The name under which this cluster's data is stored.
  std::string source() const { return "k8s/" + cluster; }
};

/// Returns the annotation's value, or else `fallback`. Fails unless that is a
/// name that Nacos clients can request.
result<std::string> name_from(const label_map& annotations,
                              std::string_view key, std::string_view fallback,
                              std::size_t bytes_max,
                              std::string_view punctuation = "-_.:");
/// The same for `true` and `false`, in the spellings of Go.
result<bool> flag_from(const label_map& annotations, std::string_view key,
                       bool fallback);

/// Where the services of a Kubernetes namespace go. The name is left empty.
result<service_key> service_target(const sync_rules& rules,
                                   std::string_view from,
                                   const label_map& annotations);
/// Which configs an object may write or read. The data ID is left empty.
result<config_key> config_target(const sync_rules& rules, std::string_view from,
                                 const label_map& annotations);

/// `NAMESPACE/GROUP@@SERVICE` and `NAMESPACE/GROUP/DATA_ID`.
std::string text_of(const service_key& key);
std::string text_of(const config_key& key);

} // namespace muster::k8s
