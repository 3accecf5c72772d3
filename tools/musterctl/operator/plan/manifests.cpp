#include "tools/musterctl/operator/plan/manifests.hpp"

#include <utility>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "actors/core/base/hash.hpp"
#include "actors/core/base/hex.hpp"

namespace muster::k8s_operator {

namespace {
namespace manifest {

constexpr const char* backup_script =
#include "backup_script.inc"
    ;
constexpr int main_port = 8848;
constexpr int group_readable = 0440;
constexpr int default_stop_delay_s = 5, shutdown_time_s = 30;
constexpr int readiness_failures = 5; // one probe per second

std::string digest(const json::value& of) {
  return std::to_string(stable_hash(json::serialize(of)));
}

json::object labels(const cluster_resource& cluster, const char* component) {
  return {{"app.kubernetes.io/name", "muster"},
          {"app.kubernetes.io/managed-by", operator_name},
          {"app.kubernetes.io/component", component},
          {cluster_label, cluster.name}};
}

json::object selector(const cluster_resource& cluster) {
  return {{"matchLabels", labels(cluster, "server")}};
}

struct kind {
  const char* version;
  const char* name;
  const char* field = "spec"; ///< the one that has the contents
};

json::value object_of(const kind& type, json::object metadata,
                      json::object contents) {
  return json::object{{"apiVersion", type.version},
                      {"kind", type.name},
                      {"metadata", std::move(metadata)},
                      {type.field, std::move(contents)}};
}

json::value owned(const cluster_resource& cluster, const kind& type,
                  const std::string& name, json::object contents) {
  const json::object owner{
      {"apiVersion", api_version},
      {"kind", "MusterCluster"},
      {"name", cluster.name},
      {"uid", text_at(cluster.object, {"metadata", "uid"})},
      {"controller", true}};
  json::object metadata{
      {"name", name},
      {"labels", labels(cluster, "cluster")},
      {"annotations", json::object{{revision_annotation, digest(contents)}}},
      {"ownerReferences", json::array{owner}}};
  return object_of(type, std::move(metadata), std::move(contents));
}

json::object granted_metadata(const cluster_resource& cluster,
                              const std::string& name, const char* component) {
  return {{"name", name},
          {"labels", labels(cluster, component)},
          {"annotations", json::object{{grant_annotation, cluster.name}}}};
}

/// Copies the members of `from`, if it is an object.
void overlay(json::object& onto, const json::value& from) {
  if (const auto* members = from.if_object())
    for (const auto& one : *members)
      onto[one.key()] = one.value();
}

json::object claim_spec(const json::value& section) {
  const json::object requests{{"storage", text_at(section, {"size"})}};
  json::object out{{"accessModes", json::array{"ReadWriteOnce"}},
                   {"resources", json::object{{"requests", requests}}}};
  if (const auto& name = value_at(section, {"storageClassName"});
      name.is_string())
    out["storageClassName"] = name;
  return out;
}

json::object service_spec(const cluster_resource& cluster) {
  json::array ports{json::object{{"name", "http"}, {"port", main_port}},
                    json::object{{"name", "grpc"}, {"port", main_port + 1000}}};
  for (const auto& port : items_at(cluster.spec, {"ports"}))
    ports.push_back(port);
  return {{"selector", labels(cluster, "server")}, {"ports", std::move(ports)}};
}

/// A pod with one container. It meets the `restricted` Pod Security Standard,
/// and has no token for the Kubernetes API.
class pod_builder {
public:
  pod_builder(const cluster_resource& cluster, const char* name)
      : cluster_(cluster) {
    container["name"] = name;
    container["image"] = cluster.image();
    container["terminationMessagePolicy"] = "FallbackToLogsOnError";
    container["securityContext"] = json::parse(R"({
      "allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true,
      "capabilities": {"drop": ["ALL"]}})");
    container["resources"] = json::parse(R"({
      "requests": {"cpu": "50m", "memory": "64Mi"},
      "limits": {"memory": "512Mi"}})");
    // Where `musterctl login` saves its token. An emptyDir would block
    // `kubectl drain`.
    variable("XDG_CONFIG_HOME", "/dev/shm");
  }

