#include "actors/runtime/fitness/monitor.hpp"

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/fitness/monitor.hpp"
#include "actors/core/fitness/warnings.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/node/context.hpp"
#include "actors/runtime/node/handles.hpp"
#include "actors/runtime/scheduler/scheduler.hpp"

namespace muster::runtime {

namespace {

/// How long the log may be idle before an empty write tests the disk. An unfit
/// node tests it more often, so that it does not look well for lack of work.
constexpr milliseconds disk_probe_interval{5'000};
constexpr milliseconds unfit_disk_probe_interval{1'000};

class fitness_monitor_state {
public:
  static constexpr const char* actor_name = "fitness_monitor";

  fitness_monitor_state(fitness_actor::pointer self,
                        fitness_dependencies dependencies)
      : self_(self), node_(std::move(dependencies)),
        core_(node_.context.members.load()->self, node_.limits) {
    measure();
  }

  void heard(const peer_heard& message) {
    core_.heard(message.from, message.is_direct, message.reported, now());
  }
  void sent(const packets_sent& message) {
    core_.sent(message.to, message.counts, now());
  }
  void measure();

private:
  steady_time now() const { return node_.time.steady(); }
  milliseconds age_of(const figure& since) const;
  fitness::symptoms own_symptoms(const cluster::member_list& members);
  std::vector<fitness::peer_status>
  peers_in(const cluster::member_list& members) const;
  void log_changes(const fitness::cluster_view& view,
                   const cluster::member_list& members) const;
  void probe_disk(const fitness::report& own);

  fitness_actor::pointer self_;
  fitness_dependencies node_;
  fitness::monitor core_;
  fitness::cluster_view_ptr published_ =
      std::make_shared<const fitness::cluster_view>();
  bool has_started_ = false;
  std::uint64_t syncs_seen_ = 0;
  steady_time log_used_at_ = now();
  steady_time measured_at_ = now();
};

milliseconds fitness_monitor_state::age_of(const figure& since) const {
  const auto start = since.get();
  return start == 0 ? milliseconds{0}
                    : now() - steady_time{milliseconds{start}};
}

fitness::symptoms
fitness_monitor_state::own_symptoms(const cluster::member_list& members) {
  const auto& handles = node_.handles;
  const auto state = node_.state();
  // Only a node that has served can become impaired.
  has_started_ |=
      state == api::node_state::serving || state == api::node_state::impaired;
  fitness::symptoms own{
      .has_started = has_started_ && state != api::node_state::draining
                     && !node_.context.outsider,
      .is_active = state == api::node_state::serving
                   && members.own().state != cluster::member_state::draining,
      .is_storage_stopped = state == api::node_state::impaired,
      .unsynced = age_of(handles.figures.unsynced_since),
      .machine_time = node_.time.machine().wall()};
  for (std::size_t number = 0; number < handles.replicas.size(); ++number)
    if (handles.views[number].is_here() && handles.replicas[number].load())
      own.apply_lag =
          std::max(own.apply_lag,
                   age_of(handles.figures.partitions[number].behind_since));
  return own;
}

std::vector<fitness::peer_status>
fitness_monitor_state::peers_in(const cluster::member_list& members) const {
  const auto routes = node_.handles.routes.load();
  std::vector<fitness::peer_status> peers;
  for (const auto& member : members.all) {
    if (member.id == members.self)
      continue;
    const auto route = routes && routes->contains(member.id)
                           ? routes->at(member.id)
                           : peer_route{};
    peers.push_back({.id = member.id,
                     .boot = member.boot,
                     .responds = member.boot != 0 && member.failures == 0,
                     .is_up = member.state == cluster::member_state::up,
                     .is_down = member.state == cluster::member_state::down,
                     .is_connected = route.is_connected,
                     .via = route.via,
                     .is_port_closed = route.is_port_closed});
  }
  return peers;
}

void fitness_monitor_state::measure() {
  self_->delayed_send(self_, node_.limits.report_every, measure_fitness{});
  const auto members = node_.context.members.load();
  const auto view = std::make_shared<const fitness::cluster_view>(
      core_.tick(own_symptoms(*members), peers_in(*members), now()));
  node_.time.follow(view->clock_offset);
  auto& handles = node_.handles;
  handles.fitness = view;
  handles.steps_aside_for =
      view->own.steps_aside ? view->own.cause : fitness::ailment::none;
  if (const auto peer_sender = handles.peer_sender.load()) {
    self_->send(peer_sender, fitness_measured{view});
    if (view->own.steps_aside != published_->own.steps_aside)
      self_->send(peer_sender, members_changed{});
  }
  log_changes(*view, *members);
  probe_disk(view->own);
  published_ = view;
  measured_at_ = now();
}

void fitness_monitor_state::log_changes(
    const fitness::cluster_view& view,
    const cluster::member_list& members) const {
  if (view.pauses != published_->pauses)
    spdlog::warn(
        "this process did not run for {} ms; it was frozen, or starved "
        "of CPU time or memory",
        (now() - measured_at_ - node_.limits.report_every).count());
  const auto changes = fitness::describe_changes(*published_, view, members);
  for (const auto& line : changes.faults)
    spdlog::warn("{}", line);
  // A node that is stopping is not judged any more, but has not recovered.
  if (node_.state() == api::node_state::draining)
    return;
  for (const auto& line : changes.recoveries)
    spdlog::info("{}", line);
}

void fitness_monitor_state::probe_disk(const fitness::report& own) {
  const auto& figures = node_.handles.figures;
  const auto syncs = figures.log_syncs.get();
  if (std::exchange(syncs_seen_, syncs) != syncs
      || figures.unsynced_since.get() != 0)
    log_used_at_ = now();
  const auto interval = own.cause == fitness::ailment::none
                            ? disk_probe_interval
                            : unfit_disk_probe_interval;
  if (!has_started_ || now() - log_used_at_ < interval)
    return;
  log_used_at_ = now();
  if (const auto writer = node_.handles.writer.load())
    caf::anon_send(writer, probe_log{});
}

fitness_actor::behavior_type run_fitness_monitor(
    fitness_actor::stateful_pointer<holder<fitness_monitor_state>> self,
    const fitness_dependencies& dependencies) {
  scheduling::add_trait(*self, scheduling::trait::urgent);
  auto& state = self->state.it.emplace(self, dependencies);
  return {
      [&state](const peer_heard& message) { state.heard(message); },
      [&state](const packets_sent& message) { state.sent(message); },
      [&state](measure_fitness) { state.measure(); },
  };
}

} // namespace

fitness_actor spawn_fitness_monitor(caf::actor_system& system,
                                    fitness_dependencies dependencies) {
  return system.spawn(run_fitness_monitor, std::move(dependencies));
}

} // namespace muster::runtime
