#include "actors/node/node_metrics.hpp"

#include <array>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <prometheus/metric_family.h>

#include "actors/core/cluster/zones.hpp"
#include "actors/api/jobs.hpp"
#include "actors/node/monitoring/fitness_metrics.hpp"
#include "protocols/base/metrics/metric_list.hpp"

namespace muster {

namespace {

using prometheus::ClientMetric;
using prometheus::MetricFamily;
using prometheus::MetricType;
using runtime::figure;

struct described {
  const char* name;
  const char* help;
  MetricType type;
};

template <class Owner>
struct row {
  described what;
  figure Owner::*value;
};

constexpr std::array<row<runtime::node_figures>, 20> of_node{{
    {{"muster_log_syncs_total", "Synced writes to the Raft log",
      MetricType::Counter},
     &runtime::node_figures::log_syncs},
    {{"muster_log_entries_total", "Entries written to the Raft log",
      MetricType::Counter},
     &runtime::node_figures::log_entries},
    {{"muster_peer_messages_sent_total", "Batches sent to other nodes",
      MetricType::Counter},
     &runtime::node_figures::peer_messages_sent},
    {{"muster_peer_bytes_sent_total", "Bytes sent to other nodes",
      MetricType::Counter},
     &runtime::node_figures::peer_bytes_sent},
    {{"muster_peer_messages_dropped_total",
      "Batches dropped because a node was unreachable or too slow",
      MetricType::Counter},
     &runtime::node_figures::peer_messages_dropped},
    {{"muster_peer_calls_refused_total",
      "Forwarded reads, writes and responses that waited too long for the link "
      "to another node",
      MetricType::Counter},
     &runtime::node_figures::peer_calls_refused},
    {{"muster_peer_messages_received_total", "Batches from other nodes",
      MetricType::Counter},
     &runtime::node_figures::peer_messages_received},
    {{"muster_peer_bytes_received_total", "Bytes from other nodes",
      MetricType::Counter},
     &runtime::node_figures::peer_bytes_received},
    {{"muster_snapshot_bytes_sent_total",
      "Snapshot bytes sent to other members", MetricType::Counter},
     &runtime::node_figures::snapshot_bytes_sent},
    {{"muster_snapshot_bytes_received_total",
      "Snapshot bytes received from other members", MetricType::Counter},
     &runtime::node_figures::snapshot_bytes_received},
    {{"muster_storage_stopped", "1 while this node cannot write to disk",
      MetricType::Gauge},
     &runtime::node_figures::stores_stopped},
    {{"muster_distro_publications",
      "Ephemeral registrations known to this node, one per client and service",
      MetricType::Gauge},
     &runtime::node_figures::publications},
    {{"muster_recalled_publications",
      "Ephemeral registrations restored from disk at startup",
      MetricType::Gauge},
     &runtime::node_figures::recalled},
    {{"muster_instance_journal_failures_total",
      "Failures to save ephemeral instances to disk", MetricType::Counter},
     &runtime::node_figures::journal_failures},
    {{"muster_table_comparisons_total",
      "Replica comparisons in partitions that this node leads",
      MetricType::Counter},
     &runtime::node_figures::tables_compared},
    {{"muster_table_differences_total",
      "Replicas that differed from the majority and were rebuilt",
      MetricType::Counter},
     &runtime::node_figures::tables_differing},
    {{"muster_table_comparisons_unanswered_total",
      "Replicas that did not report their checksum in time",
      MetricType::Counter},
     &runtime::node_figures::tables_unanswered},
    {{"muster_table_comparisons_undecided_total",
      "Comparisons in which replicas differed and no majority agreed",
      MetricType::Counter},
     &runtime::node_figures::tables_undecided},
    {{"muster_table_comparison_bytes_total",
      "Bytes that this node checksummed for replica comparisons",
      MetricType::Counter},
     &runtime::node_figures::tables_compared_bytes},
    {{"muster_table_comparison_milliseconds_total",
      "Time that this node spent on checksums for replica comparisons",
      MetricType::Counter},
     &runtime::node_figures::tables_compared_ms},
}};

constexpr std::array<row<runtime::partition_figures>, 5> of_partition{{
    {{"muster_raft_leader", "1 if this node leads the partition",
      MetricType::Gauge},
     &runtime::partition_figures::leads},
    {{"muster_raft_term", "Raft term of this node's replica",
      MetricType::Gauge},
     &runtime::partition_figures::term},
    {{"muster_raft_commit_index", "Index up to which the log is committed",
      MetricType::Gauge},
     &runtime::partition_figures::commit},
    {{"muster_raft_applied_index", "Index up to which the log is applied",
      MetricType::Gauge},
     &runtime::partition_figures::applied},
    {{"muster_raft_rebuilding",
      "1 while this node rebuilds a replica that has diverged from the others",
      MetricType::Gauge},
     &runtime::partition_figures::rebuilding},
}};

ClientMetric metric(const described& what, const figure& value) {
  ClientMetric one;
  auto& to =
      what.type == MetricType::Counter ? one.counter.value : one.gauge.value;
  to = static_cast<double>(value.get());
  return one;
}

std::vector<MetricFamily> job_metrics(const api::job_host& host) {
  common::metric_list out;
  for (const auto& job : host.status()) {
    // Prometheus reserves the label `job`.
    const common::metric_labels name{{"name", job.name}};
    out.gauge("muster_job_active",
              "1 if the background job runs on this node; 0 if it runs on the "
              "leader and this node is a follower",
              job.is_active ? 1 : 0, name);
    out.counter("muster_job_rounds_total",
                "Rounds that the background job has completed on this node",
                static_cast<double>(job.rounds), name);
    out.counter("muster_job_failures_total",
                "Rounds of the background job that failed",
                static_cast<double>(job.failures), name);
    out.gauge("muster_job_last_success_timestamp_seconds",
              "When a round of the background job last succeeded on this node; "
              "0 if none has",
              static_cast<double>(to_unix_ms(job.last_success)) / 1000, name);
  }
  return out.take();
}

class collector : public prometheus::Collectable {
public:
  explicit collector(const runtime::node& node) : node_(node) {}