  void variable(const char* name, const std::string& value) {
    variables_.emplace_back(json::object{{"name", name}, {"value", value}});
  }

  void variable_from(const char* name, const char* type, json::object source) {
    variables_.emplace_back(
        json::object{{"name", name},
                     {"valueFrom", json::object{{type, std::move(source)}}}});
  }

  void mount(std::string_view name, const char* path) {
    mounts_.emplace_back(json::object{{"name", name}, {"mountPath", path}});
  }

  void volume(const char* name, const char* path, const char* type,
              json::object source) {
    mount(name, path);
    volumes_.emplace_back(
        json::object{{"name", name}, {type, std::move(source)}});
  }

  void secret(const char* name, const char* path, const std::string& from,
              std::initializer_list<const char*> keys) {
    json::array items;
    for (const auto* key : keys)
      items.emplace_back(json::object{{"key", key}, {"path", key}});
    volume(name, path, "secret",
           {{"secretName", from},
            {"defaultMode", group_readable},
            {"items", std::move(items)}});
  }

  void claim(const char* name, const char* path, const std::string& from) {
    volume(name, path, "persistentVolumeClaim", {{"claimName", from}});
  }

  json::object spec(const char* restart_policy) const {
    // Service links would set variables that look like Muster's settings.
    auto out = json::parse(R"({
      "automountServiceAccountToken": false, "enableServiceLinks": false,
      "securityContext": {
        "runAsNonRoot": true, "runAsUser": 10001, "runAsGroup": 10001,
        "fsGroup": 10001, "fsGroupChangePolicy": "OnRootMismatch",
        "seccompProfile": {"type": "RuntimeDefault"}}})")
                   .as_object();
    auto& security = out.at("securityContext").as_object();
    for (const auto& field : cluster_.settings.omitted_ids)
      security.erase(field);
    const auto& custom = value_at(cluster_.spec, {"podTemplate", "spec"});
    overlay(security, value_at(custom, {"securityContext"}));
    for (const auto* field : {"tolerations", "priorityClassName"})
      if (const auto& value = value_at(custom, {field}); !value.is_null())
        out[field] = value;
    // The rules that keep the members apart could leave no room for a Job.
    if (const auto& nodes = value_at(custom, {"affinity", "nodeAffinity"});
        !nodes.is_null())
      out["affinity"] = json::object{{"nodeAffinity", nodes}};
    auto complete = container;
    complete["env"] = variables_;
    complete["volumeMounts"] = mounts_;
    out["containers"] = json::array{complete};
    out["volumes"] = volumes_;
    out["restartPolicy"] = restart_policy;
    if (const auto& nodes = value_at(cluster_.spec, {"nodeSelector"});
        nodes.is_object())
      out["nodeSelector"] = nodes;
    json::array secrets;
    for (const auto& name : cluster_.settings.pull_secrets)
      secrets.emplace_back(json::object{{"name", name}});
    if (!secrets.empty())
      out["imagePullSecrets"] = std::move(secrets);
    return out;
  }

  json::object job_template() const {
    return {{"metadata", json::object{{"labels", labels(cluster_, "job")}}},
            {"spec", spec("Never")}};
  }

  json::object container;

private:
  const cluster_resource& cluster_;
  json::array variables_, mounts_, volumes_;
};

/// Returns the path of the private key in the pod.
std::string mount_archive_key(pod_builder& pod, const std::string& secret) {
  constexpr const char* folder = "/run/secrets/backup-key";
  pod.secret("backup-key", folder, secret, {archive_key_name});
  return std::string(folder) + '/' + archive_key_name;
}

