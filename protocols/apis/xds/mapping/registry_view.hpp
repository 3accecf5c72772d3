#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/caller.hpp"
#include "protocols/apis/xds/mapping/registry.hpp"

namespace muster::xds {

/// The properties of an xDS client that determine which resources it gets.
struct client_scope {
  access::principal_ptr caller;
  client_kind kind = client_kind::envoy;

  /// If not empty, these limit what a wildcard includes. Short names are looked
  /// up in `space`, or else in the default namespace.
  std::string space = {};
  std::set<std::string, std::less<>> services = {};

  /// Rules can select routes and endpoints by these.
  label_map labels = {};
  locality place = {};

  std::string listener_address = "0.0.0.0";
  std::uint16_t listener_port = 0;
  /// As `config_source`, for a client without an aggregated stream.
  std::string source_cluster = {};
  bool is_source_delta = false;

  bool operator==(const client_scope&) const = default;
  std::uint64_t hash() const;
};
using scope_ptr = std::shared_ptr<const client_scope>;

/// Istio's resources, which few clients want and which are therefore encoded on
/// demand. Owned by an event loop and used on its thread.
class service_entry_cache {
public:
  /// Null if Istio would reject the service.
  encoded_ptr find(const service_resources& service,
                   const mapping_settings& settings);

private:
  struct entry {
    std::weak_ptr<const naming::service_view> source;
    encoded_ptr body;
  };
  std::map<const naming::service_view*, entry> entries_;
  std::size_t purge_at_ = 0;
};

/// A snapshot as the clients of one scope see it. The streams of one event loop
/// share it, and it remembers what it has computed for them.
class registry_view final : public resource_view {
public:
  /// `entries` must outlive every call.
  registry_view(snapshot_ptr snapshot, scope_ptr scope,
                service_entry_cache& entries)
      : snapshot_(std::move(snapshot)), scope_(std::move(scope)),
        entries_(entries) {}

  encoded_ptr find(resource_type type, std::string_view name) const override;
  encoded_ptr find_listed(resource_type type,
                          std::string_view name) const override;
  const std::vector<resource>& listed(resource_type type) const override;
  /// `earlier` must be a `registry_view`.
  const view_changes& changes_since(const resource_view& earlier,
                                    resource_type type) const override;
  std::optional<route_preview>
  preview_routes(const resource_view& earlier,
                 std::string_view name) const override;

  bool shows(const snapshot_ptr& snapshot, const scope_ptr& scope) const {
    return snapshot_ == snapshot && (scope_ == scope || *scope_ == *scope);
  }

  /// The service that the client reaches by a Host header, or by the name of a
  /// gRPC target. Null if there is none.
  const service_resources* service_at(std::string_view host) const;
  /// Null if it does not exist, or the caller cannot read it.
  const cluster_resources* find_cluster(std::string_view name) const;
  /// The client's own namespace.
  std::string_view home() const;

private:
  using changes_by_type = std::array<view_changes, resource_type_count>;

  bool may_read(const service_resources& service) const;
  bool is_listed(const service_resources& service) const;
  bool is_listed(const service_resources& service,
                 const cluster_resources& cluster) const;
  const service_resources* readable(std::string_view canonical) const;
  const service_resources* with_hosts(const service_key& key) const;
  const service_resources* by_full_host(std::string_view host) const;
  const service_resources* by_cluster_name(std::string_view name) const;
  const service_resources* by_listener_name(std::string_view name) const;
  const service_resources* by_route_name(std::string_view name) const;
  encoded_ptr cluster_of(const cluster_resources& target) const;
  encoded_ptr endpoints_of(const cluster_resources& target) const;
  encoded_ptr routes_of(const service_resources& service) const;
  encoded_ptr find_routes(std::string_view name) const;
  encoded_ptr outbound_listener() const;
  encoded_ptr outbound_routes() const;
  bool has_same_routes(const service_resources& a,
                       const service_resources& b) const;
  void note_change(const service_resources* was, const service_resources* is,
                   changes_by_type& to) const;

  const snapshot_ptr snapshot_;
  const scope_ptr scope_;
  service_entry_cache& entries_;

  mutable std::array<std::optional<std::vector<resource>>, resource_type_count>
      listed_;
  mutable encoded_ptr outbound_routes_;
  /// The clusters that the routes of the scope's services name.
  mutable std::optional<std::set<std::string>> destinations_;
  /// What was encoded for this scope, by the cluster or the service.
  mutable std::map<const void*, encoded_ptr> encoded_for_scope_;
  /// By the serial of the earlier snapshot.
  mutable std::map<std::uint64_t, changes_by_type> changes_;
};

} // namespace muster::xds
