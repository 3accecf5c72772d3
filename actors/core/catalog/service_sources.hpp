#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/catalog/table_snapshot.hpp"
#include "actors/core/naming/view.hpp"

/// Which Nacos instances the Consul catalog lists under one service name. Pure.
namespace muster::catalog {

/// An address and a port. Each endpoint is merged independently of the others.
using endpoint = std::pair<std::string, std::uint32_t>;

/// An instance of a service, as the catalog names it.
struct listed_instance {
  std::string service; ///< as the catalog spells it
  std::string id;
  naming::instance_ptr from;
  std::string host = {}; ///< as spelled; empty until it is resolved
};

/// A stored instance that an operator has overridden through a service.
struct overridden_instance {
  const instance* stored = nullptr;
  naming::hosted_ptr by;

  /// Returns null if the override takes the instance out of the catalog.
  service_ptr record() const;
};

/// The services that share one catalog name, which is case-insensitive, and the
/// stored service of that name. Copies share their contents.
class service_sources {
public:
  /// Sorted by their keys.
  const std::vector<naming::service_view_ptr>& views() const noexcept {
    return views_;
  }
  const std::shared_ptr<const service>& stored() const noexcept {
    return stored_;
  }

  /// A null view removes the service.
  void set_view(const service_key& key, naming::service_view_ptr view);
  void set_stored(std::shared_ptr<const service> stored);
  service_sources without_views() const;

  /// The first stored instance there, or null. It hides those of the views.
  const instance* stored_at(const endpoint& where) const;
  /// One instance for each ID.
  std::vector<listed_instance> listed_at(const endpoint& where) const;
  std::optional<overridden_instance> override_at(const endpoint& where) const;

  /// Adds the endpoints at which something differs. The cost follows the number
  /// of changes.
  void add_changed_endpoints(const service_sources& earlier,
                             std::set<endpoint>& to) const;

  bool operator==(const service_sources& other) const noexcept {
    return views_ == other.views_ && stored_ == other.stored_;
  }

private:
  const naming::service_view* find_view(const service_key& key) const;

  std::vector<naming::service_view_ptr> views_;
  std::shared_ptr<const service> stored_;
  shared_list<instance> stored_by_endpoint_;
};

endpoint endpoint_of(const instance& instance);
/// Whether an operator has overridden this instance of the catalog.
bool is_overridden(const naming::hosted_instance& instance);

/// Calls `visit` for the hosts that only one of two views has. Null is empty.
void visit_changed_hosts(
    const naming::service_view* before, const naming::service_view* after,
    const std::function<void(const naming::hosted_instance&)>& visit);

} // namespace muster::catalog
