#include "actors/runtime/node/supervisor.hpp"

#include <algorithm>
#include <utility>

#include <caf/exit_reason.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/cluster/member_name.hpp"
#include "actors/runtime/accounts/account_cache.hpp"
#include "actors/runtime/base/actor_restarts.hpp"
#include "actors/runtime/base/exit_text.hpp"
#include "actors/runtime/catalog/catalog_manager.hpp"
#include "actors/runtime/cluster/balancer.hpp"
#include "actors/runtime/cluster/joiner.hpp"
#include "actors/runtime/cluster/membership.hpp"
#include "actors/runtime/cluster/placement.hpp"
#include "actors/runtime/fitness/monitor.hpp"
#include "actors/runtime/jobs/job_actors.hpp"
#include "actors/runtime/naming/instance_journal.hpp"
#include "actors/runtime/naming/namespaces.hpp"
#include "actors/runtime/node/supervisor_state.hpp"
#include "actors/runtime/partition/partition_proxy.hpp"
#include "actors/runtime/partition/partition_server.hpp"
#include "actors/runtime/peer/peer.hpp"
#include "actors/runtime/watch/row_hub.hpp"

namespace muster::runtime {

template <class Handle, class Spawn>
void supervisor_state::add(const char* subject, api::handle_cell<Handle>& cell,
                           Spawn spawn) {
  actor_restarts::add(subject, 0);
  children_.push_back({subject,
                       [&cell, spawn] {
                         auto h = spawn();
                         if (!h)
                           return caf::actor{};
                         cell.store(h);
                         return caf::actor_cast<caf::actor>(h);
                       },
                       [&cell] { cell.store({}); },
                       {},
                       {}});
}

void supervisor_state::add_cluster() {
  auto& h = parts_->handles;
  auto& system = self_->system();
  add("membership", h.membership, [this, &h, &system] {
    return spawn_membership(
        system, {.context = parts_->context,
                 .options = *parts_->cluster,
                 .own_facts = parts_->own_facts,
                 .peer_sender = [&h] { return h.peer_sender.load(); },
                 .groups_may_begin =
                     [self = caf::actor{self_}] {
                       caf::anon_send(self, start_waiting{});
                     }});
  });
  add("peer_sender", h.peer_sender,
      [this, &system] { return spawn_peer_sender(system, peers_of(*parts_)); });
  add("fitness_monitor", h.fitness_monitor, [this, &h, &system] {
    return spawn_fitness_monitor(system, {.context = parts_->context,
                                          .handles = h,
                                          .time = parts_->time,
                                          .limits = parts_->cluster->fitness,
                                          .state = parts_->state});
  });
  const auto snapshots = [this] {
    const auto address = [&context = parts_->context](node_id id) {
      return cluster::member_name(context.members.load(), id);
    };
    return snapshot_parts{parts_->tables,
                          parts_->handles,
                          parts_->self,
                          parts_->context.time,
                          parts_->cluster->snapshots,
                          address};
  };
  add("snapshot_sender", h.snapshot_sender, [&system, snapshots] {
    return spawn_snapshot_sender(system, snapshots());
  });
  add("snapshot_receiver", h.snapshot_receiver, [&system, snapshots] {
    return spawn_snapshot_receiver(system, snapshots());
  });
  add("partition_server", h.partition_server, [this, &h, &system] {
    return spawn_partition_server(system, {h, parts_->context.time});
  });
  add("comparer", h.comparer, [this, &h, &system] {
    return spawn_comparer(system, {parts_->context, h, parts_->self,
                                   parts_->cluster->comparisons});
  });
  add("placement", h.placement, [this, &h, &system] {
    return spawn_placement(system, {.context = parts_->context,
                                    .handles = h,
                                    .self = parts_->self,
                                    .partitions = parts_->partitions,
                                    .settings = parts_->cluster->placement});
  });
  add("joiner", h.joiner, [this, &h, &system] {
    return spawn_joiner(system, {parts_->context, h, *parts_->cluster,
                                 static_cast<std::uint32_t>(parts_->partitions),
                                 parts_->own_facts});
  });
}

void supervisor_state::add_worker(std::size_t index) {
  add("state_worker", parts_->handles.workers[index], [this, index] {
    auto dependencies = worker_parts(parts_->context, parts_->handles,
                                     parts_->logs, parts_->tables);
    // A predecessor may have written rows that it never reported.
    parts_->context.catalog_progress(api::catalog_input::rows).raise();
    dependencies.mailbox = &parts_->handles.figures.worker_mailboxes[index];
    return spawn_state_worker(self_->system(), std::move(dependencies));
  });
}

void supervisor_state::add_jobs() {
  add("job_supervisor", parts_->jobs.supervisor, [this] {
    return spawn_job_supervisor(parts_->node, *parts_->context.watches,
                                parts_->jobs);
  });
}

void supervisor_state::add_proxies() {
  auto& h = parts_->handles;
  for (std::uint64_t p = 1; p <= parts_->partitions; ++p)
    add("partition_proxy", h.proxies[p], [this, &h, p] {
      const partition_id partition{p};
      auto proxy = spawn_partition_proxy(self_->system(),
                                         {.partition = partition,
                                          .self = parts_->self,
                                          .context = parts_->context,
                                          .handles = h,
                                          .times = parts_->cluster->times,
                                          .starter = caf::actor{self_}});
      if (lifecycle_->is_offered(partition))
        self_->send(proxy, replica_ready{partition});
      return proxy;
    });
}

void supervisor_state::start(supervisor_parts deps) {
  parts_.emplace(std::move(deps));
  cluster::replica_lifecycle::settings replicas{
      .partitions = parts_->partitions,
      .in_cluster = parts_->cluster.has_value()};
  if (parts_->cluster)
    replicas.answer_wait = parts_->cluster->times.answer_wait;
  lifecycle_.emplace(replicas);
  replicas_.resize(parts_->partitions + 1);
  auto& h = parts_->handles;
  add("log_writer", h.writer, [this, &h] {
    if (!h.stores_work)
      return log_writer_actor{};
    return spawn_log_writer(self_->system(), parts_->logs, h.figures,
                            parts_->context.time);
  });
  if (parts_->cluster)
    add_cluster();
  for (std::size_t i = 0; i < h.workers.size(); ++i)
    add_worker(i);
  if (parts_->cluster)
    add_proxies();
  if (auto* hub = parts_->context.watches)
    add("row_watch", hub->actor, [this, hub] {
      return hub->spawn(self_->system(), parts_->context, parts_->partitions);
    });
  add("namespaces", h.namespaces,
      [this] { return spawn_namespaces(self_->system(), parts_->context); });
  add("account_keeper", h.account_cache,
      [this] { return spawn_account_cache(self_->system(), parts_->context); });
  add("catalog_keeper", h.catalog_manager, [this] {
    return spawn_catalog_manager(self_->system(), parts_->context);
  });
  add("balancer", h.balancer, [this, &h] {
    return spawn_balancer(self_->system(), {parts_->context, h});
  });
  add_jobs();
  if (auto* shown = parts_->context.shown)
    add("instance_journal", shown->writer, [this, &h, shown] {
      return spawn_instance_journal(self_->system(), parts_->context, *shown,
                                    h.figures);
    });
  if (parts_->cluster)
    add("distro", h.distro, [this, &h] {
      return spawn_distro(
          self_->system(),
          {parts_->context, h, *parts_->context.distro, parts_->distro_ready});
    });
  for (std::size_t i = 0; i < children_.size(); ++i)
    start_child_now(i);
}

void supervisor_state::start_child_now(std::size_t index) {
  auto& c = children_[index];
  if (c.running)
    return;
  c.running = c.spawn();
  c.waits = !c.running;
  if (c.waits)
    return;
  c.delay.started(parts_->context.time.steady());
  self_->monitor(c.running);
  // Children that depend on this one can start now.
  start_all_waiting();
}

void supervisor_state::start_all_waiting() {
  update_replica_needs();
  for (std::size_t i = 0; i < children_.size(); ++i)
    if (children_[i].waits)
      self_->send(self_, start_child{i});
}

void supervisor_state::on_down(const caf::down_msg& m) {
  if (connections_.erase(m.source) > 0 || replica_ended(m))
    return;
  for (std::size_t i = 0; i < children_.size(); ++i) {
    auto& c = children_[i];
    if (!c.running || c.running.address() != m.source)
      continue;
    c.running = nullptr;
    c.forget();
    update_replica_needs();
    const auto wait = c.delay.died(parts_->context.time.steady());
    actor_restarts::add(c.what);
    // Children are expected to stop when the stores do.
    if (parts_->handles.stores_work)
      spdlog::error("component {} stopped ({}); restarting it in {} ms", c.what,
                    exit_text(m.reason), wait.count());
    self_->delayed_send(self_, wait, start_child{i});
    return;
  }
}

/// Replicas stop with the log writer and wait for its restart. The workers keep
/// running, so applied state stays readable.
void supervisor_state::on_stores_stopped() {
  parts_->handles.stores_work = false;
  submit([](cluster::replica_lifecycle& life, steady_time) {
    life.stores_stopped();
  });
  if (const auto writer = parts_->handles.writer.load())
    self_->send_exit(writer, caf::exit_reason::user_shutdown);
}

void supervisor_state::on_stores_recovered() {
  parts_->handles.stores_work = true;
  submit([](cluster::replica_lifecycle& life, steady_time at) {
    life.stores_recovered(at);
  });
  start_all_waiting();
}

void supervisor_state::adopt(const adopt_connection& m) {
  if (connections_.insert(m.connection.address()).second)
    self_->monitor(m.connection);
}

void supervisor_state::stop() {
  for (auto& c : children_) {
    c.forget();
    if (c.running)
      self_->send_exit(c.running, caf::exit_reason::user_shutdown);
  }
  for (std::size_t p = 0; p < replicas_.size(); ++p) {
    parts_->handles.replicas[p].store({});
    if (replicas_[p])
      self_->send_exit(replicas_[p], caf::exit_reason::user_shutdown);
  }
  for (const auto& connection : connections_)
    if (const auto alive = caf::actor_cast<caf::actor>(connection))
      self_->send_exit(alive, caf::exit_reason::user_shutdown);
}

namespace {

using cluster::replica_lifecycle;
using supervisor_ptr = caf::stateful_actor<supervisor_state>*;

caf::behavior supervisor(supervisor_ptr self, const supervisor_parts& parts) {
  auto& s = self->state;
  self->set_down_handler([&s](const caf::down_msg& m) { s.on_down(m); });
  self->set_exit_handler([self, &s](const caf::exit_msg& m) {
    s.stop();
    self->quit(m.reason);
  });
  s.start(parts);
  return {
      [&s](const start_child& m) { s.start_child_now(m.index); },
      [&s](start_waiting) { s.start_all_waiting(); },
      [&s](const replica_ready& m) {
        s.submit([&](replica_lifecycle& life, steady_time at) {
          life.caught_up(m.partition, at);
        });
      },
      [&s](const partition_usable& m) {
        s.submit([&](replica_lifecycle& life, steady_time) {
          life.on_proxy_ready(m.partition);
        });
      },
      [&s](const group_called& m) {
        s.submit([&](replica_lifecycle& life, steady_time at) {
          life.called(m.partition, m.said.messages, at);
        });
      },
      [&s](const give_up_group& m) {
        s.submit([&](replica_lifecycle& life, steady_time at) {
          life.removed(m.partition, m.removal_permit, at);
        });
      },
      [&s](const rebuild_group& m) {
        s.submit([&](replica_lifecycle& life, steady_time at) {
          life.differs(m.partition, m.reason, at);
        });
      },
      [&s](const poll_replicas& m) { s.on_due(m); },
      [&s](const adopt_connection& m) { s.adopt(m); },
      [&s](stores_stopped) { s.on_stores_stopped(); },
      [&s](stores_recovered) { s.on_stores_recovered(); },
  };
}

} // namespace

state_worker_dependencies worker_parts(node_context& context,
                                       node_handles& handles,
                                       raft::log_store& logs,
                                       raft::state_store& tables) {
  auto& h = handles;
  return {.logs = logs,
          .tables = tables,
          .index = context.configs,
          .partitions = h.partitions(),
          .route =
              [&context, &h](const model::event& e) {
                route_event(context, e);
                if (const auto to = h.follower_of(e.partition))
                  caf::anon_send(to, e);
              },
          .view = [&h](partition_id p) { return &h.views[p.value]; },
          .elsewhere = [&h](partition_id p) -> api::state_actor {
            return h.proxies[p.value].load();
          },
          .shown =
              [&h](partition_id p, log_index from) {
                if (const auto to = h.follower_of(p))
                  caf::anon_send(to, tables_shown{p, from});
              },
          .advanced =
              [&h](partition_id p, log_index upto) {
                if (const auto to = h.follower_of(p))
                  caf::anon_send(to, tables_advanced{p, upto});
              },
          .compare =
              [&h](compare_tables what) {
                if (const auto to = h.comparer.load())
                  caf::anon_send(to, std::move(what));
              },
          .stop_for_upgrade = h.stop_for_upgrade};
}

caf::actor spawn_supervisor(caf::actor_system& system, supervisor_parts deps) {
  return system.spawn(supervisor, std::move(deps));
}

} // namespace muster::runtime
