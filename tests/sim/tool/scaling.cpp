// Prints what one node carries as a cluster grows under a fixed load. The
// placement and distro code is real. Time is simulated, and the network has no
// delay or loss.
#include <algorithm>
#include <cstdio>
#include <deque>
#include <memory>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "actors/core/cluster/rebalance.hpp"
#include "actors/core/distro/distro_core.hpp"

namespace {

using namespace muster;

constexpr std::size_t cluster_sizes[] = {3, 5, 9, 25, 50, 100};
/// The default and the maximum of `storage.partitions`.
constexpr std::size_t partition_counts[] = {16, 256};
constexpr std::size_t placement_rounds_max = 10'000;

constexpr std::size_t instances = 5'000;
constexpr std::size_t instances_per_service = 10;
/// One instance changes in every step, which makes 500 changes per second.
constexpr milliseconds step{2};
constexpr std::size_t steps_per_second = 500;
constexpr std::size_t steps_per_tick = 50;
/// This covers two rounds of checksums.
constexpr std::size_t measured_seconds = 10;

// -- placement ----------------------------------------------------------------

using groups = std::vector<cluster::placed_group>;

/// Adds nodes to a cluster of three and applies every step at once, until the
/// placement has nothing left to change.
groups place(std::size_t node_count, std::size_t partitions) {
  std::set<partition_id> all_groups;
  for (std::size_t g = 0; g <= partitions; ++g)
    all_groups.emplace(g);
  std::vector<cluster::placed_node> nodes;
  std::set<node_id> all_nodes;
  for (std::size_t n = 1; n <= node_count; ++n) {
    nodes.push_back({.id = node_id{n}, .bound = all_groups});
    all_nodes.emplace(n);
  }
  const raft::configuration founders{
      {node_id{1}, node_id{2}, node_id{3}}, {}, {}};
  groups placed;
  for (const auto g : all_groups)
    placed.push_back({g, node_id{1}, founders, true, all_nodes});
  for (std::size_t round = 0; round < placement_rounds_max; ++round) {
    const auto steps = cluster::rebalance(nodes, placed, {});
    if (steps.changes.empty() && steps.moves.empty())
      return placed;
    for (const auto& change : steps.changes) {
      auto& group = placed.at(change.group.value);
      group.members = change.to;
      if (!std::ranges::count(change.to.voters, group.leader))
        group.leader = change.to.voters.front();
    }
    for (const auto& move : steps.moves)
      placed.at(move.group.value).leader = move.to;
  }
  throw std::runtime_error("the placement does not settle");
}

void print_placement(std::size_t node_count, std::size_t partitions) {
  const auto placed = place(node_count, partitions);
  std::vector<std::size_t> replicas(node_count);
  std::vector<std::size_t> leaders(node_count);
  for (std::size_t g = 1; g < placed.size(); ++g) {
    ++leaders.at(placed[g].leader.value - 1);
    for (const auto voter : placed[g].members.voters)
      ++replicas.at(voter.value - 1);
  }
  const auto [replicas_min, replicas_max] = std::ranges::minmax(replicas);
  const auto [leaders_min, leaders_max] = std::ranges::minmax(leaders);
  const auto& meta = placed.front().members;
  std::printf("| %zu | %zu | %zu to %zu | %zu to %zu | %.1f%% | %zu + %zu |\n",
              partitions, node_count, replicas_min, replicas_max, leaders_min,
              leaders_max,
              100.0 * static_cast<double>(replicas_max)
                  / static_cast<double>(partitions),
              meta.voters.size(), meta.learners.size());
}

// -- ephemeral instances ------------------------------------------------------

/// Totals of all nodes.
struct traffic {
  std::size_t messages = 0;
  std::size_t bytes = 0;
  std::size_t applied = 0;
};

/// Nodes that own equal shares of the instances of gRPC clients.
class distro_cluster {
public:
  explicit distro_cluster(std::size_t node_count) : revisions_(node_count) {
    std::vector<distro::peer> peers;
    for (std::size_t n = 1; n <= node_count; ++n)
      peers.push_back({node_id{n}, "127.0.0.1:" + std::to_string(n), boot});
    for (std::size_t n = 0; n < node_count; ++n) {
      revisions_[n].observe(boot);
      cores_
          .emplace_back(naming::node_life{peers[n].id, boot}, settings_,
                        revisions_[n], now_)
          .set_members(std::make_shared<const distro::ring>(peers[n].id, peers),
                       now_);
    }
  }

