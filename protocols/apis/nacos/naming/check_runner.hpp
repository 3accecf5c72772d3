#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility> // Asio's awaitable.hpp needs it
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <prometheus/collectable.h>

#include "actors/api/clients.hpp"
#include "actors/api/row_watches.hpp"
#include "actors/core/naming/check_schedule.hpp"
#include "protocols/apis/nacos/http/naming_switches.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::frontend {
class dispute_monitor;
} // namespace muster::frontend

namespace muster::nacos {

/// The job that health-checks this node's share of the persistent instances,
/// and reloads Nacos' runtime settings (`naming_switches`). The module owns and
/// stops it. Everything else may be called by any thread.
class instance_checks : public prometheus::Collectable {
public:
  struct settings {
    bool probes = true;
    /// Comma-separated networks that may be probed. Empty: all but link-local.
    std::string networks = {};
    std::shared_ptr<frontend::dispute_monitor> disputes = {};
  };
  struct observed_probe : naming::last_probe {
    /// Of a probe that did not pass in a cluster: the address of this member,
    /// and then those of the members that confirmed the failure.
    std::vector<std::string> observers;
  };
  using last_probe = std::optional<observed_probe>;

  static constexpr std::string_view witness_topic = "nacos-witness";

  /// Fails with `invalid_argument` if a network is invalid.
  static result<std::shared_ptr<instance_checks>>
  start(frontend::job_context jobs, api::row_watches& watches,
        std::shared_ptr<naming_switches> switches, const settings& with);

  /// Calls `done` on the job's thread, with nothing if this node does not probe
  /// the instance or has not done so yet.
  virtual void find_last_probe(naming::instance_address of,
                               std::function<void(last_probe)> done) = 0;
  /// This overload is for coroutines.
  virtual boost::asio::awaitable<last_probe>
  find_last_probe(naming::instance_address of) = 0;

  /// Handles other members' queries on `witness_topic`.
  virtual api::question_handler witness_requests() = 0;

  /// Call it before the I/O pool stops.
  virtual void shut_down() = 0;
};

} // namespace muster::nacos
