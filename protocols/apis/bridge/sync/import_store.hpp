#pragma once

#include <set>
#include <vector>

#include "protocols/apis/bridge/rules/reconciler.hpp"
#include "protocols/apis/bridge/sync/context.hpp"
#include "protocols/apis/bridge/sync/records.hpp"

namespace muster::bridge {

/// Muster's side of a bridge's services. The copies of Nacos' instances are in
/// the sync domain. Those of Consul's are rows of the catalog, except while a
/// member is too old for that. One thread uses it.
class import_store {
public:
  /// Both must outlive the object.
  import_store(const node_context& context, const wire::Bridge& bridge)
      : context_(context), bridge_(bridge) {}

  local_service observe(const service_key& key) const;
  /// Gives the reconciler what a former leader has stored.
  async<void> load(const records& stored, reconciler& core);
  async<void> write_copies(const records& stored,
                           const std::vector<import_step>& steps);
  async<void> write_overrides(const records& stored,
                              const import_step& step) const;
  /// Removes all copies and overrides of the bridge.
  async<void> erase(const records& stored) const;

private:
  bool uses_catalog() const;
  /// The bridge's copies in the catalog.
  service_listing copies_in_catalog() const;

  const node_context& context_;
  const wire::Bridge& bridge_;
  /// The services of Consul that still have copies in the sync domain.
  std::set<service_key> synced_;
};

/// The originals in Muster of a service that a bridge would copy.
instance_map local_originals(const api::node& node, const wire::Bridge& bridge,
                             const service_key& key);

} // namespace muster::bridge
