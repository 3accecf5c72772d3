#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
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

/// Hosts with their services and checks, sessions and keys, in memory.
namespace muster::catalog {

struct key {
  std::string name;
  pb::KvRecord record;
  std::uint64_t changed_at() const noexcept { return record.modify_index(); }
};

/// A key that is gone, or all below it.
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
  std::string name; ///< its kind, a slash, its own name
  pb::DocumentRecord record;
  /// Written by `book::keep_derived` only.
  mutable derived_slot derived = {};
  std::string_view own_name() const noexcept {
    return std::string_view(name).substr(name.find('/') + 1);
  }
};

using service_ptr = std::shared_ptr<const pb::HostedServiceRecord>;
using check_ptr = std::shared_ptr<const pb::CheckRecord>;

/// Checks by ID. In `host::checks` the records are exact. Elsewhere they may
/// have an earlier count of renewals, so that a heartbeat changes no instance.
using check_map = shared_map<check_ptr>;

/// What all instances on a host have in common.
struct host_summary {
  std::string name; ///< in lower case
  std::shared_ptr<const pb::HostRecord> record;
  check_map host_checks; ///< those that belong to no service
};

/// Refers to nothing else on its host, so that it outlives changes of that.
struct instance {
  std::shared_ptr<const host_summary> on;
  service_ptr what;
  check_map own_checks;

  bool operator==(const instance&) const = default;
};
/// By host name and ID.
bool is_listed_before(const instance& a, const instance& b);

/// A host with all that is on it.
struct host {
  std::string name; ///< in lower case
  std::shared_ptr<const pb::HostRecord> record;
  shared_map<service_ptr> services; ///< by id
  check_map checks;
  /// By service ID, which is empty for the checks of the host itself.
  shared_map<check_map> checks_by_service;
  /// By ID, the services with a check that has their former name.
  shared_map<service_ptr> renamed_services;
  std::shared_ptr<const host_summary> summary;

  /// For one of `services`.
  instance instance_of(const service_ptr& what) const {
    return {summary, what, checks_by_service.get(what->id())};
  }
};

/// The checks that count for an instance: those of its host, then its own. They
/// live as long as the instance.
std::vector<const pb::CheckRecord*> checks_of(const instance& one);
/// The worst of them.
pb::CheckRecord::Status status_of(const instance& one);

/// All instances of a service, in the order of their hosts' names and their
/// ids.
struct service {
  std::string name; ///< in lower case
  shared_list<instance> instances;
  render_cache rendered = {};

  /// The first instance at or after this place. `host_name` is in lower case.
  shared_list<instance>::iterator lower_bound(std::string_view host_name,
                                              std::string_view id) const;
};

/// The newest change of a group of rows.
struct newest_change {
  std::string name;
  std::uint64_t index = 0;
};

/// All of it as of one moment. Immutable, any thread. The next book shares with
/// this one what did not change.
class book {
public:
  /// The next book, in which these rows are what the tables say, in any order.
  /// Throws `state_error` for rows that do not parse.
  book with(const pb::Rows& rows) const;
  /// Without keys, sessions and documents.
  book hosts_alone() const;

  const named_set<key>& keys() const noexcept { return keys_; }
  const named_set<session>& sessions() const noexcept { return sessions_; }
  const named_set<host>& hosts() const noexcept { return hosts_; }
  const named_set<service>& services() const noexcept { return services_; }
  const named_set<document>& documents() const noexcept { return documents_; }
  /// Those with a check that still has the former name of its service.
  const named_set<host>& hosts_with_renamed_services() const noexcept {
    return renamed_;
  }

  /// These live as long as the book. Null: there is none.
  const document* find_document(std::string_view kind,
                                std::string_view name) const;
  /// In the order of their names.
  std::vector<const document*> documents_of(std::string_view kind) const;

  /// Names without letter case. Null: there is none.
  std::shared_ptr<const host> find_host(std::string_view name) const;
  std::shared_ptr<const service> find_service(std::string_view name) const;

  /// Lookups by index. They visit in the order of names and IDs until `visit`
  /// returns false. What they visit lives as long as the snapshot.
  template <class T>
  using visitor = std::function<bool(const T&)>;
  void hosts_by_id(std::string_view prefix, const visitor<host>& visit) const;
  void hosts_at(std::string_view address, const visitor<host>& visit) const;
  /// The hosts whose agent has a service or a check with this ID.
  void hosts_with_agent_service(std::string_view id,
                                const visitor<host>& visit) const;
  void hosts_with_agent_check(std::string_view id,
                              const visitor<host>& visit) const;
  /// Stored instances, by the address that they were registered with.
  void instances_at(std::string_view address,
                    const visitor<instance>& visit) const;
  void instances_at(std::string_view address, std::string_view name,
                    std::string_view id, const visitor<instance>& visit) const;
  /// The proxies of a service, and its instances that need none.
  void instances_in_mesh(std::string_view name,
                         const visitor<instance>& visit) const;
  /// The IDs of the sidecars that were registered with a service.
  std::vector<std::string> sidecars_of(std::string_view host_name,
                                       std::string_view id) const;
  void sessions_on(std::string_view host_name,
                   const visitor<session>& visit) const;
  bool has_session_with(std::string_view host_name,
                        std::string_view check_id) const;

  /// Documents by a `document_field`, whose values are compared without letter
  /// case: those with one value, all in the order of their values, and the one
  /// with the longest value that `text` begins with (or null).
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

  /// Up to where a reader of all keys below a text has seen changes. Rises with
  /// each change there, and never falls.
  std::uint64_t index_below(std::string_view prefix) const;
  /// The same of one key that is not there.
  std::uint64_t index_of_missing(std::string_view key) const;
  /// Of a group (model/catalog/groups.hpp); 0: nothing has changed there yet.
  std::uint64_t index_of(std::string_view group) const;
  /// Of a service's instances with their checks and hosts.
  std::uint64_t index_of_service(std::string_view name) const;

private:
  struct changes;
  void place(const changes& what);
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
  named_set<index_entry> host_index_;      ///< to hosts and what is on them
  named_set<index_entry> row_index_;       ///< to sessions and documents
  std::shared_ptr<derived_cache> derived_; ///< null before the first document
};
using book_ptr = std::shared_ptr<const book>;

} // namespace muster::catalog
