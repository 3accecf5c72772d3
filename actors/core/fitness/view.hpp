#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/ids.hpp"

/// Whether the members of a cluster, and the links between them, are fit for
/// their work.
namespace muster::fitness {

/// Why a member is unfit. Nodes send these numbers to each other.
enum class ailment : std::uint8_t {
  none = 0,
  storage_stopped = 1,
  slow_disk = 2,
  apply_lag = 3,
  pauses = 4,
  isolated = 5,
  unstable_network = 6,
  packet_loss = 7,
};

/// If a node has several ailments, the first of these is the cause.
inline constexpr std::array ailments{
    ailment::storage_stopped, ailment::slow_disk, ailment::isolated,
    ailment::apply_lag,       ailment::pauses,    ailment::packet_loss,
    ailment::unstable_network};

/// The name in the status and in metrics. It is empty for `none`.
constexpr std::string_view name_of(ailment cause) {
  switch (cause) {
  case ailment::none:
    return "";
  case ailment::storage_stopped:
    return "storage_stopped";
  case ailment::slow_disk:
    return "slow_disk";
  case ailment::apply_lag:
    return "apply_lag";
  case ailment::pauses:
    return "pauses";
  case ailment::isolated:
    return "isolated";
  case ailment::unstable_network:
    return "unstable_network";
  case ailment::packet_loss:
    return "packet_loss";
  }
  return "unknown";
}

/// What a member reports about itself.
struct report {
  ailment cause = ailment::none;
  /// The longest duration that has shown the ailment.
  milliseconds evidence{};
  bool steps_aside = false;
  /// It serves, and has not even the beginning of a symptom.
  bool takes_work = false;
  /// The members that it does not hear over a direct connection.
  std::vector<node_id> unreached{};
  /// The members that many of its packets do not reach.
  std::vector<node_id> lossy{};
  /// The time of its machine's clock.
  wall_time time{};
  /// The time of a majority's clocks, if it knows that.
  std::optional<wall_time> agreed_time{};
};

/// Another member, and this node's link to it.
struct peer_view {
  node_id id;
  /// Its last report. There is none if it is silent or of an older version.
  std::optional<report> reported{};
  /// It responds, serves and has no ailment.
  bool is_fit = false;
  /// Messages pass over the direct connection in both directions.
  bool passes_messages = false;
  /// That connection keeps losing packets in at least one direction.
  bool is_lossy = false;
  /// It passes messages and is not lossy.
  bool link_works = false;
  /// The link is broken, or has not worked again for long enough.
  bool needs_relay = false;
  /// The member that relays the traffic, or 0.
  node_id via{};
  /// The members that could relay it, best first. Only set with `needs_relay`.
  std::vector<node_id> relays{};
  /// How long nothing has arrived over the direct connection, and at all.
  milliseconds link_silent_for{};
  milliseconds silent_for{};
  /// The link has been broken for long enough to concern an operator.
  bool is_link_faulty = false;
  /// The member has been silent for long enough, although it is not known to
  /// have stopped.
  bool is_silent = false;
};

/// An immutable snapshot of one node's knowledge.
struct cluster_view {
  report own{};
  std::vector<peer_view> peers{};
  /// The time that this node uses, minus its steady time. Until a majority has
  /// agreed, it is the earliest clock's, by which nothing expires too soon.
  milliseconds clock_offset{};
  /// How often this process has been paused, and how often it has become fit or
  /// unfit.
  std::uint64_t pauses = 0;
  std::uint64_t changes = 0;
  /// This node is isolated, and a majority may be running without it.
  bool may_be_cut_off = false;

  const peer_view* find(node_id id) const {
    const auto found = std::ranges::find(peers, id, &peer_view::id);
    return found != peers.end() ? &*found : nullptr;
  }
};
using cluster_view_ptr = std::shared_ptr<const cluster_view>;

} // namespace muster::fitness