void add_node_settings(const cluster_resource& cluster, pod_builder& pod) {
  pod.variable_from("POD_NAME", "fieldRef", {{"fieldPath", "metadata.name"}});
  pod.variable_from("CONTAINER_POD_IPS", "fieldRef",
                    {{"fieldPath", "status.podIPs"}});
  pod.variable("CONTAINER_READY_PODS",
               cluster.ready_service() + '.' + cluster.settings.space + ".svc."
                   + cluster.settings.cluster_domain + '.');
  for (const auto& [name, key] :
       {std::pair{"MUSTER_CLUSTER_BOOTSTRAP_EXPECT", "bootstrap-expect"},
        std::pair{"MUSTER_CLUSTER_INITIAL_STATE", "initial-state"}})
    pod.variable_from(name, "configMapKeyRef",
                      {{"name", cluster.name + "-join"}, {"key", key}});
  pod.variable("MUSTER_CLUSTER_JOIN", cluster.domain() + ":8848");
  // The root of a volume belongs to root, and can contain lost+found.
  pod.variable("MUSTER_DATA_DIR", "/var/lib/muster/data");
  pod.variable("MUSTER_SERVER_MAIN_PORT", "8848");
  pod.variable("MUSTER_CONSUL_NODE_NAME", "$(POD_NAME)");
  pod.variable("MUSTER_SECURITY_MODE",
               std::string(text_at(cluster.spec, {"securityMode"})));
  pod.variable("MUSTER_STORAGE_PARTITIONS",
               std::to_string(number_at(cluster.spec, {"partitions"})));
  pod.variable("MUSTER_SECURITY_INITIAL_ADMIN_PASSWORD_FILE",
               "/run/secrets/muster/admin-password");
  pod.variable("MUSTER_CLUSTER_JOIN_TOKEN_FILE",
               "/run/secrets/muster/join-token");
  pod.variable("MUSTER_CONSUL_ACL_TOKENS_INITIAL_MANAGEMENT_FILE",
               "/run/secrets/muster/consul-token");
  pod.secret("secrets", "/run/secrets/muster", cluster.credentials_secret(),
             {"admin-password", "consul-token", "join-token"});
  if (cluster.tls_secret().empty())
    return;
  pod.variable("MUSTER_TLS_CERT", "/run/tls/tls.crt");
  pod.variable("MUSTER_TLS_KEY", "/run/tls/tls.key");
  pod.variable("MUSTER_TLS_COMPATIBILITY",
               flag_at(cluster.spec, {"tls", "allowPlaintext"}) ? "true"
                                                                : "false");
  pod.secret("tls", "/run/tls", cluster.tls_secret(),
             {"ca.crt", "tls.crt", "tls.key"});
}

/// Only readiness depends on the other nodes. A restart would not help a node
/// that is waiting for them.
void add_probes(const cluster_resource& cluster, pod_builder& pod) {
  const auto probe = [&](const char* path, int period_s, int failures) {
    const json::object request{
        {"path", path},
        {"port", main_port},
        {"scheme", cluster.tls_secret().empty() ? "HTTP" : "HTTPS"}};
    return json::object{{"httpGet", request},
                        {"periodSeconds", period_s},
                        {"timeoutSeconds", 6},
                        {"failureThreshold", failures}};
  };
  pod.container["startupProbe"] = probe("/health/live", 1, 600);
  pod.container["livenessProbe"] = probe("/health/live", 10, 6);
  pod.container["readinessProbe"] =
      probe("/health/ready?stale=true", 1, readiness_failures);
}

/// Proxies learn of a pod's deletion at the same time as the pod, which must
/// accept connections until they have reacted. Returns the grace period.
std::int64_t add_stop_delay(const cluster_resource& cluster, pod_builder& pod) {
  // The definition of the resource can be older than the operator.
  const auto& given = value_at(cluster.spec, {"stopDelaySeconds"});
  const auto delay =
      given.is_null() ? default_stop_delay_s : number_at(given, {});
  const json::object hook{
      {"command", json::array{"sleep", std::to_string(delay)}}};
  if (delay != 0) {
    pod.container["lifecycle"] =
        json::object{{"preStop", json::object{{"exec", hook}}}};
    // A member that is removed stays in the Service until its probe has failed.
    pod.variable("MUSTER_CLUSTER_REMOVAL_DELAY",
                 std::to_string(readiness_failures + delay));
  }
  return delay + shutdown_time_s;
}

