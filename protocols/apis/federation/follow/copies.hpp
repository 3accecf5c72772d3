#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/core/federation/removal_guard.hpp"
#include "protocols/apis/federation/records.hpp"

namespace muster::federation {

/// Why entries could not be stored, by their keys.
using entry_problems = std::map<std::string, std::string>;

/// The local replica of another datacenter's services and configs. It lives for
/// one connection of that datacenter's `follower`.
class copies {
public:
  copies(const records& stored, std::string datacenter)
      : stored_(stored), datacenter_(std::move(datacenter)) {}

  /// Call it before configs are listed or stored.
  void set_source(config_source source, std::uint64_t own_identity) {
    source_ = std::move(source);
    own_identity_ = own_identity;
  }

  /// The services, and the configs of these namespaces, which `guard` counts.
  async<listing> list(const std::vector<wire::Home>& homes,
                      removal_guard& guard) const;
  /// After a failure, any of the entries may have been stored.
  async<void> store(const receiver::work& input,
                    const std::vector<wire::Home>& homes,
                    entry_problems& problems) const;
  async<void> mark_stale(bool is_stale) const;
  async<void> remove_services() const;

private:
  async<void> store_instances(std::vector<pb::SyncChange::Instances> all) const;
  async<void> store_catalog(std::vector<wire::CatalogCopy> all) const;
  async<void> store_configs(std::vector<wire::ConfigCopy> all) const;

  const records& stored_;
  const std::string datacenter_;
  config_source source_;
  std::uint64_t own_identity_ = 0;
};

} // namespace muster::federation
