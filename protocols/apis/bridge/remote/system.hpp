#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/apis/bridge/rules/entries.hpp"
#include "protocols/apis/bridge/rules/instances.hpp"
#include "protocols/apis/bridge/rules/reconciler.hpp"
#include "protocols/apis/bridge/rules/servers.hpp"

namespace muster::remote {
class http_endpoint;
} // namespace muster::remote

/// The interfaces of the adapters for remote systems.
///
/// One thread uses an adapter, and its calls may overlap. An adapter never
/// returns a partial or empty list in place of an error. The code
/// `invalid_argument` means that only this entry or instance was refused.
namespace muster::bridge {

template <class T>
using async = boost::asio::awaitable<result<T>>;

/// How many requests one job sends to the remote side at once.
inline constexpr std::size_t parallel_requests = 8;

using remote::http_endpoint;

/// The configs, keys or releases of one side.
class entry_store {
public:
  using optional_value = std::optional<wire::Value>;

  virtual ~entry_store() = default;

  /// It is called every second, so it should be cheap while nothing changes.
  /// The first call of an object must not rely on any cache.
  virtual async<entry_listing> list(std::string scope) = 0;
  virtual async<optional_value> read(std::string scope, std::string key) = 0;
  /// Without a value, it removes the entry. As far as the system allows, it
  /// fails with `aborted` unless the entry is still `expected`.
  virtual async<void> write(std::string scope, std::string key,
                            optional_value value, optional_value expected) = 0;
  /// The gray releases that exist beside the entries with these keys. They are
  /// only compared, and a request for each key is acceptable.
  virtual async<entry_listing> list_grays(std::string scope,
                                          std::vector<std::string> keys);
};

/// Learns which services of the remote side need to be read again.
class change_listener {
public:
  virtual ~change_listener() = default;
  virtual void on_service_changed(const service_key& key) = 0;
  /// The remote side has sent all instances, so no read is needed.
  virtual void on_service_listed(const service_key& key,
                                 const instance_list& listed) = 0;
  virtual void on_any_changed() = 0;
};

/// A write of a copy to the remote side.
struct copy_write {
  service_key service;
  instance copy;
  /// The remote side also has an original at this address.
  bool has_original = false;
  /// An override there keeps the copy disabled, and must enable it instead.
  bool lifts_override = false;
};

/// The services of the remote side.
class remote_registry {
public:
  virtual ~remote_registry() = default;

  /// These two include disabled and unhealthy instances, and all copies.
  virtual async<service_listing> read_all(std::string space) = 0;
  /// It fails with `not_found` if only `read_all` can tell.
  virtual async<instance_list> read(service_key key) = 0;
  virtual registry_traits traits() const = 0;
  /// Whether `read_all` is cheaper than reading that many services.
  virtual bool prefers_read_all(std::size_t /*services*/) const {
    return false;
  }

  /// Each of these two runs in a job of its own, which calls it again when it
  /// returns. They may wait for a change until the bridge stops.
  virtual async<void> watch_services(std::vector<std::string> spaces,
                                     change_listener& listener) = 0;
  virtual async<void> watch_instances(change_listener& listener) = 0;
  /// False while the watches miss some kinds of changes.
  virtual bool sees_all_changes() const { return true; }

  virtual async<void> put(copy_write write) = 0;
  virtual async<void> remove(copy_write write) = 0;
  virtual bool needs_heartbeats() const { return false; }
  /// Fails with `not_found` if the copy has expired.
  virtual async<void> send_heartbeat(copy_write write);
  /// Removes what the bridge has created besides copies.
  virtual async<void> clean_up();

  /// At or below this share of healthy instances, clients get all as healthy.
  virtual async<double> read_protection_threshold(service_key key);
  /// Returns nullopt if the system does not know its consumers.
  virtual async<std::optional<std::uint32_t>> count_consumers(service_key key);
};

class remote_system : public entry_store {
public:
  /// Checks the credentials, and returns the server's version if it is known.
  /// The other functions work without it.
  virtual async<std::string> check() = 0;
  /// The adapter must have one URL. The contents cover these namespaces.
  virtual async<server_report>
  describe_server(std::vector<std::string> spaces) = 0;
  virtual http_endpoint& endpoint() = 0;
  /// It is valid after `check`.
  virtual bool may_lack_permissions() const { return false; }
  /// The scopes to copy if the operator has named none.
  virtual async<std::vector<std::string>> list_scopes() = 0;
  /// Null if the system has no services.
  virtual remote_registry* registry() { return nullptr; }
  /// Returns nullopt if the system does not know who reads the entry.
  virtual async<std::optional<std::uint32_t>> count_listeners(std::string scope,
                                                              std::string key);
};

} // namespace muster::bridge
