#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "actors/core/fitness/apply_lag.hpp"
#include "actors/core/fitness/monitor.hpp"
#include "actors/core/raft/fsm.hpp"
#include "tests/sim/raft/random.hpp"

/// Nodes with the real Raft core and fitness monitor, on simulated disks, links
/// and clocks, with the timing of the server.
namespace muster::sim::sick {

inline constexpr std::size_t group_count = 3;
inline constexpr milliseconds step{5};
inline constexpr milliseconds never{3'600'000};

struct replica {
  raft::fsm core;
  log_index applied{};
  fitness::apply_lag lag{};
};

struct host {
  node_id id;
  std::vector<replica> replicas;
  fitness::monitor monitor;
  fitness::cluster_view view{};
  std::map<node_id, node_id> relays{};
  steady_time next_tick{};
  steady_time next_report{};
  steady_time next_packet_sample{};

  struct write {
    std::size_t group = 0;
    std::uint64_t number = 0;
    steady_time queued;
  };
  std::deque<write> queued_writes{};
  std::deque<write> syncing_writes{};
  steady_time sync_began{};

  // The faults.
  bool is_dead = false;
  steady_time paused_until{};
  milliseconds sync_duration{5};
  milliseconds clock_error{};
  /// Entries do not arrive, but small messages do.
  bool loses_entries = false;
};

class hosts {
public:
  hosts(std::size_t count, random& chance);

  /// Advances by one step. Clients write to every leader.
  void advance();
  /// The others notice at once only if the process dies and its host stays up.
  void kill(host& victim, bool closes_connections);
  /// What the connection's close means for the two ends of one link.
  void reset_connection(host& first, host& second);

  steady_time now() const { return now_; }
  wall_time true_time() const;
  /// Null while the group has no leader.
  host* leader_of(std::size_t group);
  std::uint64_t sum_of_terms() const;

  std::vector<host> all;
  /// Pairs of sender and receiver.
  std::set<std::pair<node_id, node_id>> broken_links;
  /// These lose a fifth of their packets, which TCP sends again.
  std::set<std::pair<node_id, node_id>> lossy_links;
  /// When each group's leader last applied a write.
  std::vector<steady_time> last_write;
  std::uint64_t writes = 0;

private:
  struct raft_letter {
    std::size_t group = 0;
    raft::message message;
  };
  struct letter {
    node_id from;
    node_id to;
    bool is_direct = true;
    std::variant<raft_letter, fitness::report> content;
  };

  host& find(node_id id) { return all[id.value - 1]; }
  bool carries(node_id from, node_id to);
  bool can_relay(node_id from, node_id via, node_id to);
  void send(letter outgoing);
  void deliver(const letter& incoming);
  void carry_out(host& node, std::size_t group);
  void run_disk(host& node);
  void tick(host& node);
  void sample_packets(host& node);
  void measure(host& node);

  random& chance_;
  steady_time now_{milliseconds{1'000'000}};
  std::multimap<steady_time, letter> post_;
  std::map<std::pair<node_id, node_id>, steady_time> last_arrival_;
};

} // namespace muster::sim::sick
