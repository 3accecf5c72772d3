#include "protocols/apis/bridge/api/monitoring.hpp"

#include <algorithm>
#include <utility>

#include "protocols/apis/bridge/sync/records.hpp"
#include "protocols/apis/bridge/verify/sources.hpp"
#include "protocols/base/async/delay.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/base/metrics/metric_list.hpp"

namespace muster::bridge {

namespace {

constexpr std::string_view status_topic = "bridge-status";
constexpr std::string_view confirm_topic = "bridge-confirm";

using topic_handler = void (supervisor::*)(std::string, supervisor::responder);

async<std::string> ask_leader(supervisor& bridges, std::string_view topic,
                              topic_handler handler, const std::string& body) {
  const auto& node = bridges.context().node();
  return common::ask_job_owner(node, frontend::with_timeout(node), topic, body,
                               std::bind_front(handler, &bridges),
                               node.group(partition_id{0}).leader);
}

/// Whether the leader's jobs have seen the stored state of all bridges.
bool is_up_to_date(const wire::Status& status, const wire::Found& stored) {
  return std::ranges::all_of(stored.bridges(), [&status](const auto& bridge) {
    const auto found = std::ranges::find(status.bridges(), bridge.id(),
                                         &wire::BridgeStatus::id);
    return found != status.bridges().end()
           && (found->scopes().empty()
               || std::ranges::equal(found->scopes(), scopes_and_parts(bridge),
                                     {}, &wire::ScopeStatus::writable,
                                     &wire::Scope::writable));
  });
}

boost::asio::awaitable<void>
get_from_own_port(std::shared_ptr<supervisor> bridges, std::string question,
                  supervisor::responder respond) {
  respond(co_await bridges->context().ports->respond(std::move(question)));
}

void collect_metrics(const supervisor::summary& bridge,
                     common::metric_list& out) {
  const auto& status = bridge.status;
  const common::metric_labels labels{{"bridge", status.name()}};
  out.gauge("muster_bridge_up", "Whether the bridge works without errors",
            status.error().empty() && status.state() != "suspended" ? 1 : 0,
            labels);
  out.gauge("muster_bridge_lag_seconds",
            "How long the oldest change has waited, or the bridge has failed",
            status.lag_ms() / 1000.0, labels);
  if (status.has_remote_providers())
    out.gauge("muster_bridge_remote_providers",
              "Instances that are still registered in the old system",
              status.remote_providers(), labels);
  out.gauge("muster_bridge_held_removals", "Changes that wait for confirmation",
            status.held_removals(), labels);
  out.gauge("muster_bridge_conflicts",
            "Versions that were written on the side that follows",
            status.conflicts(), labels);
  out.gauge("muster_bridge_problems",
            "Instances and entries that cannot be copied",
            status.problem_count(), labels);
  out.gauge("muster_bridge_differences",
            "What the last verification in the background has found",
            status.difference_count(), labels);
  const auto& counters = *bridge.counters;
  for (const auto& [side, count] :
       {std::pair{"remote", counters.remote_writes.load()},
        std::pair{"muster", counters.muster_writes.load()}})
    out.counter("muster_bridge_writes_total",
                "Writes of copies, without heartbeats",
                static_cast<double>(count),
                {{"bridge", status.name()}, {"side", side}});
  out.counter("muster_bridge_heartbeats_total",
              "Heartbeats for the copies in the old system",
              static_cast<double>(counters.heartbeats.load()), labels);
}

void collect_warnings(const wire::BridgeStatus& status,
                      std::vector<common::warning>& out) {
  const auto warn = [&](const char* code, const char* problem,
                        const char* command) {
    out.push_back({code, "the bridge " + status.name() + ' ' + problem
                             + " `musterctl bridge " + command + ' '
                             + status.name() + '`'});
  };
  if (!status.error().empty())
    warn("bridge_failing", "is failing; see", "status");
  if (status.held_removals() > 0)
    warn("bridge_removals_held",
         "holds back changes that need confirmation; see", "status");
  if (status.conflicts() > 0)
    warn("bridge_conflicts", "has conflicts; see", "conflicts");
  if (status.problem_count() > 0)
    warn("bridge_problems", "has problems with servers or copies; see",
         "status");
  if (status.difference_count() > 0)
    warn("bridge_sides_differ",
         "has failed its verification in the background; see", "verify");
}

} // namespace

async<wire::Status> read_status(supervisor& bridges, std::string filter) {
  const auto& context = bridges.context();
  const records stored(context.node());
  const wire::Read all;
  for (const auto until = context.now() + frontend::store_timeout;
       context.now() < until && !bridges.stop_token().stop_requested();) {
    const auto found = co_await stored.read(all);
    MUSTER_CO_TRY(found);
    wire::Status status;
    if (found->bridges().empty())
      co_return status;
    const auto bytes = co_await ask_leader(bridges, status_topic,
                                           &supervisor::describe, filter);
    if (bytes && status.ParseFromString(*bytes)
        && is_up_to_date(status, *found))
      co_return status;
    co_await common::delay_until(context.now() + milliseconds{50});
  }
  co_return fail(errc::unavailable,
                 "the leader does not run the bridges; check that all nodes "
                 "have bridge.enabled=true");
}

async<wire::BridgeStatus> release_holds(supervisor& bridges, std::string id,
                                        std::string subject) {
  const auto body = id + '/' + subject;
  const auto bytes =
      co_await ask_leader(bridges, confirm_topic, &supervisor::confirm, body);
  if (wire::BridgeStatus released;
      bytes && !bytes->empty() && released.ParseFromString(*bytes))
    co_return released;
  co_return fail(errc::unknown, "the leader did not respond; check with "
                                "`musterctl bridge status` what is still held");
}

common::topic_handlers
make_topic_handlers(const std::shared_ptr<supervisor>& bridges) {
  return {{std::string(status_topic),
           std::bind_front(&supervisor::describe, bridges)},
          {std::string(confirm_topic),
           std::bind_front(&supervisor::confirm, bridges)},
          {std::string(verify::own_ports::topic),
           [bridges](const std::string& question,
                     const supervisor::responder& respond) {
             bridges->context().jobs.pool.spawn(std::bind_front(
                 get_from_own_port, bridges, question, respond));
           }},
          {std::string(supervisor::presence_topic),
           [](const std::string&, const supervisor::responder& respond) {
             respond("true");
           }}};
}

std::shared_ptr<prometheus::Collectable>
make_metrics(std::shared_ptr<const supervisor> bridges) {
  return common::make_collector(
      [source = std::move(bridges)](common::metric_list& out) {
        const auto summaries = source->summaries();
        for (const auto& bridge : *summaries)
          collect_metrics(bridge, out);
      });
}

common::warning_source make_warnings(std::weak_ptr<const supervisor> bridges) {
  return [weak = std::move(bridges)](std::vector<common::warning>& out) {
    const auto source = weak.lock();
    if (!source)
      return;
    const auto summaries = source->summaries();
    for (const auto& bridge : *summaries)
      collect_warnings(bridge.status, out);
    const auto members = source->unready_members();
    for (const auto& member : *members)
      out.push_back({"bridge_not_enabled",
                     "the member " + member
                         + " does not respond for bridges, which stop while it "
                           "leads; start it with bridge.enabled=true"});
  };
}

} // namespace muster::bridge