void add_placement(const cluster_resource& cluster, json::object& spec) {
  json::array spread;
  for (const auto* key :
       {"topology.kubernetes.io/zone", "kubernetes.io/hostname"})
    spread.emplace_back(json::object{{"topologyKey", key},
                                     {"maxSkew", 1},
                                     {"whenUnsatisfiable", "ScheduleAnyway"},
                                     {"labelSelector", selector(cluster)}});
  spec["topologySpreadConstraints"] = std::move(spread);
  for (const auto* field : {"affinity", "topologySpreadConstraints"})
    if (const auto& value =
            value_at(cluster.spec, {"podTemplate", "spec", field});
        !value.is_null())
      spec[field] = value;
}

std::string settings_file(const cluster_resource& cluster) {
  std::string out = "# From spec.settings of the MusterCluster.\n";
  for (const auto& [name, value] : k8s::texts_at(cluster.spec, {"settings"}))
    out += json::serialize(json::string_view(name)) + ": "
           + json::serialize(json::string_view(value)) + '\n';
  return out;
}

json::object node_template(const cluster_resource& cluster) {
  pod_builder pod(cluster, "muster");
  pod.container["args"] =
      json::array{"--config", "/etc/muster/application.yml", "--advertise",
                  "$(POD_NAME)." + cluster.domain()};
  pod.container["resources"] = value_at(cluster.spec, {"resources"});
  add_node_settings(cluster, pod);
  add_probes(cluster, pod);
  pod.mount(data_volume, "/var/lib/muster");
  // With a ConfigMap, a container that crashes would get the new settings
  // before its turn.
  pod.volume("settings", "/etc/muster", "downwardAPI",
             json::parse(R"({"items": [{"path": "application.yml", "fieldRef":
               {"fieldPath": "metadata.annotations['muster.io/settings']"}}]})")
                 .as_object());
  const bool syncs = cluster.name == cluster.settings.sync_cluster;
  if (syncs)
    for (const auto& one : cluster.settings.sync_variables)
      pod.variable(one.substr(0, one.find('=')).c_str(),
                   one.substr(one.find('=') + 1));
  const auto grace_s = add_stop_delay(cluster, pod);
  auto spec = pod.spec("Always");
  spec["terminationGracePeriodSeconds"] = grace_s;
  if (syncs) {
    spec["serviceAccountName"] = cluster.settings.sync_account;
    spec["automountServiceAccountToken"] = true;
  }
  add_placement(cluster, spec);
  const auto& custom = value_at(cluster.spec, {"podTemplate", "metadata"});
  auto pod_labels = labels(cluster, "server");
  overlay(pod_labels, value_at(custom, {"labels"}));
  json::object annotations{{"muster.io/settings", settings_file(cluster)}};
  overlay(annotations, value_at(custom, {"annotations"}));
  if (cluster.has_five_replicas())
    annotations[replicas_annotation] = "true";
  if (const auto secret = cluster.tls_secret(); !secret.empty())
    annotations[tls_annotation] = secret;
  const auto revision = digest(json::array{pod_labels, annotations, spec});
  annotations[revision_annotation] = revision;
  return {{"metadata", json::object{{"labels", std::move(pod_labels)},
                                    {"annotations", std::move(annotations)}}},
          {"spec", std::move(spec)}};
}

} // namespace manifest
} // namespace

