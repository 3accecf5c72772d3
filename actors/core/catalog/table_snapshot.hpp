#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/named_set.hpp"
#include "actors/core/base/render_cache.hpp"
#include "actors/core/base/shared_map.hpp"
#include "actors/core/catalog/derived_cache.hpp"
#include "actors/core/catalog/indexes.hpp"
#include "actors/core/model/catalog/groups.hpp"
#include "muster/catalog.pb.h"

namespace muster::pb {
class Rows;
} // namespace muster::pb

/// The Consul catalog in memory: hosts, services, checks, sessions and KV keys.
namespace muster::catalog {

struct key {
  std::string name;
  pb::KvRecord record;
  std::uint64_t changed_at() const noexcept { return record.modify_index(); }
};

/// Marks a deleted key or a deleted key prefix.
struct tombstone {
  std::string name;
  pb::KvTombstone record;
  std::uint64_t changed_at() const noexcept { return record.index(); }
};

struct session {
  std::string name; ///< its id
  pb::SessionRecord record;
};

struct document {
  std::string name; ///< "kind/name"
  pb::DocumentRecord record;
  /// Written by `table_snapshot::keep_derived` only.
  mutable derived_slot derived = {};
  std::string_view own_name() const noexcept {
    return std::string_view(name).substr(name.find('/') + 1);
  }
};

using service_ptr = std::shared_ptr<const pb::HostedServiceRecord>;
using check_ptr = std::shared_ptr<const pb::CheckRecord>;

/// Checks by ID. Only `host::checks` has exact records. Other copies may have
/// an older renewal count, so that a heartbeat does not change any instance.
using check_map = shared_map<check_ptr>;

/// What all instances on a host have in common.
struct host_summary {
  std::string name; ///< in lower case
  std::shared_ptr<const pb::HostRecord> record;
  check_map host_checks; ///< those that belong to no service
};

/// Has no other references into its host, so it survives other changes there.
struct instance {
  std::shared_ptr<const host_summary> on;
  service_ptr what;
  check_map own_checks;

  bool operator==(const instance&) const = default;
};
/// Orders instances by host name and ID.
bool is_listed_before(const instance& a, const instance& b);

/// A host with its services and checks.
struct host {
  std::string name; ///< in lower case
  std::shared_ptr<const pb::HostRecord> record;
  shared_map<service_ptr> services; ///< by id
  check_map checks;
  /// Keyed by service ID, which is empty for the host's own checks.
  shared_map<check_map> checks_by_service;
  /// The services whose former name is still in one of their checks, by ID.
  shared_map<service_ptr> renamed_services;
  std::shared_ptr<const host_summary> summary;
  /// How many stored services use each port from `first_sidecar_port` on.
  shared_map<std::size_t> sidecar_ports;

  bool uses_sidecar_port(std::uint32_t port) const;
  /// The lowest port from `first_sidecar_port` on that no service uses.
  std::uint32_t free_sidecar_port() const;

  /// `what` must be one of `services`.
  instance instance_of(const service_ptr& what) const {
    return {summary, what, checks_by_service.get(what->id())};
  }
};

/// Returns the checks that apply to an instance: its host's first, then its
/// own. The pointers are valid as long as the instance.
std::vector<const pb::CheckRecord*> checks_of(const instance& instance);
/// Returns the worst status of the instance's checks.
pb::CheckRecord::Status status_of(const instance& instance);

/// All instances of a service, ordered by host name and ID.
struct service {
  std::string name; ///< in lower case
  shared_list<instance> instances;
  render_cache rendered = {};

  /// Finds the first instance at or after this key. `host_name` is lower case.
  shared_list<instance>::iterator lower_bound(std::string_view host_name,
                                              std::string_view id) const;
};

/// The newest change of a group of rows.
struct newest_change {
  std::string name;
  std::uint64_t index = 0;
};

/// An immutable snapshot of the catalog, usable from any thread. Successive
/// snapshots share the data that did not change.
class table_snapshot {
public:
  /// Returns a new snapshot with these rows applied; their order does not
  /// matter. Throws `state_error` if a row cannot be parsed.
  table_snapshot with(const pb::Rows& rows) const;

