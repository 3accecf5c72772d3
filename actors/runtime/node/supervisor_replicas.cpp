// Executes the decisions of `cluster::replica_lifecycle` in the supervisor.
#include <algorithm>
#include <utility>

#include <caf/exit_reason.hpp>
#include <caf/send.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/raft/members.hpp"
#include "actors/runtime/base/actor_restarts.hpp"
#include "actors/runtime/base/exit_text.hpp"
#include "actors/runtime/jobs/job_registry.hpp"
#include "actors/runtime/node/supervisor_state.hpp"

namespace muster::runtime {

using cluster::replica_lifecycle;
using cluster::replica_order;
using order_kind = replica_order::what;

namespace {

/// The timeout for requests to the actors that read and write the stores.
constexpr milliseconds store_timeout{30'000};

/// Returns a group's initial members, or null if they are not known yet.
std::shared_ptr<const raft::configuration>
first_members(const supervisor_parts& parts) {
  if (parts.cluster)
    return parts.context.first_members.load();
  return std::make_shared<const raft::configuration>(
      raft::configuration{{parts.self}, {}, {}});
}

void log(const cluster::replica_log_message& remark) {
  using weight = cluster::replica_log_message::weight;
  switch (remark.how) {
  case weight::notice:
    spdlog::info("{}", remark.text);
    return;
  case weight::warning:
    spdlog::warn("{}", remark.text);
    return;
  case weight::fault:
    spdlog::error("{}", remark.text);
    return;
  }
}

} // namespace

void supervisor_state::update_replica_needs() {
  const auto& h = parts_->handles;
  cluster::replica_needs now;
  now.log_writer = static_cast<bool>(h.writer.load());
  for (const auto& worker : h.workers)
    now.state_workers.push_back(static_cast<bool>(worker.load()));
  now.peer_sender = !parts_->cluster || h.peer_sender.load();
  if (const auto members = first_members(*parts_))
    now.is_first_voter = raft::is_voter(*members, parts_->self);
  submit([&](replica_lifecycle& life, steady_time at) {
    life.set_needs(std::move(now), at);
  });
}

bool supervisor_state::replica_ended(const caf::down_msg& m) {
  const auto found = std::ranges::find_if(replicas_, [&](const caf::actor& r) {
    return r && r.address() == m.source;
  });
  if (found == replicas_.end())
    return false;
  const partition_id p{static_cast<std::uint64_t>(found - replicas_.begin())};
  *found = nullptr;
  parts_->handles.replicas[p.value].store({});
  parts_->jobs.set_leadership(p, 0);
  // A replica that has stopped leads nothing, whatever it last reported.
  parts_->handles.figures.partitions[p.value].leads.set(0);
  parts_->handles.figures.partitions[p.value].behind_since.set(0);
  if (m.reason != caf::exit_reason::user_shutdown)
    actor_restarts::add("replica");
  submit([&](replica_lifecycle& life, steady_time at) {
    life.ended(p, exit_text(m.reason), at);
  });
  return true;
}

void supervisor_state::on_due(const poll_replicas& m) {
  if (due_ == m.due)
    due_.reset();
  submit([](replica_lifecycle& life, steady_time at) { life.tick(at); });
}

/// An order that cannot be sent fails at once, which produces new orders.
void supervisor_state::carry_out() {
  for (bool goes_on = true; goes_on;) {
    const auto out = lifecycle_->take_output();
    std::ranges::for_each(out.remarks, log);
    for (const auto& o : out.orders)
      execute_order(o);
    if (out.all_usable)
      parts_->partitions_usable(*out.all_usable);
    goes_on = !out.orders.empty();
  }
  note_figures();
  wait_for_due();
}

void supervisor_state::note_figures() {
  auto& h = parts_->handles;
  for (std::uint64_t n = 0; n <= parts_->partitions; ++n) {
    const partition_id p{n};
    h.figures.partitions[n].rebuilding.set(lifecycle_->is_rebuilding(p) ? 1
                                                                        : 0);
    h.bound[n] = lifecycle_->is_bound(p);
  }
}

void supervisor_state::wait_for_due() {
  const auto next = lifecycle_->next_poll_time();
  if (!next || (due_ && *due_ <= *next))
    return;
  due_ = next;
  const auto wait = *next - parts_->context.time.steady();
  self_->delayed_send(self_, std::max(wait, milliseconds{0}),
                      poll_replicas{*next});
}

template <class Answer, class Handle, class Message, class Take>
void supervisor_state::ask(const replica_order& o, const Handle& to, Message m,
                           Take take) {
  if (!to) {
    lifecycle_->failed(
        o, {errc::unavailable, "a component of the node is restarting"},
        parts_->context.time.steady());
    return;
  }
  self_->request(to, store_timeout, std::move(m))
      .then(
          [this, take](const Answer& answer) {
            submit([&](replica_lifecycle& life, steady_time at) {
              take(life, answer, at);
            });
          },
          [this, o](const caf::error& e) {
            submit([&](replica_lifecycle& life, steady_time at) {
              life.failed(o, api::from_caf(e), at);
            });
          });
}

/// This overload is for requests whose only result is completion.
template <class Handle, class Message>
void supervisor_state::ask(const replica_order& o, const Handle& to,
                           Message m) {
  ask<api::done>(o, to, std::move(m),
                 [o](replica_lifecycle& life, const api::done&,
                     steady_time at) { life.done(o, at); });
}

void supervisor_state::execute_order(const replica_order& o) {
  const auto p = o.partition;
  auto& h = parts_->handles;
  const auto replica = h.replicas[p.value].load();
  switch (o.todo) {
  case order_kind::load_log:
    ask<raft::stored_group>(o, h.writer.load(), load_group{p},
                            [p](replica_lifecycle& life,
                                const raft::stored_group& found,
                                steady_time at) { life.loaded(p, found, at); });
    return;
  case order_kind::hide_tables:
    hide_tables(o);
    return;
  case order_kind::show_tables:
    show_tables(o);
    return;
  case order_kind::ask_to_leave:
    ask(o, replica, give_up_group{p, o.floor});
    return;
  case order_kind::ask_to_rebuild:
    ask<raft::log_position>(
        o, replica, make_way{},
        [p](replica_lifecycle& life, const raft::log_position& floor,
            steady_time at) { life.on_rebuild_accepted(p, floor, at); });
    return;
  case order_kind::forget_log:
    h.figures.partitions[p.value].held.set(0);
    h.figures.partitions[p.value].leads.set(0);
    ask(o, h.writer.load(), give_up_log{p, o.floor, o.disowned});
    return;
  case order_kind::forget_tables:
    ask(o, h.worker_of(p), drop_group{p});
    return;
  case order_kind::begin_log:
    ask(o, h.writer.load(), begin_new_log{p});
    return;
  case order_kind::start_replica:
    start_replica(p);
    return;
  case order_kind::end_replica:
    self_->send_exit(replicas_[p.value], caf::exit_reason::user_shutdown);
    return;
  case order_kind::answer_at_once:
    self_->send(replica, answer_at_once{});
    return;
  case order_kind::offer_tables:
    if (const auto proxy = h.proxies[p.value].load())
      self_->send(proxy, replica_ready{p});
    return;
  }
}

/// Partition 0 has no proxy to do this.
void supervisor_state::hide_tables(const replica_order& o) {
  const auto p = o.partition;
  if (p != meta_partition) {
    ask(o, parts_->handles.proxies[p.value].load(), stand_in{o.disowned});
    return;
  }
  ask<log_index>(o, parts_->handles.worker_of(p), stop_serving{p, o.disowned},
                 [o](replica_lifecycle& life, log_index, steady_time at) {
                   life.done(o, at);
                 });
}

/// State derived from the old tables is rebuilt.
void supervisor_state::show_tables(const replica_order& o) {
  ask<log_index>(o, parts_->handles.worker_of(o.partition),
                 start_serving{o.partition},
                 [this, o](replica_lifecycle& life, log_index, steady_time at) {
                   life.done(o, at);
                   if (const auto old = parts_->handles.namespaces.load())
                     self_->send_exit(old, caf::exit_reason::user_shutdown);
                   notify_row_subscribers(parts_->context, o.partition);
                 });
}

/// The life cycle gives this order only when all dependencies are running.
void supervisor_state::start_replica(partition_id p) {
  auto& h = parts_->handles;
  const auto replica = spawn_replica(
      self_->system(),
      {.partition = p,
       .self = parts_->self,
       .members = *first_members(*parts_),
       .writer = h.writer.load(),
       .worker = h.worker_of(p),
       .peer_sender = h.peer_sender.load(),
       .has_peers = parts_->context.members.load()->all.size() > 1,
       .cluster = [&context =
                       parts_->context] { return context.members.load(); },
       .was_removed = &parts_->context.was_removed,
       .sender = [&h] { return h.snapshot_sender.load(); },
       .view = h.views[p.value],
       .time = parts_->context.time,
       .figures = h.figures.partitions[p.value],
       .times = parts_->cluster ? parts_->cluster->times : replica_times{},
       .starter = caf::actor{self_},
       .on_leadership =
           [&registry = parts_->jobs, p](std::uint64_t term) {
             registry.set_leadership(p, term);
           }});
  h.replicas[p.value].store(replica);
  replicas_[p.value] = caf::actor_cast<caf::actor>(replica);
  self_->monitor(replicas_[p.value]);
}

} // namespace muster::runtime
