#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/named_set.hpp"
#include "actors/core/base/render_cache.hpp"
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
  std::string_view own_name() const noexcept {
    return std::string_view(name).substr(name.find('/') + 1);
  }
};

using service_ptr = std::shared_ptr<const pb::HostedServiceRecord>;
using check_ptr = std::shared_ptr<const pb::CheckRecord>;

/// A host with all that is on it.
struct host {
  std::string name; ///< in lower case
  std::shared_ptr<const pb::HostRecord> record;
  std::map<std::string, service_ptr, std::less<>> services; ///< by id
  std::map<std::string, check_ptr, std::less<>> checks;     ///< by id
};

struct instance {
  std::shared_ptr<const host> on;
  service_ptr what;
};

/// The checks that count for an instance: those of its host, then its own. They
/// live as long as the host.
std::vector<const pb::CheckRecord*> checks_of(const instance& one);
/// The worst of them.
pb::CheckRecord::Status status_of(const instance& one);

/// All instances of a service, in the order of their hosts' names and their
/// ids.
struct service {
  std::string name; ///< in lower case
  std::vector<instance> instances;
  render_cache rendered = {};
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

  named_set<key> keys_;
  named_set<tombstone> tombstones_;
  named_set<session> sessions_;
  named_set<host> hosts_;
  named_set<host> renamed_;
  named_set<service> services_;
  named_set<document> documents_;
  named_set<newest_change> newest_;
};
using book_ptr = std::shared_ptr<const book>;

} // namespace muster::catalog
