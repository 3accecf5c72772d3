#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "muster/sync.pb.h"
#include "protocols/apis/bridge/remote/system.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::bridge {

using frontend::consistency;

/// Reads and writes what bridges store in Muster. It is a small value, which
/// must outlive its calls. The writes of a job are fenced.
class records {
public:
  explicit records(api::node& node) : node_(node) {}
  explicit records(const frontend::job_round& round);

  frontend::store partition(std::uint64_t number = 0) const;
  std::uint64_t config_partitions() const;

  /// Returns all pages.
  async<wire::Found> read(wire::Read query, std::uint64_t from = 0,
                          consistency level = consistency::linearizable) const;
  async<void> write(const wire::Change& change, std::uint64_t to = 0) const;

  async<wire::Bridge> bridge_named(std::string name) const;
  async<digest_map> bases(const wire::Bridge& bridge, std::string scope) const;
  async<wire::Found> conflicts(const wire::Bridge& bridge) const;
  async<std::vector<pb::SyncedEntry>> imports(const wire::Bridge& bridge) const;

  async<std::set<service_key>> held_services(const wire::Bridge& bridge) const;
  /// Stores some or all of the differences, and applies them to `stored`.
  async<void> store_holds(const wire::Bridge& bridge,
                          const std::set<service_key>& held,
                          std::set<service_key>& stored) const;

  /// Makes a Nacos namespace read-only or writable, as the stored bridge says.
  async<void> update_protection(const wire::Bridge& bridge,
                                std::string space) const;
  /// The same for keys and releases, once and for all later cutovers.
  async<void> protect_entries(const wire::Bridge& bridge) const;
  async<void> create_namespace(std::string space) const;
  /// Removes a detached bridge whose imports are gone. Its entries stay.
  async<void> erase(wire::Bridge bridge) const;

  /// Muster's side of the bridge's entries.
  std::unique_ptr<entry_store> entries(const wire::Bridge& bridge) const;

private:
  async<void> protect(const wire::Bridge& bridge, std::string space,
                      bool is_read_only) const;
  /// Whether all config partitions are in that state.
  async<bool> has_protection(std::string space, bool is_read_only) const;

  api::node& node_;
  const frontend::job_round* round_ = nullptr;
};

wire::Change change_of(const wire::Bridge& bridge);
/// Whether the bridge makes the namespaces that follow read-only.
bool protects_namespaces(const wire::Bridge& bridge);

} // namespace muster::bridge
