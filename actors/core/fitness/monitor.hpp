#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>

#include "actors/core/fitness/limits.hpp"
#include "actors/core/fitness/majority_time.hpp"
#include "actors/core/fitness/packet_loss.hpp"
#include "actors/core/fitness/view.hpp"

namespace muster::fitness {

/// What a node measures about itself.
struct symptoms {
  /// It has been ready. A node that is starting is not judged.
  bool has_started = false;
  /// It is neither draining nor stopping, and has all its data.
  bool is_active = false;
  bool is_storage_stopped = false;
  /// The age of the oldest log write that is not synced.
  milliseconds unsynced{};
  /// The greatest lag of the replicas that it serves reads from.
  milliseconds apply_lag{};
  wall_time machine_time{};
};

/// What the member list and the transport know about another member.
struct peer_status {
  node_id id;
  /// Identifies its process; 0 if it has never responded.
  std::uint64_t boot = 0;
  /// Its last probe succeeded, directly or through a relay.
  bool responds = false;
  bool is_up = false;
  bool is_down = false;
  bool is_connected = false;
  /// The member that relays the traffic, or 0.
  node_id via{};
  /// Its host, or a firewall, refuses connections.
  bool is_port_closed = false;
};

/// Decides whether this node is fit, whether it steps aside, and which links
/// need a relay. One actor owns it.
///
/// Invariant: a node steps aside only while at least half of the members have
/// lately reported that they are fit, so a majority never does.
class monitor {
public:
  monitor(node_id self, const limits& thresholds)
      : self_(self), limits_(thresholds) {}

  /// A message of that member has arrived. It may have carried a report.
  void heard(node_id from, bool is_direct, std::optional<report> reported,
             steady_time now);

  /// Call this every `limits::loss_sample` for each direct connection.
  void sent(node_id to, packet_counts counts, steady_time now);

  /// Call this every `limits::report_every`, with all other members.
  cluster_view tick(const symptoms& own, std::span<const peer_status> peers,
                    steady_time now);

private:
  struct peer {
    std::uint64_t boot = 0;
    bool was_connected = false;
    /// Its last connection was silent before it ended.
    bool has_timed_out = false;
    steady_time heard{};
    steady_time heard_directly{};
    std::optional<report> reported;
    milliseconds clock_offset{};
    std::optional<steady_time> relayed_since;
    packet_loss outgoing_loss;
    hysteresis link_fault;
    bool is_link_faulty = false;
  };
  struct symptom {
    steady_time first_seen{};
    steady_time last_seen{};
    milliseconds evidence{};
    /// It is present at this tick, and has been confirmed.
    bool is_acute = false;
    hysteresis fault;
  };

  void discount_pause(steady_time now);
  peer_view judge_link(const peer_status& status, steady_time now);
  bool is_lossy(const peer& known, steady_time now) const;
  static void choose_relays(cluster_view& view);
  std::optional<milliseconds> isolation(const cluster_view& view,
                                        std::span<const peer_status> peers,
                                        steady_time now);
  std::optional<milliseconds> repeated_pauses(steady_time now) const;
  bool can_majority_run(std::span<const peer_status> peers) const;
  std::optional<milliseconds> repeated_dropouts(steady_time now);
  void observe(ailment cause, std::optional<milliseconds> evidence,
               steady_time now);
  void diagnose(const symptoms& own, std::optional<milliseconds> isolated_for,
                cluster_view& view, steady_time now);
  bool should_step_aside(const cluster_view& view, steady_time now) const;
  void follow_clocks(const symptoms& own, cluster_view& view, steady_time now);

  node_id self_;
  limits limits_;
  std::map<node_id, peer> peers_;
  std::map<ailment, symptom> symptoms_;
  std::optional<steady_time> last_tick_;
  std::optional<steady_time> isolated_since_;
  /// Until then, this node was isolated or lost packets, so others are not to
  /// blame for their silence.
  steady_time last_cut_off_{};
  /// When the recent isolations began.
  std::deque<steady_time> dropouts_;
  struct pause {
    steady_time ended;
    milliseconds length;
  };
  std::deque<pause> recent_pauses_;
  std::uint64_t pause_count_ = 0;
  std::uint64_t change_count_ = 0;
  bool was_fit_ = true;
  bool steps_aside_ = false;
  majority_time clocks_;
};

} // namespace muster::fitness
