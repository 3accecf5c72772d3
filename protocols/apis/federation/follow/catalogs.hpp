#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>

#include "protocols/apis/federation/records.hpp"

namespace muster::federation {

/// This node's snapshots of the other datacenters' Consul catalogs, which it
/// publishes in `common::datacenters`. Used on the module's event loop.
class remote_catalogs final : private frontend::watcher {
public:
  /// `wake` must lead to a call of `refresh`.
  remote_catalogs(site& here, std::function<void()> wake);

  async<void> refresh(const wire::State& state);

private:
  struct copy {
    catalog::table_snapshot_ptr snapshot; ///< null until it is loaded
    bool must_load = true;
    std::set<std::string> changed;
  };

  void on_change(const frontend::row_change& change, std::size_t tag) override;
  async<void> update(const std::string& datacenter, copy& replica);
  void publish(const wire::State& state);

  site& here_;
  const std::function<void()> wake_;
  std::map<std::string, copy, std::less<>> copies_;
  std::set<std::string> unreported_; ///< watch names
};

} // namespace muster::federation
