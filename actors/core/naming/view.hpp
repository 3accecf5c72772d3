#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/compact_string.hpp"
#include "actors/core/base/render_cache.hpp"
#include "actors/core/base/shared_list.hpp"
#include "actors/core/model/keys.hpp"
#include "actors/core/naming/metadata_map.hpp"

/// What readers see of a service: immutable, shared, never locked.
namespace muster::naming {

/// An instance as registered. Immutable once published. A node has one such
/// record for each instance, which the client's connection, the service and
/// distro all point at.
struct instance {
  compact_address ip; ///< any text without blanks; host names pass
  compact_string cluster{default_cluster};
  /// Empty for the default ID, which `id_of` derives.
  compact_string custom_id;
  compact_string app;
  metadata_map metadata;
  double weight = 1.0; ///< passed on, never used by the server
  std::uint16_t port = 0;
  bool healthy = true;
  bool enabled = true; ///< false: hidden from clients' lists
  bool ephemeral = true;
  /// It is disabled, but its client had registered it as enabled before. One
  /// that is disabled from the start waits for an operator to enable it.
  bool has_drained = false;
  bool operator==(const instance&) const = default;
};

/// Returns the custom ID, or else `ip#port#cluster#group@@service`.
std::string id_of(const instance& one, const key_view& service);
/// Appends the default ID up to and including its last `#`.
void append_id_prefix(std::string& to, const instance& one);
/// Whether `id` is what `id_of` derives for an instance without a custom ID.
bool is_default_id(std::string_view id, const instance& one,
                   const key_view& service);

using instance_ptr = std::shared_ptr<const instance>;

struct origin;
using origin_ptr = std::shared_ptr<const origin>;

/// Where an instance is registered.
enum class instance_source : std::uint8_t {
  own,
  /// In the catalog of hosts: the service only shows it.
  catalog,
  /// There, and critical for so long that only operators are shown it.
  catalog_lapsed,
  /// In another system, such as Kubernetes. The client ID is `SOURCE/OBJECT`.
  synced,
  /// In another datacenter. Only `service_view::remote` has such instances.
  remote,
};

/// When clients get the instances of other datacenters.
enum class remote_use : std::uint8_t { failover, merge, off };
std::optional<remote_use> remote_use_named(std::string_view name);
/// The service metadata that overrides the node's default.
inline constexpr std::string_view remote_use_key = "muster.federation";
/// The metadata of a remote instance: its home, and that the link is down.
inline constexpr std::string_view datacenter_key = "muster.datacenter";
inline constexpr std::string_view stale_key = "muster.stale";
/// The sync domain stores remote instances under sources that start with this.
inline constexpr std::string_view remote_source_prefix = "dc/";

/// An instance in a service's list: who published it, and the values to show
/// after health and operator overrides were laid over the registered ones.
struct hosted_instance {
  /// What readers get; the same object as `registered` where nothing differs.
  instance_ptr shown;
  /// As registered, with a cluster and without a default ID. Overrides are
  /// applied to it again when they change.
  instance_ptr registered;
  /// `<ip>:<port>#true` for heart-beat clients, `…#false` for persistent ones,
  /// the connection id for stream clients.
  compact_string client_id;
  /// Whose it is (publication.hpp); null for persistent instances. On a node
  /// that stands alone it is set only for what an earlier process published.
  origin_ptr from{};
  instance_source source = instance_source::own;
  bool is_offline = false; ///< an override disables it
  /// How long its override outlives it, or 0 for the node's default.
  std::uint32_t keep_seconds = 0;

  /// Whether its source has taken it out of service. No override undoes that.
  bool is_draining() const noexcept {
    return !registered->enabled && (!is_own() || registered->has_drained);
  }
  bool is_own() const noexcept { return source == instance_source::own; }
  bool is_synced() const noexcept { return source == instance_source::synced; }
  bool is_remote() const noexcept { return source == instance_source::remote; }
  bool is_from_catalog() const noexcept {
    return !is_own() && !is_synced() && !is_remote();
  }
};

using hosted_ptr = std::shared_ptr<const hosted_instance>;
using host_list = shared_list<hosted_ptr>;

/// The durable part of a service: definition by hand, clusters' settings.
struct service_definition {
  bool by_hand = false; ///< protection and selector apply
  bool ephemeral = true;
  double protect_threshold = 0;
  metadata_map metadata;
  std::string selector; ///< JSON text; empty = none
  struct cluster {
    std::string health_checker; ///< JSON text
    std::uint32_t check_port = 80;
    bool use_instance_port = true;
    metadata_map metadata;
    bool operator==(const cluster&) const = default;
  };
  std::map<std::string, cluster, std::less<>> clusters;
  bool operator==(const service_definition&) const = default;
};

/// A service as of one moment, complete: an actor that takes over after a crash
/// starts from the last published one.
struct service_view {
  service_key key;
  /// Rises with every publication and never falls, not across restarts of the
  /// actor or the process either. What blocking queries wait on.
  std::uint64_t version = 0;
  /// Milliseconds since 1970, strictly rising per service (`max(now, last+1)`):
  /// clients drop pushes that are not newer.
  std::uint64_t last_ref_ms = 0;
  service_definition definition;
  /// Whether a kind was fixed yet (first registration or definition).
  bool kind_fixed = false;
  /// It counts as fixed only because the catalog has instances of it: the first
  /// registration here may still choose.
  bool kind_is_open = false;
  /// All instances, disabled ones and doubles included, sorted by (cluster, ip,
  /// port, client id). Shares what is unchanged with the previous view.
  host_list hosts;
  /// The instances of other datacenters, in the same order.
  host_list remote;
  remote_use uses_remote = remote_use::failover;
  render_cache rendered;
};

using service_view_ptr = std::shared_ptr<const service_view>;

/// The hosts with this address and port in any cluster, in the order of the
/// list. Takes one binary search for each cluster.
std::vector<hosted_ptr> hosts_at(const host_list& hosts, std::string_view ip,
                                 std::uint32_t port);

/// What a reader wants of a service.
struct selection {
  std::string_view clusters; ///< comma list; blank = all
  bool healthy_only = false;
  bool with_disabled = false;
};

/// Whether a comma list of clusters is blank, and whether it has this one.
bool selects_all(std::string_view clusters);
bool names_cluster(std::string_view list, std::string_view cluster);

/// The hosts that a selection shows.
struct selected {
  std::vector<hosted_ptr> hosts;
  /// Protection fired: all of `hosts` are to be shown as healthy.
  bool protect = false;
};

/// Applies Nacos' order: cluster, enabled, healthyOnly, then protection (only
/// for services made by hand: healthy/total <= threshold shows all as healthy).
/// Of hosts that are equal in every field only the first is shown.
selected select(const service_view& view, const selection& wanted);

/// The same for clients, which also get remote hosts as `uses_remote` says.
/// These follow the local ones, and never repeat an address and port.
selected select_with_remote(const service_view& view, const selection& wanted);

} // namespace muster::naming
