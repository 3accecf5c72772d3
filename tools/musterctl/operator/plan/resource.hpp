#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/json/value.hpp>

#include "actors/core/base/clock.hpp"
#include "protocols/apis/k8s/client/object.hpp"
#include "tools/musterctl/operator/plan/settings.hpp"

/// Reads a MusterCluster custom resource and names its objects, without I/O.
namespace muster::k8s_operator {

namespace json = boost::json;

inline constexpr const char* api_version = "muster.io/v1alpha1";
inline constexpr const char* operator_name = "muster-operator";
inline constexpr const char* cluster_label = "muster.io/member-of";
/// Lists the MusterClusters that are allowed to use a Secret or a claim.
inline constexpr const char* grant_annotation = "muster.io/allowed-clusters";
inline constexpr const char* has_data_annotation = "muster.io/has-data";
inline constexpr const char* revision_annotation = "muster.io/revision";
/// Only a pod with five replicas per partition has it.
inline constexpr const char* replicas_annotation = "muster.io/five-replicas";
inline constexpr const char* tls_annotation = "muster.io/tls-secret";
/// The entry of a `keySecret` that has the archives' private key.
inline constexpr const char* archive_key_name = "backup.key";
inline constexpr std::string_view data_volume = "muster-data";
/// Selects the pods and claims of all clusters' members.
inline constexpr std::string_view member_selector =
    "app.kubernetes.io/managed-by=muster-operator,"
    "app.kubernetes.io/component=server";

/// The path of an object, or of the collection if `name` is empty.
std::string api_path(std::string_view space, std::string_view plural,
                     std::string_view name = {});

/// Such as `2026-01-31T10:00:00Z`. These texts sort by time.
std::string timestamp(wall_time time);

bool is_being_deleted(const json::value& object);
bool is_pod_ready(const json::value& pod);
/// The bytes of a quantity such as `10Gi`; 0 if it has another form.
double bytes_of(std::string_view quantity);
/// Empty if the key is absent.
std::string secret_value(const json::value& secret, std::string_view key);

/// A view of the resource, which must outlive it. The API server has validated
/// the spec and filled in its defaults.
struct cluster_resource {
  cluster_resource(const json::value& resource, const operator_settings& given);

  const json::value& object;
  const json::value& spec;
  const json::value& status;
  const operator_settings& settings;
  std::string name;

  std::string path(std::string_view plural, std::string_view of) const {
    return api_path(settings.space, plural, of);
  }
  std::string image() const;
  /// The DNS name of the headless Service.
  std::string domain() const;
  /// The headless Service that lists only the ready pods.
  std::string ready_service() const { return name + "-ready-pods"; }
  std::string binding_job() const { return name + "-backup-bind"; }
  /// Whether the spec has the setting `cluster.replicas: 5`.
  bool has_five_replicas() const;
  std::string member_address(int ordinal) const;
  std::string data_claim(int ordinal) const;
  /// The ordinal in the name of a member's pod or claim.
  std::optional<int> pod_ordinal(const json::value& pod) const;
  std::optional<int> claim_ordinal(const json::value& claim) const;

  std::string credentials_secret() const;
  /// These are empty if the spec lacks their section.
  std::string tls_secret() const;
  std::string backup_claim() const;
  std::string restore_claim() const;
  /// The Secrets with the archives' private key; empty if the spec names none.
  std::string backup_key_secret() const;
  std::string restore_key_secret() const;

  /// Whether a Secret or a claim has the annotation that allows its use.
  bool is_granted(const json::value& other) const;
  /// Why the operator does not accept the spec; empty if it does.
  std::string refusal() const;
};

} // namespace muster::k8s_operator
