#pragma once

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/core/cluster/members.hpp"
#include "protocols/apis/consul/checks/leadership.hpp"
#include "protocols/frontend/checks/check_runner.hpp"

namespace muster::catalog {
class table_snapshot;
} // namespace muster::catalog

namespace muster::pb {
class CatalogChange;
} // namespace muster::pb

namespace muster::consul::checks {

class heartbeat_channel;

/// For the runner's `witness_handler`.
inline constexpr std::string_view witness_topic = "consul-witness";

leadership leadership_of(const api::node& node);

/// The functions are called on the runner's I/O thread, and must not block.
struct runner_dependencies {
  frontend::job_context jobs;
  /// Null while this node does not serve or knows no leader. Nothing is checked
  /// then, and TTLs restart afterwards.
  std::function<std::shared_ptr<const muster::catalog::table_snapshot>()>
      table_snapshot;
  std::function<cluster::member_list_ptr()> members;
  /// Proposals may get lost; the catalog shows which were applied.
  std::function<void(const std::vector<pb::CatalogChange>&, leadership)>
      propose;
  /// Comma-separated networks that may be checked. Empty: all but link-local.
  std::string networks;

  /// The runner opens the channel, and its owner closes it. Without one, the
  /// next two are not needed.
  std::shared_ptr<heartbeat_channel> heartbeats = {};
  /// Waits until the catalog has every acknowledged change; false on failure.
  std::function<boost::asio::awaitable<bool>()> catch_up = {};
  /// Sends serialized heartbeats to a member's channel, and returns its
  /// verdicts. They are empty on failure.
  std::function<boost::asio::awaitable<std::string>(node_id, std::string)>
      send_heartbeats = {};

  std::shared_ptr<frontend::dispute_monitor> disputes = {};
};

/// Starts the job that runs this node's share of Consul's health checks. Fails
/// with `invalid_argument` if a network is invalid.
result<std::shared_ptr<frontend::check_runner>>
start_runner(runner_dependencies with);

} // namespace muster::consul::checks