  /// Registers an instance at its owner, or replaces it.
  void change(std::size_t number) {
    const auto owner = number % cores_.size();
    const auto service =
        "service-" + std::to_string(number / instances_per_service);
    naming::instance host;
    host.ip = "127.1." + std::to_string(number / 256) + "."
              + std::to_string(number % 256);
    host.port = 8080;
    naming::publication p;
    p.service = std::make_shared<const service_key>(
        service_key{"public", "DEFAULT_GROUP", service});
    p.client_id = std::to_string(boot) + "_" + host.ip + "_50000";
    const auto revision = revisions_[owner].next();
    p.from = {revision, {node_id{owner + 1}, boot}, false, revision};
    p.instances = {std::make_shared<const naming::instance>(std::move(host))};
    cores_[owner].changed(
        std::make_shared<const naming::publication>(std::move(p)), now_);
  }

  traffic run(std::size_t seconds, bool with_changes) {
    traffic total;
    for (std::size_t s = 0; s < seconds * steps_per_second; ++s) {
      now_ += step;
      if (with_changes)
        change(s % instances);
      for (std::size_t n = 0; n < cores_.size(); ++n) {
        if (s % steps_per_tick == 0)
          cores_[n].tick(now_);
        deliver_from(n, total);
      }
    }
    return total;
  }

  /// Returns the number of instances on the node that has the fewest.
  std::size_t fewest_instances() const {
    return std::ranges::min_element(cores_, {}, &distro::distro_core::size)
        ->size();
  }

private:
  /// Like real ones, this boot ID is a time of day in milliseconds.
  static constexpr std::uint64_t boot = 1'800'000'000'000;

  void deliver_from(std::size_t sender, traffic& total) {
    const auto out = cores_[sender].take_output(now_);
    total.applied += out.orders.size();
    for (const auto& message : out.messages) {
      ++total.messages;
      total.bytes += message.body->size();
      cores_.at(message.to.value - 1)
          .receive(node_id{sender + 1}, *message.body, now_);
    }
  }

  distro::distro_settings settings_;
  steady_time now_{};
  std::vector<naming::revision_clock> revisions_;
  std::deque<distro::distro_core> cores_;
};

void print_distro(std::size_t node_count) {
  distro_cluster nodes(node_count);
  nodes.run(1, false);
  for (std::size_t number = 0; number < instances; ++number)
    nodes.change(number);
  nodes.run(1, false);
  const auto idle = nodes.run(measured_seconds, false);
  const auto loaded = nodes.run(measured_seconds, true);
  const auto rate = [node_count](std::size_t total) {
    return static_cast<double>(total)
           / static_cast<double>(node_count * measured_seconds);
  };
  std::printf("| %zu | %zu | %.1f | %.1f | %.0f | %.1f | %.0f |\n", node_count,
              nodes.fewest_instances(), rate(idle.messages),
              rate(idle.bytes) / 1024, rate(loaded.messages),
              rate(loaded.bytes) / 1024, rate(loaded.applied));
}

void print_tables() {
  std::puts("Config partitions, per node:\n\n"
            "| Partitions | Nodes | Replicas | Leaders | Largest share of the "
            "data | Voters + learners of partition 0 |\n"
            "|---:|---:|---:|---:|---:|---:|");
  for (const auto partitions : partition_counts)
    for (const auto node_count : cluster_sizes)
      print_placement(node_count, partitions);
  std::printf("\nEphemeral instances, per node, with %zu instances and %zu "
              "changes per second. Bytes exclude the transport's framing.\n\n"
              "| Nodes | Instances held | Idle messages/s | Idle KiB/s | "
              "Messages/s | KiB/s | Remote changes applied/s |\n"
              "|---:|---:|---:|---:|---:|---:|---:|\n",
              instances, steps_per_second);
  for (const auto node_count : cluster_sizes)
    print_distro(node_count);
}

} // namespace

int main() {
  try {
    print_tables();
    return 0;
  } catch (const std::exception& problem) {
    std::fprintf(stderr, "scaling_sim: %s\n", problem.what());
    return 1;
  }
}
