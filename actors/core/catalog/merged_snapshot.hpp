#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/catalog/address_index.hpp"
#include "actors/core/catalog/service_sources.hpp"
#include "actors/core/catalog/table_snapshot.hpp"

/// The Consul catalog as clients see it: stored rows plus Nacos instances.
namespace muster::catalog {

/// Counts the Nacos instances under one letter-case variant of a service name.
struct spelling {
  std::size_t instances = 0;
  shared_map<std::size_t> tags; ///< how often each occurs
};
using spelling_map = shared_map<spelling>;

/// The index of a group of rows that services contribute to (stamps.hpp).
struct group_stamp {
  std::uint64_t sum = 0;   ///< the checksum of the contributed records
  std::uint64_t stamp = 0; ///< 0: the stored index applies
  std::uint64_t over = 0;  ///< the checksum and stored index that it represents
};

/// All that is kept for a catalog name. It outlives the name's views until its
/// stamp has expired.
struct service_summary {
  compact_string name; ///< in lower case
  service_sources sources;
  spelling_map spellings;
  group_stamp index;
  /// Rises with each change that comparing `sources` may not reveal.
  std::uint64_t host_changes = 0;
  /// The records that were derived last, from this summary or an earlier one.
  std::shared_ptr<const render_cache> derived;
};

/// The stored hosts, services and checks, together with the instances of
/// services and with operators' overrides of stored instances. The records of
/// those are derived from the services' views when they are read. It is
/// immutable, and any thread may use it. `merger` makes it.
class merged_snapshot {
public:
  explicit merged_snapshot(table_snapshot_ptr stored)
      : stored_(std::move(stored)) {}

  const table_snapshot& stored() const noexcept { return *stored_; }
  /// Whether it shows only what is stored, with the stored indexes.
  bool is_plain() const noexcept;

  /// Names are case-insensitive. Returns null if there is no such service. The
  /// result is cached, so that a later call derives only what has changed.
  std::shared_ptr<const service> find_service(std::string_view name) const;
  /// The views that `find_service` would read.
  std::span<const naming::service_view_ptr>
  views_of(std::string_view name) const;

  /// Visits all services in name order, and holds only one at a time. If
  /// `summarized` is set, it gets those that have nothing stored, which then
  /// need not be derived.
  void visit_services(
      const std::function<void(const service&)>& visit,
      const std::function<void(const spelling_map&)>& summarized = {}) const;
  /// Visits the names of the services that may differ. Null has no services.
  void visit_changed_services(
      const merged_snapshot* earlier,
      const std::function<void(std::string_view)>& visit) const;

  /// A bare host has only what is stored on it, or its own check if it is
  /// implicit. These return null unless exactly one host matches.
  std::shared_ptr<const host> find_bare_host(std::string_view name) const;
  std::shared_ptr<const host>
  find_bare_host_by_id(std::string_view prefix) const;
  /// In name order.
  void visit_bare_hosts(const std::function<void(const host&)>& visit,
                        instance_filter wanted = instance_filter::all) const;
  std::size_t host_count() const noexcept {
    return stored_->hosts().size() + implicit_.size();
  }
  /// Adds the instances of services to a bare host, and applies the overrides.
  host with_instances(const host& bare,
                      instance_filter wanted = instance_filter::all) const;

  /// As in `table_snapshot`, but a stamp if services contribute to the group.
  std::uint64_t index_of(std::string_view group) const;
  std::uint64_t index_of_service(std::string_view name) const;

private:
  friend class merge_round;
  class service_builder;

  static constexpr std::array stamped_groups{model::catalog::all_hosts,
                                             model::catalog::all_services,
                                             model::catalog::all_checks};

  /// In these functions, `host_name` is in lower case. This one returns the
  /// addresses whose instances are listed on the host, sorted.
  std::vector<std::string> addresses_on(std::string_view host_name) const;
  /// Returns nothing if the host is stored or has no instances.
  std::optional<std::string> implicit_address(std::string_view host_name) const;
  /// One instance for each ID, sorted.
  std::vector<listed_instance> listed_on(const service_sources& from,
                                         std::string_view host_name,
                                         std::uint32_t port) const;
  pb::HostedServiceRecord record_of(const listed_instance& instance) const;
  void apply_overrides(const host& bare, host& to) const;
  std::shared_ptr<const service> derive(const service_summary& of,
                                        bool is_kept) const;

  table_snapshot_ptr stored_;
  /// Every instance of a service gets these tags. Null means none.
  std::shared_ptr<const std::vector<std::string>> tags_;
  named_set<service_summary> summaries_;
  address_index addresses_;
  registered_hosts registered_;
  implicit_host_ids implicit_;
  std::array<group_stamp, stamped_groups.size()> stamps_{};
};
using merged_snapshot_ptr = std::shared_ptr<const merged_snapshot>;

/// Returns a snapshot to which services add nothing, or null for null.
merged_snapshot_ptr as_merged(table_snapshot_ptr stored);

/// Returns the name if this is the group of a service.
std::optional<std::string_view> service_of_group(std::string_view group);
/// The bare host that represents the machine at an address.
host implicit_bare_host(std::string_view address);

} // namespace muster::catalog