  const named_set<key>& keys() const noexcept { return keys_; }
  const named_set<session>& sessions() const noexcept { return sessions_; }
  const named_set<host>& hosts() const noexcept { return hosts_; }
  const named_set<service>& services() const noexcept { return services_; }
  const named_set<document>& documents() const noexcept { return documents_; }
  /// The hosts with a check that still has the former name of its service.
  const named_set<host>& hosts_with_renamed_services() const noexcept {
    return renamed_;
  }

  /// Returns null if not found. The result is valid as long as the snapshot.
  const document* find_document(std::string_view kind,
                                std::string_view name) const;
  /// Returns the documents ordered by name.
  std::vector<const document*> documents_of(std::string_view kind) const;

  /// Names are case-insensitive. These return null if nothing is found.
  std::shared_ptr<const host> find_host(std::string_view name) const;
  std::shared_ptr<const service> find_service(std::string_view name) const;

  /// Indexed lookups. They call `visit` in name and ID order until it returns
  /// false. The visited objects are valid as long as the snapshot.
  template <class T>
  using visitor = std::function<bool(const T&)>;
  void hosts_by_id(std::string_view prefix, const visitor<host>& visit) const;
  void hosts_at(std::string_view address, const visitor<host>& visit) const;
  /// The hosts whose agent has a service or a check with this ID.
  void hosts_with_agent_service(std::string_view id,
                                const visitor<host>& visit) const;
  void hosts_with_agent_check(std::string_view id,
                              const visitor<host>& visit) const;
  /// Visits stored instances by the address that they were registered with.
  void instances_at(std::string_view address,
                    const visitor<instance>& visit) const;
  void instances_at(std::string_view address, std::string_view name,
                    std::string_view id, const visitor<instance>& visit) const;
  /// Visits the proxies of a service and its instances that need no proxy.
  void instances_in_mesh(std::string_view name,
                         const visitor<instance>& visit) const;
  /// The IDs of the sidecars that were registered with a service.
  std::vector<std::string> sidecars_of(std::string_view host_name,
                                       std::string_view id) const;
  void sessions_on(std::string_view host_name,
                   const visitor<session>& visit) const;
  bool has_session_with(std::string_view host_name,
                        std::string_view check_id) const;

  /// Lookups by a case-insensitive `document_field`. They find the documents
  /// with one value, all documents ordered by value, and the document whose
  /// value is the longest prefix of `text` (or null).
  std::vector<const document*> documents_with(std::string_view kind,
                                              std::string_view field,
                                              std::string_view value) const;
  void documents_by(std::string_view kind, std::string_view field,
                    const visitor<document>& visit) const;
  const document* longest_prefix(std::string_view kind, std::string_view field,
                                 std::string_view text) const;

  /// Sets `document::derived` of one of this snapshot's documents.
  void keep_derived(const std::shared_ptr<const document>& of,
                    std::shared_ptr<const void> value) const;

  /// Returns the index of the latest change below a key prefix. It increases
  /// with every such change and never decreases.
  std::uint64_t index_below(std::string_view prefix) const;
  /// Returns the corresponding index for a key that does not exist.
  std::uint64_t index_of_missing(std::string_view key) const;
  /// Returns a group's index (model/catalog/groups.hpp), or 0 if never changed.
  std::uint64_t index_of(std::string_view group) const;
  /// Returns the index of a service's instances, their checks and their hosts.
  std::uint64_t index_of_service(std::string_view name) const;

private:
  struct changes;
  void place(const changes& updates);
  void visit_hosts(const std::string& prefix, const visitor<host>& visit) const;
  void visit_instances(const std::string& prefix,
                       const visitor<instance>& visit) const;

  named_set<key> keys_;
  named_set<tombstone> tombstones_;
  named_set<session> sessions_;
  named_set<host> hosts_;
  named_set<host> renamed_;
  named_set<service> services_;
  named_set<document> documents_;
  named_set<newest_change> newest_;
  named_set<index_entry> host_index_;      ///< indexes hosts and their contents
  named_set<index_entry> row_index_;       ///< indexes sessions and documents
  std::shared_ptr<derived_cache> derived_; ///< null before the first document
};
using table_snapshot_ptr = std::shared_ptr<const table_snapshot>;

} // namespace muster::catalog
