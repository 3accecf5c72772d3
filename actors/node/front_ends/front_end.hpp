#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/audit/ports.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/runtime/node/node.hpp"
#include "protocols/apis/admin/database.hpp"
#include "protocols/apis/admin/disk_use.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/auth/authenticator.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/pipeline/traffic_control.hpp"
#include "protocols/transport/net/greeting.hpp"

namespace muster::common {
class oidc_log_in;
class send_budget;
} // namespace muster::common

/// The server's client-facing listeners. A new API needs no change here: it is
/// a module (protocols/frontend/module).
namespace muster {

struct module_set; // module_ports.hpp

/// Shared by all front ends, and outlives them.
struct front_end_dependencies {
  const settings& chosen;
  runtime::node& node;
  common::io_pool& pool;
  std::shared_ptr<common::metrics_registry> metrics;
  net::tls_policy http_tls, sdk_tls;
  std::shared_ptr<common::authenticator> authn;
  std::shared_ptr<common::traffic_control> traffic;
  std::shared_ptr<audit::recorder> audit; ///< null: nothing is recorded
  /// One for each login provider.
  std::vector<std::shared_ptr<common::oidc_log_in>> oidc;
  raft::state_store& tables; ///< for backups
  /// The current exposure report as JSON. Any thread.
  std::function<std::string()> exposure;
  /// Empty without a SQL mirror.
  admin::database_control database;
  admin::disk_source disk = {};
  /// The memory for unsent responses, which all ports share.
  std::shared_ptr<common::send_budget> send_budget = {};
  std::shared_ptr<const module_set> modules = {};

  frontend::job_context jobs() const { return {node, node.job_host(), pool}; }
};

/// One listener, or several related ones. Used by the main thread.
class front_end {
public:
  virtual ~front_end() = default;

  /// Called for all front ends before the first one opens.
  virtual result<void> prepare_open() { return {}; }
  /// Binds and serves. An error names the port.
  virtual result<void> open() = 0;
  /// For the log once it is open: "HTTP on 0.0.0.0:8848". Empty without a port.
  virtual std::string where() const = 0;
  /// Called for all front ends before the first one stops, so that slow work
  /// such as draining clients can begin early.
  virtual void prepare_stop() {}
  /// Rejects new requests, gives accepted ones `grace` to finish, and aborts
  /// the rest. Safe to call if it was never opened.
  virtual void stop(milliseconds grace) = 0;
};

/// For `front_end_dependencies::send_budget`; also registers its metrics.
std::shared_ptr<common::send_budget>
make_send_budget(const front_end_dependencies& deps);
void add_response_cache_metrics(const front_end_dependencies& deps);

/// The main port: Muster's own routes, and those that modules add to them.
std::unique_ptr<front_end> make_main_port(const front_end_dependencies& deps);

/// The main port and the modules, in the order in which they open and stop.
std::vector<std::unique_ptr<front_end>>
make_front_ends(front_end_dependencies deps);

} // namespace muster
