#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "protocols/apis/bridge/remote/system.hpp"
#include "protocols/outbound/remote/http_endpoint.hpp"

namespace muster::frontend {
class store;
} // namespace muster::frontend

namespace muster::bridge {

using remote::check_status;
using remote::encode_form;
using remote::json_reader;
using remote::parameters;
using remote::read_json;
using remote::remote_request;

struct adapter_dependencies {
  wire::Bridge bridge;
  std::unique_ptr<http_endpoint> endpoint;
  const clock& time;
};

/// What an adapter declares about its kind of system.
struct system_kind {
  std::unique_ptr<remote_system> (*connect)(adapter_dependencies) = nullptr;
  /// Turns the name of a scope, as an operator types it, into the stored one.
  std::string (*normalize_scope)(std::string_view name) = nullptr;
  /// Fails if Muster cannot have the scope. It may be null.
  result<void> (*check_scope)(const std::string& name,
                              const std::vector<std::string>& environments) =
      nullptr;
  /// Opens Muster's side if the entries are neither configs nor Consul keys.
  /// Nothing reports the changes of that side, so each round reads it.
  std::unique_ptr<entry_store> (*open_local)(const frontend::store& partition,
                                             std::string bridge_id) = nullptr;
  /// How many entries of a scope may be copied at once.
  std::size_t parallel_copies = parallel_requests;
  bool has_services = true;
  /// A scope is a prefix, and the keys of a longer one can be cut over alone.
  bool has_prefixes = false;
  /// Scans replace `watch_instances` while it fails, so the bridge still works.
  bool has_optional_pushes = false;
  /// Every version can count its consumers and listeners.
  bool lists_consumers = false;
  /// Nothing is written to the remote side, so copying ends with the cutover.
  bool is_one_way = false;
};

extern const system_kind nacos_kind, consul_kind;

} // namespace muster::bridge
