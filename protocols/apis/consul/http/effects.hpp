#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <boost/asio/awaitable.hpp>

#include "actors/api/clients.hpp"
#include "actors/api/messages.hpp"
#include "protocols/apis/consul/checks/leadership.hpp"
#include "protocols/apis/consul/http/dependencies.hpp"
#include "protocols/apis/consul/v1/base/call.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::consul {

using boost::asio::awaitable;

/// Updates the call with the node's current state.
void refresh(v1::call& c, const api::node& node);

/// The deadline is the time that Consul waits for a leader.
api::request_meta make_request_meta(const api::node& node,
                                    const trace_context& trace);

std::shared_ptr<const pb::Command> command_of(const api::node& node,
                                              const pb::CatalogChange& change);

/// Executes the side effects that Consul API handlers request, such as Raft
/// writes and downloads. It needs a thread with an actor bridge. The object and
/// all arguments must outlive the coroutines.
struct effects {
  api::node& node;
  const http_dependencies& parts;
  trace_context trace = {};

  /// Waits until this node has applied every write acknowledged by any node.
  awaitable<result<api::done>> catch_up() const;
  awaitable<result<model::outcome>>
  change(const pb::CatalogChange& update) const;
  /// Returns true if the check's TTL has restarted without a write.
  awaitable<bool> confirm(const pb::CheckUpdate& heartbeat) const;
  awaitable<result<model::outcome>> write(const pb::ConsulWrite& record) const;
  awaitable<v1::outcome> order(const v1::membership_command& command) const;
  awaitable<v1::outcome> work(v1::slow_work task) const;
  awaitable<v1::outcome> download(const v1::download& what) const;

  /// Registers this node and its configured token in the catalog.
  awaitable<void> announce() const;
};

/// Starts the jobs that keep this node announced, build the catalog's indexes,
/// remove expired tokens and sync the agents' state. They stop when the result
/// is destroyed, which must happen before the pool stops.
std::shared_ptr<const void>
start_catalog_jobs(frontend::job_context context,
                   const std::shared_ptr<const http_dependencies>& deps);

/// Proposes what the health checks found. Expired timers are proposed only if a
/// majority responds now, because otherwise heartbeats may be waiting for it.
/// They are void once the term in which they were decided is over.
awaitable<void> propose_check_results(frontend::job_context jobs,
                                      std::vector<pb::CatalogChange> changes,
                                      checks::leadership decided_under);

/// The topic under which members send heartbeats to the one that runs TTLs.
inline constexpr std::string_view heartbeat_topic = "consul-heartbeats";

/// The dependencies of the check runner that confirm heartbeats. They give up
/// after a second, and the heartbeats are then logged.
awaitable<bool> catch_up_for_heartbeats(api::node& node);
awaitable<std::string> send_heartbeats(api::node& node, node_id to,
                                       std::string heartbeats);

/// Returns the response for a request that the cluster did not complete.
v1::reply cluster_error_reply(const error& why);

} // namespace muster::consul