json::value client_service(const cluster_resource& cluster) {
  auto spec = manifest::service_spec(cluster);
  if (const auto& policy = value_at(cluster.spec, {"ipFamilyPolicy"});
      policy.is_string())
    spec["ipFamilyPolicy"] = policy;
  return manifest::owned(cluster, {"v1", "Service"}, cluster.name,
                         std::move(spec));
}

json::value headless_service(const cluster_resource& cluster) {
  auto spec = manifest::service_spec(cluster);
  spec["clusterIP"] = "None";
  // Nodes must find each other before they are ready.
  spec["publishNotReadyAddresses"] = true;
  return manifest::owned(cluster, {"v1", "Service"}, cluster.name + "-headless",
                         std::move(spec));
}

json::value ready_service(const cluster_resource& cluster) {
  const json::object port{{"name", "http"}, {"port", manifest::main_port}};
  auto out =
      manifest::owned(cluster, {"v1", "Service"}, cluster.ready_service(),
                      {{"clusterIP", "None"},
                       {"selector", manifest::labels(cluster, "server")},
                       {"ports", json::array{port}}});
  out.at("metadata").at("annotations").as_object()["muster.io/sync"] = "false";
  return out;
}

json::value disruption_budget(const cluster_resource& cluster) {
  // A partition can have three replicas however large the cluster is. A pod
  // that is not ready serves no client, and must not block a drain.
  return manifest::owned(cluster, {"policy/v1", "PodDisruptionBudget"},
                         cluster.name,
                         {{"maxUnavailable", 1},
                          {"unhealthyPodEvictionPolicy", "AlwaysAllow"},
                          {"selector", manifest::selector(cluster)}});
}

json::value join_config(const cluster_resource& cluster, int founders) {
  // With `existing`, restored data can found a cluster, but an empty volume
  // cannot.
  const bool is_new = founders != 0 && cluster.restore_claim().empty();
  return manifest::owned(cluster, {"v1", "ConfigMap", "data"},
                         cluster.name + "-join",
                         {{"bootstrap-expect", std::to_string(founders)},
                          {"initial-state", is_new ? "new" : "existing"}});
}

json::value stateful_set(const cluster_resource& cluster, int replicas,
                         std::string_view claim_size) {
  auto storage = value_at(cluster.spec, {"storage"});
  storage.as_object()["size"] = claim_size;
  const json::object claim{{"metadata", json::object{{"name", data_volume}}},
                           {"spec", manifest::claim_spec(storage)}};
  // No node is ready before a majority runs, so the pods start together.
  auto out =
      manifest::owned(cluster, {"apps/v1", "StatefulSet"}, cluster.name,
                      {{"serviceName", cluster.name + "-headless"},
                       {"podManagementPolicy", "Parallel"},
                       {"updateStrategy", json::object{{"type", "OnDelete"}}},
                       {"selector", manifest::selector(cluster)},
                       {"template", manifest::node_template(cluster)}});
  out.at("spec").as_object()["volumeClaimTemplates"] = json::array{claim};
  out.at("spec").as_object()["replicas"] = replicas;
  return out;
}

std::string pod_revision(const cluster_resource& cluster) {
  const json::value pod = manifest::node_template(cluster);
  return std::string(
      text_at(pod, {"metadata", "annotations", revision_annotation}));
}