  std::vector<MetricFamily> Collect() const override {
    const auto& figures = node_.figures();
    std::vector<MetricFamily> all;
    for (const auto& each : of_node)
      all.push_back({each.what.name,
                     each.what.help,
                     each.what.type,
                     {metric(each.what, figures.*each.value)}});
    for (const auto& each : of_partition) {
      MetricFamily family{each.what.name, each.what.help, each.what.type, {}};
      for (std::size_t p = 0; p < figures.partitions.size(); ++p) {
        if (figures.partitions[p].held.get() == 0
            && figures.partitions[p].rebuilding.get() == 0)
          continue;
        auto one = metric(each.what, figures.partitions[p].*each.value);
        one.label = {{"partition", std::to_string(p)}};
        family.metric.push_back(std::move(one));
      }
      all.push_back(std::move(family));
    }
    all.push_back(remote_config_reads());
    all.push_back(refused_writes());
    all.push_back(members());
    all.push_back(leaderless());
    all.push_back(zone_dependent());
    all.push_back(serving());
    for (auto& family : job_metrics(node_.job_host()))
      all.push_back(std::move(family));
    common::metric_list complete(std::move(all));
    add_fitness_metrics(node_, complete);
    return complete.take();
  }

private:
  MetricFamily serving() const {
    ClientMetric one;
    one.gauge.value = node_.state() == api::node_state::serving ? 1 : 0;
    return {"muster_serving",
            "0 while the node is starting or stopping, cannot write to disk, or "
            "has stepped aside because its data is falling behind",
            MetricType::Gauge,
            {std::move(one)}};
  }

  MetricFamily remote_config_reads() const {
    ClientMetric one;
    for (const auto& each : node_.figures().partitions)
      one.counter.value += static_cast<double>(each.remote_config_reads.get());
    return {"muster_config_remote_reads_total",
            "Configs that were not cached and were read from another node",
            MetricType::Counter,
            {std::move(one)}};
  }

  MetricFamily refused_writes() const {
    ClientMetric one;
    for (const auto& each : node_.figures().partitions)
      one.counter.value += static_cast<double>(each.refused_writes.load());
    return {"muster_raft_writes_refused_total",
            "Large writes that were refused because their partition could not "
            "apply them in time",
            MetricType::Counter,
            {std::move(one)}};
  }

  MetricFamily leaderless() const {
    MetricFamily family{
        "muster_raft_leaderless_seconds",
        "How long this node's replica has had no leader; 0 if it has one",
        MetricType::Gauge,
        {}};
    const auto& partitions = node_.figures().partitions;
    for (std::size_t p = 0; p < partitions.size(); ++p) {
      if (partitions[p].held.get() == 0)
        continue;
      ClientMetric one;
      const std::chrono::duration<double> so_long =
          node_.leaderless_for(partition_id{p});
      one.gauge.value = so_long.count();
      one.label = {{"partition", std::to_string(p)}};
      family.metric.push_back(std::move(one));
    }
    return family;
  }

  MetricFamily zone_dependent() const {
    ClientMetric one;
    const auto members = node_.members();
    for (std::uint64_t p = 0; p <= node_.facts().partitions; ++p)
      if (const auto group = node_.group(partition_id{p});
          group.leader == members->self && group.voters
          && cluster::critical_zone(*members, *group.voters))
        ++one.gauge.value;
    return {"muster_raft_zone_dependent_partitions",
            "Partitions led by this node that would lose their majority with "
            "one zone",
            MetricType::Gauge,
            {std::move(one)}};
  }

  MetricFamily members() const {
    MetricFamily family{
        "muster_cluster_members",
        "Members of the cluster by state, as this node sees them",
        MetricType::Gauge,
        {}};
    using enum cluster::member_state;
    const auto members = node_.members();
    for (const auto state : {starting, up, suspicious, down, draining}) {
      ClientMetric one;
      for (const auto& each : members->all)
        one.gauge.value += each.state == state ? 1 : 0;
      one.label = {{"state", std::string{cluster::name_of(state)}}};
      family.metric.push_back(std::move(one));
    }
    return family;
  }

  const runtime::node& node_;
};

} // namespace

std::shared_ptr<prometheus::Collectable>
node_metrics(const runtime::node& node) {
  return std::make_shared<collector>(node);
}

} // namespace muster
