#include "actors/node/monitoring/fitness_metrics.hpp"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <limits>
#include <string>
#include <utility>

#include "actors/core/fitness/view.hpp"
#include "actors/node/settings/queued_sink.hpp"
#include "actors/runtime/base/actor_restarts.hpp"
#include "protocols/base/async/fair_turns.hpp"

namespace muster {

namespace {
namespace fitness_metrics {

double seconds_since(const runtime::node& node, const runtime::figure& moment) {
  const auto start = moment.get();
  if (start == 0)
    return 0;
  const std::chrono::duration<double> age =
      node.time().steady() - steady_time{milliseconds{start}};
  return age.count();
}

void add_own_fitness(const fitness::cluster_view& view,
                     common::metric_list& out) {
  for (const auto cause : fitness::ailments)
    out.gauge("muster_unfit", "1 while this member is unfit for this cause",
              view.own.cause == cause ? 1 : 0,
              {{"cause", std::string(fitness::name_of(cause))}});
  out.gauge("muster_stepped_aside",
            "1 while this member leaves its work to fitter ones",
            view.own.steps_aside ? 1 : 0);
  out.counter("muster_fitness_changes_total",
              "Times that this member has become unfit, or fit again",
              static_cast<double>(view.changes));
  out.counter("muster_process_pauses_total",
              "Times that this member did not run for a second or longer",
              static_cast<double>(view.pauses));
}

void add_links(const fitness::cluster_view& view,
               const cluster::member_list& members, common::metric_list& out) {
  for (const auto& member : members.all) {
    const auto* peer = view.find(member.id);
    if (peer == nullptr)
      continue;
    const common::metric_labels name{{"member", member.address()}};
    out.gauge("muster_member_reachable",
              "1 if the direct link to the member works in both directions",
              peer->link_works ? 1 : 0, name);
    out.gauge("muster_member_relayed",
              "1 while traffic for the member passes through a third one",
              peer->via != node_id{} ? 1 : 0, name);
    out.gauge("muster_member_link_faulty",
              "1 while the link to the member is broken or loses packets, and "
              "the member itself is not to blame",
              peer->is_link_faulty ? 1 : 0, name);
  }
}

void add_storage(const runtime::node& node, common::metric_list& out) {
  const auto& figures = node.figures();
  const auto& syncs = figures.log_sync_durations;
  common::metric_list::series series;
  auto& histogram = series.histogram;
  for (std::size_t index = 0; index < syncs.buckets.size(); ++index) {
    histogram.sample_count += syncs.buckets[index].get();
    histogram.bucket.push_back({histogram.sample_count,
                                index < syncs.limits_seconds.size()
                                    ? syncs.limits_seconds[index]
                                    : std::numeric_limits<double>::infinity()});
  }
  histogram.sample_sum =
      static_cast<double>(syncs.sum_microseconds.get()) / 1e6;
  out.add("muster_log_sync_seconds",
          "Duration of synced writes to the Raft log",
          prometheus::MetricType::Histogram, std::move(series));
  out.gauge("muster_log_unsynced_seconds",
            "Age of the oldest write to the Raft log that is not synced yet",
            seconds_since(node, figures.unsynced_since));
  for (std::size_t number = 0; number < figures.partitions.size(); ++number)
    if (const auto& partition = figures.partitions[number];
        partition.held.get() != 0)
      out.gauge("muster_raft_apply_lag_seconds",
                "Age of the oldest commit that this replica has not applied",
                seconds_since(node, partition.behind_since),
                {{"partition", std::to_string(number)}});
}

void add_actors(const runtime::node_figures& figures,
                common::metric_list& out) {
  for (const auto& [kind, count] : runtime::actor_restarts::read())
    out.counter("muster_actor_restarts_total",
                "Actors that have stopped and were restarted",
                static_cast<double>(count), {{"actor", kind}});
  std::uint64_t fullest_replica = 0;
  for (const auto& partition : figures.partitions)
    if (partition.held.get() != 0)
      fullest_replica = std::max(fullest_replica, partition.mailbox.get());
  std::uint64_t fullest_worker = 0;
  for (const auto& mailbox : figures.worker_mailboxes)
    fullest_worker = std::max(fullest_worker, mailbox.get());
  const std::pair<const char*, std::uint64_t> mailboxes[] = {
      {"distro", figures.distro_mailbox.get()},
      {"log_writer", figures.log_writer_mailbox.get()},
      {"peer_receiver", figures.peer_receiver_mailbox.get()},
      {"peer_sender", figures.peer_sender_mailbox.get()},
      {"replica", fullest_replica},
      {"state_worker", fullest_worker}};
  for (const auto& [kind, size] : mailboxes)
    out.gauge("muster_actor_mailbox_messages",
              "Messages that waited when the actor last checked; of several "
              "actors, the greatest number",
              static_cast<double>(size), {{"actor", kind}});
}

void add_turns(common::metric_list& out) {
  const auto turns = common::all_turns();
  out.counter("muster_turns_total",
              "Turns that clients have taken on busy network threads and on "
              "worker threads",
              static_cast<double>(turns.count));
  out.counter("muster_turn_wait_seconds_total",
              "Time that clients have waited for their turns",
              std::chrono::duration<double>(turns.waited).count());
}

} // namespace fitness_metrics
} // namespace

void add_fitness_metrics(const runtime::node& node, common::metric_list& out) {
  const auto view = node.fitness();
  fitness_metrics::add_own_fitness(view ? *view : fitness::cluster_view{}, out);
  if (view)
    fitness_metrics::add_links(*view, *node.members(), out);
  fitness_metrics::add_storage(node, out);
  fitness_metrics::add_actors(node.figures(), out);
  fitness_metrics::add_turns(out);
  out.counter("muster_logging_dropped_lines_total",
              "Log lines that a slow or failing destination did not get",
              static_cast<double>(logging::queued_sink::dropped_lines()));
}

} // namespace muster