json::value backup_schedule(const cluster_resource& cluster) {
  const auto& backup = value_at(cluster.spec, {"backup"});
  manifest::pod_builder pod(cluster, "musterctl");
  pod.container["command"] =
      json::array{"/bin/sh", "-c", manifest::backup_script};
  std::string nodes = cluster.tls_secret().empty() ? "" : "https://";
  for (int i = 0; i < number_at(cluster.spec, {"size"}); ++i)
    nodes.append(i == 0 ? "" : ",").append(cluster.member_address(i));
  pod.variable("MUSTER_ADDR", nodes);
  pod.variable("KEEP", std::to_string(number_at(backup, {"keep"})));
  pod.variable_from(
      "CONSUL_HTTP_TOKEN", "secretKeyRef",
      {{"name", cluster.credentials_secret()}, {"key", "consul-token"}});
  pod.secret("secrets", "/run/secrets/muster", cluster.credentials_secret(),
             {"admin-password"});
  pod.claim("backup", "/backup", cluster.backup_claim());
  if (!cluster.tls_secret().empty()) {
    pod.variable("MUSTER_CACERT", "/run/tls/ca.crt");
    pod.secret("tls", "/run/tls", cluster.tls_secret(), {"ca.crt"});
  }
  if (const auto secret = cluster.backup_key_secret(); !secret.empty())
    pod.variable("BACKUP_KEY_FILE", manifest::mount_archive_key(pod, secret));
  const json::object job{
      {"backoffLimit", 3},
      {"activeDeadlineSeconds", number_at(backup, {"timeoutSeconds"})},
      {"template", pod.job_template()}};
  return manifest::owned(cluster, {"batch/v1", "CronJob"},
                         cluster.name + "-backup",
                         {{"schedule", text_at(backup, {"schedule"})},
                          {"concurrencyPolicy", "Forbid"},
                          {"jobTemplate", json::object{{"spec", job}}}});
}

json::value binding_job(const cluster_resource& cluster) {
  manifest::pod_builder pod(cluster, "musterctl");
  pod.container["command"] = json::array{"/bin/sh", "-c", "test -w /backup"};
  pod.claim("backup", "/backup", cluster.backup_claim());
  return manifest::owned(cluster, {"batch/v1", "Job"}, cluster.binding_job(),
                         {{"template", pod.job_template()}});
}

json::value restore_job(const cluster_resource& cluster) {
  manifest::pod_builder pod(cluster, "musterctl");
  pod.container["command"] = json::array{
      "/usr/bin/musterctl", "restore",
      "/backup/" + std::string(text_at(cluster.spec, {"restore", "archive"})),
      "--data", "/var/lib/muster/data"};
  if (flag_at(cluster.spec, {"restore", "originalIsGone"}))
    pod.container["command"].as_array().emplace_back("--original-is-gone");
  if (const auto secret = cluster.restore_key_secret(); !secret.empty())
    pod.container["command"].as_array().emplace_back(
        "--key-file=" + manifest::mount_archive_key(pod, secret));
  pod.claim("backup", "/backup", cluster.restore_claim());
  pod.claim("data", "/var/lib/muster", cluster.data_claim(0));
  return manifest::owned(
      cluster, {"batch/v1", "Job"}, cluster.name + "-restore",
      {{"backoffLimit", 0}, {"template", pod.job_template()}});
}

json::value generated_secret(const cluster_resource& cluster,
                             std::string_view entropy) {
  auto uuid = to_hex(entropy.substr(36, 16));
  for (const auto at : {20U, 16U, 12U, 8U})
    uuid.insert(at, 1, '-');
  // The suffix satisfies the password rules.
  return manifest::object_of(
      {"v1", "Secret", "stringData"},
      manifest::granted_metadata(cluster, cluster.credentials_secret(),
                                 "credentials"),
      {{"admin-password", to_hex(entropy.substr(0, 16)) + "-Aa1"},
       {"join-token", to_hex(entropy.substr(16, 20))},
       {"consul-token", uuid}});
}

json::value first_data_claim(const cluster_resource& cluster) {
  return manifest::object_of(
      {"v1", "PersistentVolumeClaim"},
      {{"name", cluster.data_claim(0)},
       {"labels", manifest::labels(cluster, "server")}},
      manifest::claim_spec(value_at(cluster.spec, {"storage"})));
}

json::value generated_backup_claim(const cluster_resource& cluster) {
  return manifest::object_of(
      {"v1", "PersistentVolumeClaim"},
      manifest::granted_metadata(cluster, cluster.backup_claim(), "backup"),
      manifest::claim_spec(value_at(cluster.spec, {"backup"})));
}

} // namespace muster::k8s_operator
