#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <stop_token>
#include <string>
#include <vector>

#include "actors/core/base/utf8.hpp"
#include "bridge/api.pb.h"
#include "protocols/apis/bridge/remote/adapters.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/watch/watcher.hpp"

namespace muster::bridge {

namespace verify {
class own_ports;
} // namespace verify

/// What all bridges need of their node. It does not change.
struct node_context {
  frontend::job_context jobs;
  std::size_t thread; ///< the I/O thread of all their jobs
  std::shared_ptr<frontend::watch_group> watchers;
  std::size_t config_bytes_max;
  steady_time started_at;
  bool serves_consul;
  bool shares_services = true;
  std::vector<std::string> environments = {}; ///< that other modules serve
  std::shared_ptr<const verify::own_ports> ports = {};
  milliseconds verify_interval{0};

  api::node& node() const { return jobs.node; }
  steady_time now() const;
  bool is_suspended() const;
  /// Whether all members know `bridge_domain::faithful_command_set`.
  bool has_faithful_commands() const;
  result<void> check_size(const wire::Value& value) const;
  /// `stop` cancels the requests.
  result<adapter_dependencies> dependencies_for(const wire::Bridge& bridge,
                                                std::stop_token stop) const;
  /// Creates the adapter.
  result<std::unique_ptr<remote_system>> connect(const wire::Bridge& bridge,
                                                 std::stop_token stop) const;
};

/// It declares nothing for a system that `check_system` refuses.
const system_kind& kind_of(wire::System system);
result<void> check_system(wire::System system);

/// Each scope, followed by its parts.
std::vector<wire::Scope> scopes_and_parts(const wire::Bridge& bridge);

/// The namespaces whose services the bridge copies.
std::vector<std::string> service_namespaces(const wire::Bridge& bridge);

/// The namespaces that have services in Muster, and that a bridge to all
/// namespaces leaves out, because they are not among the remote side's
/// `listed`.
std::vector<std::string>
unlisted_namespaces(const node_context& context, const wire::Bridge& bridge,
                    const std::vector<std::string>& listed);
inline constexpr std::string_view unlisted_namespace_advice =
    "Nacos lists no such namespace; create it there to copy its services, "
    "which also makes its configs follow Nacos";

/// Consul's own service and names that it cannot express are left out.
bool is_bridged(const wire::Bridge& bridge, const service_key& key);
/// Whether the error concerns a whole side rather than one request.
bool is_outage(const error& failure);

/// They are read on any thread, and outlast the leader's terms.
struct bridge_counters {
  std::atomic<std::uint64_t> remote_writes, muster_writes, heartbeats;
};

/// What the jobs of one bridge share during one term, on their thread.
struct bridge_state {
  struct failure {
    std::string message;
    steady_time since;
  };

  node_context context;
  wire::Bridge bridge; ///< it is replaced when the stored one changes
  std::shared_ptr<bridge_counters> counters;
  std::stop_source stopping = {};
  std::unique_ptr<remote_system> remote = {};
  /// The jobs whose last round has failed.
  std::map<std::string, failure, std::less<>> failures = {};
  /// Starts a round of the job with that name.
  std::function<void(std::string_view job)> wake = {};
};

/// The name of an entry in messages.
std::string entry_name(const wire::Bridge& bridge, const std::string& scope,
                       const std::string& key);

/// Counting who uses a service or an entry takes a request, and is repeated at
/// this rate at most.
inline constexpr milliseconds pause_per_count{100};

inline constexpr int listed_problems_max = 100;

/// These take a `BridgeStatus` or a `Report`.
template <class Message>
void add_problem(Message& to, std::string_view subject, std::string_view text) {
  to.set_problem_count(to.problem_count() + 1);
  if (to.problems_size() == listed_problems_max)
    return;
  auto& problem = *to.add_problems();
  problem.set_subject(to_utf8(subject));
  problem.set_message(to_utf8(text));
}

template <class Message>
void add_skipped(Message& to, std::string_view subject, std::string_view text) {
  to.set_skipped_count(to.skipped_count() + 1);
  if (to.skipped_size() == listed_problems_max)
    return;
  auto& skipped = *to.add_skipped();
  skipped.set_subject(to_utf8(subject));
  skipped.set_message(to_utf8(text));
}

/// Adds what the listings of both sides have to report.
template <class Message>
void add_findings(Message& to, const wire::Bridge& bridge,
                  const std::string& scope, const entry_comparison& sides) {
  for (const auto* side : {&sides.remote, &sides.muster}) {
    for (const auto& [key, reason] : side->problems)
      add_problem(to, entry_name(bridge, scope, key), reason);
    for (const auto& [key, reason] : side->skipped)
      if (side == &sides.remote || !sides.remote.skipped.contains(key))
        add_skipped(to, entry_name(bridge, scope, key), reason);
  }
}

/// Whether the name of a service or entry is `subject`, or begins with its
/// parts between slashes. An empty subject has all names.
bool is_within(std::string_view name, std::string_view subject);

/// Notes changes that wait for `bridge confirm`.
void add_held(wire::BridgeStatus& status, std::string_view subject,
              std::uint32_t count);

} // namespace muster::bridge
