#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/api/row_watches.hpp"
#include "actors/core/audit/ports.hpp"
#include "actors/core/base/result.hpp"
#include "actors/core/raft/quick_reader.hpp"
#include "actors/settings/row.hpp"
#include "protocols/common/access/authorizer.hpp"
#include "protocols/common/metric_list.hpp"
#include "protocols/common/requests/loggable_path.hpp"
#include "protocols/common/requests/route.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/pipeline/grpc_api.hpp"

/// A product as the node runs it. See README.md.
namespace muster::frontend {

/// What only the process can do. Any thread; none of them blocks.
struct process_controls {
  /// Starts a graceful shutdown.
  void (*shut_down)();
  std::string_view (*log_level)();
  /// Asks a partition that this node leads to make `successor` its leader.
  void (*transfer_leadership)(const api::node&, partition_id,
                              node_id successor);
  /// Repeats the node's metrics under the names that dashboards expect.
  void (*add_metric_aliases)(common::metric_list&);
};

/// What the node gives to its modules. It outlives their `stop`.
struct module_context {
  const keys::setting_groups& settings;
  job_context jobs;
  api::row_watches& watches;
  const raft::quick_reader* tables; ///< null if the storage has none
  std::shared_ptr<common::metrics_registry> metrics;
  process_controls process;

  /// For products that complete the chain's checks or records themselves.
  common::auth_switches auth;
  std::shared_ptr<common::authenticator> authenticator;
  std::shared_ptr<audit::recorder> audit; ///< null: nothing is recorded
  bool is_strict;

  /// Where the shared ports listen.
  std::string address;
  std::uint16_t http_port;
  std::uint16_t grpc_port;

  std::size_t config_bytes_max;
  std::string configured_log_level;
  std::vector<std::string_view> enabled_modules; ///< their names
};

/// The routes and gRPC methods of one module.
struct api_tables {
  std::vector<common::product> http = {};
  std::vector<pipeline::grpc_api> grpc = {};
  std::span<const common::secret_path> secret_paths = {};
};

/// Owned by the node and used by the main thread. The constructor must have no
/// effects, because the node also creates modules just to list their tables.
class api_module {
public:
  virtual ~api_module() = default;

  /// Creates what the handlers share, starts jobs and registers metrics. The
  /// event loops do not run yet, so it must not wait for them.
  virtual result<void> start(const module_context& context) = 0;
  /// Before `start`, the tables have every row, but cannot be served.
  virtual api_tables tables() const = 0;
  /// The shared ports are open.
  virtual void on_listening(const module_context& /*context*/) {}
  /// Stops jobs and streams before the ports close. Called only after `start`,
  /// even if that failed.
  virtual void stop() = 0;

  /// What the main port serves if `module_spec::on_main_port` allows it.
  virtual std::vector<common::product> main_port_routes() const { return {}; }
  /// What the console's pages call on behalf of the user who is logged in.
  virtual std::vector<common::product> console_routes() const { return {}; }
};

} // namespace muster::frontend
