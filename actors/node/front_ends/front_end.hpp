#pragma once

#include <functional>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/audit/ports.hpp"
#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "actors/node/front_ends/shared_ports.hpp"
#include "actors/node/interfaces.hpp"
#include "actors/node/settings/settings.hpp"
#include "actors/runtime/node/node.hpp"
#include "protocols/common/access/authenticator.hpp"
#include "protocols/common/calls/io_pool.hpp"
#include "protocols/common/limits/traffic_control.hpp"
#include "protocols/common/metrics.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/transport/net/greeting.hpp"

namespace muster::common {
class oidc_log_in;
class send_budget;
} // namespace muster::common

namespace muster::consul {
struct http_parts;
namespace v1 {
struct api_context;
} // namespace v1
} // namespace muster::consul

/// What the process listens with. A new product needs no change here: it is a
/// module (protocols/frontend/module).
namespace muster {

/// What front-ends work with; outlives them.
struct front_end_parts {
  const settings& chosen;
  runtime::node& node;
  common::io_pool& pool;
  std::shared_ptr<common::metrics_registry> metrics;
  net::tls_policy http_tls, sdk_tls;
  std::shared_ptr<common::authenticator> authn;
  std::shared_ptr<common::traffic_control> traffic;
  std::shared_ptr<audit::recorder> audit;    ///< null: nothing is recorded
  std::shared_ptr<common::oidc_log_in> oidc; ///< null: there is none
  raft::state_store& tables;                 ///< for back-ups
  /// The current exposure report as JSON. Any thread.
  std::function<std::string()> exposure;
  /// The memory for unsent responses, which all ports share.
  std::shared_ptr<common::send_budget> send_budget = {};
  /// What Consul's API and DNS share; null if that is off.
  std::shared_ptr<consul::v1::api_context> consul = {};
  /// What that API and the console share; likewise.
  std::shared_ptr<consul::http_parts> consul_http = {};
  std::vector<enabled_module> modules = {};

  frontend::job_context jobs() const { return {node, node.job_host(), pool}; }
};

/// A port with what answers there, or several that belong together. Used by
/// main's thread.
class front_end {
public:
  virtual ~front_end() = default;

  /// Binds and serves. An error names the port.
  virtual result<void> open() = 0;
  /// "HTTP on 0.0.0.0:8848": for the log, once it is open.
  virtual std::string where() const = 0;
  /// All front-ends are about to be stopped, one after the other: what takes
  /// clients a while may begin now.
  virtual void prepare_stop() {}
  /// Takes nothing new, finishes what was accepted within `grace`, then ends
  /// the rest. Also if it was never opened.
  virtual void stop(milliseconds grace) = 0;
};

/// For `front_end_parts::send_budget`; also registers its metrics.
std::shared_ptr<common::send_budget>
make_send_budget(const front_end_parts& parts);

/// The main port: HTTP of Nacos and of Muster itself, with Nacos' UDP pushes.
std::unique_ptr<front_end> make_main_port(const front_end_parts& parts);
/// Nacos' gRPC port for SDKs.
std::unique_ptr<front_end> make_sdk_port(const front_end_parts& parts);

/// For `front_end_parts::consul`.
std::shared_ptr<consul::v1::api_context>
make_consul_context(const settings& chosen);
/// For resolving Consul's tokens; null if ACLs are off. A node with Consul's
/// API disabled still has the cluster's tokens and services.
std::shared_ptr<const consul::v1::api_context>
consul_with_acls(const front_end_parts& parts);
/// For `front_end_parts::consul_http`.
std::shared_ptr<consul::http_parts>
make_consul_parts(const front_end_parts& parts);
/// Consul's HTTP API, with the checks that it runs; null if it is off.
std::unique_ptr<front_end> make_consul_port(const front_end_parts& parts);
/// DNS; null if it is off.
std::unique_ptr<front_end> make_dns_port(const front_end_parts& parts);

/// The two ports of the modules; null if none is enabled.
std::unique_ptr<front_end> make_shared_ports(const front_end_parts& parts);

/// All of them, in the order in which they are opened and stopped.
inline std::vector<std::unique_ptr<front_end>>
make_front_ends(front_end_parts parts) {
  declare_secret_paths();
  parts.send_budget = make_send_budget(parts);
  parts.consul = make_consul_context(parts.chosen);
  parts.consul_http = make_consul_parts(parts);
  parts.modules = make_modules(parts.chosen);
  std::vector<std::unique_ptr<front_end>> all;
  for (auto* make : {make_shared_ports, make_main_port, make_sdk_port,
                     make_consul_port, make_dns_port})
    if (auto one = make(parts))
      all.push_back(std::move(one));
  return all;
}

} // namespace muster
