#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

/// Chooses the Kubernetes operator's next membership change; no I/O or JSON.
namespace muster::k8s_operator {

/// The largest `spec.size` that the resource's schema accepts.
inline constexpr int size_max = 31;

struct pod_state {
  bool is_running = false;
  bool is_ready = false;
  bool is_stopping = false;
  bool is_outdated = false;
  bool has_five_replicas = false; ///< per partition, by its settings
};

enum class volume_state : std::uint8_t { absent, present, deleting, lost };
enum class member_goal : std::uint8_t { active, draining, leaving };

/// A row of Muster's member list.
struct member_state {
  std::string address;
  member_goal goal = member_goal::active;
  bool is_up = false;
  bool is_down = false;
  bool is_drained = false; ///< it has no vote and leads no partition
  std::int64_t votes = 0;
};

/// Everything that belongs to one ordinal of the StatefulSet.
struct slot {
  std::optional<pod_state> pod;
  volume_state volume = volume_state::absent;
  /// The claim is marked as that of a member. The mark outlives the resource.
  bool has_data = false;
  std::optional<member_state> member;
};

/// The change in progress. It is stored in the status before it begins.
struct step {
  enum class kind : std::uint8_t { add, restart, replace, remove };

  kind what = kind::add;
  int member = 0;

  bool operator==(const step&) const = default;
};

struct cluster_state {
  std::string name;
  int size = 0;     ///< of the spec
  int replicas = 0; ///< of the StatefulSet
  bool is_formed = false;
  /// Every partition has a leader. Otherwise, the members are not known.
  bool has_quorum = false;
  std::int64_t partitions = 0; ///< including partition 0
  std::array<slot, size_max> slots = {};
  /// Members that are not pods of this cluster.
  std::vector<member_state> foreign = {};
  std::optional<step> current = {};
  bool has_five_replicas = false; ///< per partition, by the spec

  const slot& at(int ordinal) const {
    return slots.at(static_cast<std::size_t>(ordinal));
  }
  slot& at(int ordinal) { return slots.at(static_cast<std::size_t>(ordinal)); }
  std::string pod_name(int ordinal) const {
    return name + '-' + std::to_string(ordinal);
  }
  int ready_pods() const;
  /// Whether so many pods are down that this is more than an election. The
  /// remaining pods can be ready, because they still serve reads.
  bool has_lost_quorum() const;
};

enum class action : std::uint8_t {
  done, ///< the cluster matches its spec and is healthy
  wait,
  scale,
  mark_volume,
  unmark_volume,
  drain,
  activate,
  remove,
  delete_pod,
  delete_volume,
};

struct decision {
  action what = action::done;
  /// The member's ordinal, or the number of replicas for `scale`.
  int number = 0;
  std::optional<step> current = {};
  std::string message = {};
};

/// A pod that runs is deleted only if its member has no vote, or is DOWN. A
/// healthy member is drained or removed only while all others are healthy.
decision decide(const cluster_state& state);

/// Describes a member that is unhealthy although no step affects it, or
/// returns an empty string.
std::string unexpected_problem(const cluster_state& state);

} // namespace muster::k8s_operator
