#pragma once

#include <algorithm>
#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/support/settings/row_kinds.hpp"
#include "protocols/frontend/module/module_spec.hpp"

/// Settings and registration of the service and config sync with Kubernetes.
namespace muster::k8s {

struct api_settings {
  bool enabled = false;
  bool is_outside = false;
  std::string kubeconfig = "/.kube/config";
  std::string cluster = "default";
  std::string contexts;
  std::string account_folder = "/var/run/secrets/kubernetes.io/serviceaccount";
  std::uint32_t resync_s = 300;
  bool creates_events = false;

  bool imports_services = true;
  std::string namespaces;
  bool is_namespaced = false;
  std::string selector;
  bool imports_by_default = true;
  std::string namespace_map = "default=public";
  bool imports_pod_labels = false;
  bool imports_external_names = false;
  std::string addresses = "pod";

  std::string exports;
  std::string export_namespace = "default";
  std::string owner = "muster";
  std::uint32_t export_keep_s = 86'400;

  std::string config_namespaces;
  bool projects_secrets = false;
};

namespace declared {

using namespace keys::kinds;
using own = api_settings;

inline bool is_word(std::string_view text, std::string_view punctuation) {
  text = ascii::trim_space(text);
  return !text.empty() && text.size() < 64
         && ascii::is_made_of(text, punctuation);
}

inline bool is_namespace(std::string_view text) {
  return is_word(text, "-") && ascii::lower(text) == text;
}

inline bool is_pattern(std::string_view text) {
  return is_word(text, "-*");
}

inline std::optional<std::string_view> namespace_named(std::string_view text) {
  return is_namespace(text) ? std::optional(text) : std::nullopt;
}

/// It must be valid as the value of a label.
inline std::optional<std::string_view> label_value(std::string_view text) {
  return is_word(text, "-_.") && ascii::is_alnum(text.front())
                 && ascii::is_alnum(text.back())
             ? std::optional(text)
             : std::nullopt;
}

inline bool is_context(std::string_view text) {
  return label_value(ascii::trim_space(take_until(text, '='))).has_value();
}

template <bool (*IsSource)(std::string_view)>
bool is_mapping(std::string_view text) {
  if (!text.contains('='))
    return is_namespace(text);
  return IsSource(take_until(text, '='))
         && is_word(take_until(text, '/'), "-_*")
         && ascii::is_made_of(ascii::trim_space(text), "-_.:*");
}

inline bool is_export(std::string_view text) {
  return !ascii::trim_space(take_until(text, '=')).empty()
         && (text.empty() || is_namespace(text));
}

/// Released versions ignored the first three rows, and started with any value.
inline constexpr keys::row settings[] = {
    lenient(flag<&own::enabled>("k8s.sync.enabled|k8s.enabled")),
    lenient(flag<&own::is_outside>("k8s.sync.outside-cluster")),
    text<&own::kubeconfig>("k8s.sync.kube-config"),
    parsed<label_value, &own::cluster>("k8s.sync.cluster-name",
                                       "a name of letters, digits and -_."),
    list<is_context, &own::contexts>("k8s.sync.contexts",
                                     "a list of NAME or NAME=CONTEXT, with "
                                     "names of letters, digits and -_."),
    text<&own::account_folder>("k8s.sync.service-account-dir"),
    number<&own::resync_s>("k8s.sync.resync-seconds", 1, second_max),
    flag<&own::creates_events>("k8s.sync.events"),
    flag<&own::imports_services>("k8s.sync.services"),
    list<is_pattern, &own::namespaces>(
        "k8s.sync.namespaces", "a list of namespaces, which may contain *"),
    flag<&own::is_namespaced>("k8s.sync.namespaced"),
    text<&own::selector>("k8s.sync.selector"),
    flag<&own::imports_by_default>("k8s.sync.by-default"),
    may_be_empty(list<is_mapping<is_pattern>, &own::namespace_map>(
        "k8s.sync.namespace-map",
        "a list of KUBERNETES_NAMESPACE=NAMESPACE[/GROUP]")),
    flag<&own::imports_pod_labels>("k8s.sync.pod-labels"),
    flag<&own::imports_external_names>("k8s.sync.external-names"),
    choice<&own::addresses>("k8s.sync.addresses", "pod|external"),
    list<is_export, &own::exports>(
        "k8s.sync.export",
        "a list of [NAMESPACE/][GROUP@@]SERVICE[=KUBERNETES_NAMESPACE]"),
    parsed<namespace_named, &own::export_namespace>("k8s.sync.export-namespace",
                                                    "a Kubernetes namespace"),
    number<&own::export_keep_s>("k8s.sync.export-keep-seconds", 0,
                                365 * second_max),
    parsed<label_value, &own::owner>("k8s.sync.owner",
                                     "a name of letters, digits and -_."),
    list<is_mapping<is_namespace>, &own::config_namespaces>(
        "k8s.sync.config-namespaces",
        "a list of KUBERNETES_NAMESPACE=NAMESPACE[/GROUP], without * on the "
        "left"),
    flag<&own::projects_secrets>("k8s.sync.secrets"),
    later_secret("k8s.*"),
};

inline bool is_enabled(const keys::setting_groups& all) {
  return all.of<own>().enabled;
}

inline std::vector<frontend::setting_error>
check(const frontend::settings_context& node) {
  const auto& chosen = node.settings.of<own>();
  if (chosen.is_namespaced
      && (chosen.namespaces.find_first_not_of(", \t") == std::string::npos
          || chosen.namespaces.contains('*')))
    return {{"k8s.sync.namespaced",
             "k8s.sync.namespaces must name each namespace, without *"}};
  std::vector<std::string_view> names{chosen.cluster};
  for (auto one : split(chosen.contexts, ',')) {
    const auto name = ascii::trim_space(take_until(one, '='));
    if (!name.empty() && std::ranges::count(names, name) != 0)
      return {{"k8s.sync.contexts",
               "two Kubernetes clusters have the name " + std::string(name)}};
    names.push_back(name);
  }
  return {};
}

} // namespace declared

inline constexpr frontend::module_spec module_spec{
    .name = "k8s",
    .title = "Kubernetes sync",
    .port = nullptr,
    .settings = declared::settings,
    .is_enabled = &declared::is_enabled,
    .check = &declared::check};

std::unique_ptr<frontend::api_module> make_module();

} // namespace muster::k8s
