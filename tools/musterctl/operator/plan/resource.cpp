#include "tools/musterctl/operator/plan/resource.hpp"

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdint>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/base/utc_text.hpp"
#include "tools/musterctl/operator/plan/steps.hpp"

namespace muster::k8s_operator {

namespace {

/// The settings that the pods' volumes, probes and Services depend on.
constexpr auto managed_settings =
    std::to_array<std::string_view>({"cluster.bootstrap-expect",
                                     "cluster.initial-state",
                                     "cluster.join",
                                     "cluster.join-token",
                                     "cluster.leave-on-shutdown",
                                     "cluster.removal-delay",
                                     "consul.acl.tokens.initial-management",
                                     "consul.node-name",
                                     "data.dir",
                                     "member.list",
                                     "security.initial-admin-password",
                                     "security.mode",
                                     "server.grpc.port.offset",
                                     "server.ip",
                                     "server.main.port",
                                     "standalone",
                                     "storage.partitions",
                                     "tls.cert",
                                     "tls.client-auth",
                                     "tls.compatibility",
                                     "tls.enabled",
                                     "tls.key"});

/// A setting's name as musterd compares it.
std::string setting_id(std::string_view setting) {
  auto out = ascii::lower(setting);
  for (const std::string_view prefix : {"muster.", "nacos.", "batata."})
    if (out.starts_with(prefix))
      out.erase(0, prefix.size());
  std::erase_if(out, [](char c) { return c == '.' || c == '_' || c == '-'; });
  return out;
}

std::string_view repository_of(std::string_view image) {
  image = image.substr(0, image.find('@'));
  // A colon before the last slash belongs to the registry's port.
  const auto last = image.find_last_of(":/");
  return last != std::string_view::npos && image[last] == ':'
             ? image.substr(0, last)
             : image;
}

std::optional<int> ordinal_after(const std::string& prefix,
                                 const json::value& object) {
  const auto name = text_at(object, {"metadata", "name"});
  const auto number = name.starts_with(prefix)
                          ? parse_number<int>(name.substr(prefix.size()))
                          : std::nullopt;
  if (!number || *number < 0 || *number >= size_max
      || name != prefix + std::to_string(*number))
    return std::nullopt;
  return number;
}

/// These keys could make a pod count as part of another cluster, or lift its
/// AppArmor profile.
bool is_reserved_key(std::string_view key) {
  static constexpr auto prefixes = std::to_array<std::string_view>(
      {"muster.io/", "app.kubernetes.io/name", "app.kubernetes.io/instance",
       "app.kubernetes.io/component", "app.kubernetes.io/managed-by",
       "container.apparmor.security.beta.kubernetes.io/"});
  return std::ranges::any_of(prefixes, [key](std::string_view prefix) {
    return key.starts_with(prefix);
  });
}

std::string template_refusal(const json::value& pod, bool is_allowed) {
  if (!pod.is_null() && !is_allowed)
    return "spec.podTemplate is not allowed; set the chart's value "
           "operator.allowPodTemplates";
  for (const auto* field : {"labels", "annotations"})
    for (const auto& [key, value] : k8s::texts_at(pod, {"metadata", field}))
      if (is_reserved_key(key))
        return "the key " + key
               + " is reserved; remove it from spec.podTemplate.metadata."
               + field;
  return {};
}

std::string text_or(std::string_view text, std::string fallback) {
  return text.empty() ? std::move(fallback) : std::string(text);
}

std::string archive_claim(const json::value& section, const std::string& name) {
  return section.is_null()
             ? std::string()
             : text_or(text_at(section, {"claimName"}), name + "-backup");
}

} // namespace

std::string api_path(std::string_view space, std::string_view plural,
                     std::string_view name) {
  using group = std::pair<std::string_view, std::string_view>;
  static constexpr auto groups =
      std::to_array<group>({{"musterclusters", api_version},
                            {"statefulsets", "apps/v1"},
                            {"jobs", "batch/v1"},
                            {"cronjobs", "batch/v1"},
                            {"poddisruptionbudgets", "policy/v1"},
                            {"leases", "coordination.k8s.io/v1"}});
  const auto* found = std::ranges::find(groups, plural, &group::first);
  std::string out = found != groups.end() ? "/apis/" : "/api/";
  out.append(found != groups.end() ? found->second : "v1");
  out.append("/namespaces/").append(space).append("/").append(plural);
  if (!name.empty())
    out.append("/").append(name);
  return out;
}

std::string timestamp(wall_time time) {
  return rfc3339_seconds(to_unix_ms(time));
}

bool is_being_deleted(const json::value& object) {
  return !text_at(object, {"metadata", "deletionTimestamp"}).empty();
}

bool is_pod_ready(const json::value& pod) {
  return std::ranges::any_of(items_at(pod, {"status", "conditions"}),
                             [](const json::value& one) {
                               return text_at(one, {"type"}) == "Ready"
                                      && text_at(one, {"status"}) == "True";
                             });
}

double bytes_of(std::string_view quantity) {
  const auto digits = quantity.substr(0, quantity.find_first_of("kKMGTPE"));
  const auto number =
      static_cast<double>(parse_number<std::uint64_t>(digits).value_or(0));
  const auto unit = ascii::lower(quantity.substr(digits.size()));
  if (unit.empty())
    return number;
  const auto power = std::string_view("kmgtpe").find(unit.front()) + 1;
  return number * std::pow(unit.ends_with('i') ? 1024 : 1000, power);
}

std::string secret_value(const json::value& secret, std::string_view key) {
  const auto text = text_at(secret, {"data", key});
  return decode(base64::plain, text.substr(0, text.find('='))).value_or("");
}

cluster_resource::cluster_resource(const json::value& resource,
                                   const operator_settings& given)
    : object(resource), spec(value_at(resource, {"spec"})),
      status(value_at(resource, {"status"})), settings(given),
      name(text_at(resource, {"metadata", "name"})) {}

std::string cluster_resource::image() const {
  return text_or(text_at(spec, {"image"}), settings.image);
}

std::string cluster_resource::domain() const {
  return name + "-headless." + settings.space + ".svc."
         + settings.cluster_domain;
}

bool cluster_resource::has_five_replicas() const {
  return std::ranges::any_of(
      k8s::texts_at(spec, {"settings"}), [](const auto& one) {
        return setting_id(one.first) == "clusterreplicas" && one.second == "5";
      });
}

std::string cluster_resource::member_address(int ordinal) const {
  return name + '-' + std::to_string(ordinal) + '.' + domain() + ":8848";
}

std::string cluster_resource::data_claim(int ordinal) const {
  return std::string(data_volume) + '-' + name + '-' + std::to_string(ordinal);
}

std::optional<int> cluster_resource::pod_ordinal(const json::value& pod) const {
  return ordinal_after(name + '-', pod);
}

std::optional<int>
cluster_resource::claim_ordinal(const json::value& claim) const {
  return ordinal_after(std::string(data_volume) + '-' + name + '-', claim);
}

std::string cluster_resource::credentials_secret() const {
  return text_or(text_at(spec, {"credentialsSecret"}), name + "-credentials");
}

std::string cluster_resource::tls_secret() const {
  return std::string(text_at(spec, {"tls", "secretName"}));
}

std::string cluster_resource::backup_claim() const {
  return archive_claim(value_at(spec, {"backup"}), name);
}

std::string cluster_resource::restore_claim() const {
  return archive_claim(value_at(spec, {"restore"}), name);
}

std::string cluster_resource::backup_key_secret() const {
  return std::string(text_at(spec, {"backup", "keySecret"}));
}

std::string cluster_resource::restore_key_secret() const {
  return std::string(text_at(spec, {"restore", "keySecret"}));
}

bool cluster_resource::is_granted(const json::value& other) const {
  std::string names = ",";
  names.append(text_at(other, {"metadata", "annotations", grant_annotation}));
  std::erase(names, ' ');
  return (names + ',').contains(',' + name + ',');
}

std::string cluster_resource::refusal() const {
  const std::string repository(repository_of(image()));
  if (repository != repository_of(settings.image)
      && std::ranges::count(settings.repositories, repository) == 0)
    return "the image repository " + repository
           + " is not allowed; add it to the chart's value "
             "operator.allowedRepositories";
  for (const auto& [setting, value] : k8s::texts_at(spec, {"settings"}))
    if (std::ranges::count(managed_settings, setting_id(setting), &setting_id)
        != 0)
      return "the operator sets " + setting
             + " itself; remove it from spec.settings";
  return template_refusal(value_at(spec, {"podTemplate"}),
                          settings.allows_pod_templates);
}

} // namespace muster::k8s_operator
