#include "tools/musterctl/operator/plan/steps.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/cluster/rebalance.hpp"

namespace muster::k8s_operator {

namespace {

constexpr int no_member = -1;
constexpr cluster::placement_rules placement;

std::size_t data_voters(bool has_five_replicas) {
  return has_five_replicas ? 5 : placement.data_voters;
}

bool is_healthy(const member_state& member) {
  return member.goal == member_goal::active && member.is_up;
}

bool is_serving(const slot& one) {
  return one.pod && one.pod->is_ready && !one.pod->is_stopping;
}

bool is_healthy(const slot& one) {
  return is_serving(one) && one.member && is_healthy(*one.member);
}

bool has_live_pod(const slot& one) {
  return one.pod && !one.pod->is_stopping;
}

bool needs_volume(const slot& one) {
  return has_live_pod(one) && one.volume != volume_state::present;
}

bool needs_restart(const slot& one) {
  return needs_volume(one) || (has_live_pod(one) && one.pod->is_outdated);
}

/// Precondition: the slot is not healthy.
std::string problem_of(const cluster_state& state, int ordinal) {
  const auto& one = state.at(ordinal);
  const auto name = state.pod_name(ordinal);
  if (!one.pod)
    return "pod " + name + " does not exist";
  if (one.pod->is_stopping)
    return "pod " + name + " is stopping";
  if (!one.pod->is_running)
    return "pod " + name + " is not running";
  if (state.has_quorum && !one.member)
    return "pod " + name + " is not a member";
  if (one.member && one.member->goal != member_goal::active)
    return "member " + name + " is drained or leaving";
  return one.pod->is_ready ? "member " + name + " is not UP"
                           : "pod " + name + " is not ready";
}

class step_chooser {
public:
  explicit step_chooser(const cluster_state& state)
      : state_(state), wanted_(wanted_replicas()) {}

  decision choose() const {
    if (const auto needed = needed_replicas(); needed > state_.replicas)
      return {action::scale, needed, state_.current,
              "starting the pods up to " + state_.pod_name(needed - 1)
                  + ", which may still be members"};
    for (int i = 0; i < state_.replicas; ++i)
      if (const auto& one = state_.at(i);
          is_serving(one) && one.volume == volume_state::present
          && !one.has_data && !is_being_removed(i))
        return {action::mark_volume, i, state_.current,
                "marking the volume of " + state_.pod_name(i)};
    for (int i = std::min(wanted_, state_.replicas); i-- > 0;)
      if (can_restart_at_once(i))
        return restart_pod(i, state_.current || !state_.is_formed
                                  ? state_.current
                                  : restart_step(i));
    if (!state_.is_formed)
      return wait("waiting for the pods to found the cluster");
    if (!state_.has_quorum)
      return wait("waiting for every partition to have a leader");
    if (state_.current)
      if (auto next = resume(*state_.current))
        return std::move(*next);
    return begin();
  }

private:
  /// Draining takes a member's votes. In a small cluster, a temporary member
  /// receives them, so that no partition has fewer replicas than usual.
  int wanted_replicas() const {
    const bool is_small =
        std::cmp_less_equal(state_.size, data_voters(state_.has_five_replicas));
    for (int i = 0; is_small && i < state_.size; ++i)
      if (needs_restart(state_.at(i)))
        return state_.size + 1;
    return state_.size;
  }

  /// Every member needs a pod, even if someone has scaled the StatefulSet.
  /// Without a majority, any volume may be the one that it lacks.
  int needed_replicas() const {
    const bool is_stalled = state_.is_formed && state_.has_lost_quorum();
    for (int i = size_max; i-- > 0;)
      if (const auto& one = state_.at(i);
          one.member
          || (one.volume == volume_state::present
              && (one.has_data || is_stalled)))
        return i + 1;
    return 1;
  }

  bool is_being_removed(int ordinal) const {
    return state_.current == step{step::kind::remove, ordinal};
  }

  /// Whether a pod with the current spec is on its way, and none is ready yet.
  bool is_spec_on_trial() const {
    bool is_tried = false;
    for (int i = 0; i < state_.replicas; ++i) {
      const auto& one = state_.at(i);
      if (has_live_pod(one) && one.pod->is_outdated)
        continue;
      if (is_serving(one))
        return false;
      is_tried = true;
    }
    return is_tried;
  }

  /// A pod that takes no part in the cluster needs no drain.
  bool can_restart_at_once(int ordinal) const {
    const auto& one = state_.at(ordinal);
    if (!needs_restart(one) || one.pod->is_ready || is_being_removed(ordinal))
      return false;
    const bool is_absent =
        state_.has_quorum && (!one.member || one.member->is_down);
    if (one.pod->is_running && state_.is_formed && !is_absent)
      return false;
    // Without a majority, the volume may hold the only copy of some data.
    if (needs_volume(one))
      return state_.has_quorum || !state_.is_formed;
    if (state_.ready_pods() == 0 || state_.has_lost_quorum())
      return true;
    // A crashed pod may recover by itself, but not with a broken spec.
    return state_.current ? state_.current->member == ordinal
                          : !is_spec_on_trial();
  }

  step restart_step(int ordinal) const {
    return {needs_volume(state_.at(ordinal)) ? step::kind::replace
                                             : step::kind::restart,
            ordinal};
  }

  decision wait(std::string message) const {
    return {action::wait, 0, state_.current, std::move(message)};
  }

  decision restart_pod(int ordinal, std::optional<step> current) const {
    const auto& one = state_.at(ordinal);
    const auto name = state_.pod_name(ordinal);
    if (one.volume == volume_state::lost)
      return {action::delete_volume, ordinal, current,
              "deleting the claim of " + name + ", whose volume is lost"};
    return {action::delete_pod, ordinal, current,
            "restarting " + name
                + (needs_volume(one) ? " with a new volume"
                                     : " with the current spec")};
  }

  /// Why the cluster cannot do without `target` now; empty if it can.
  std::string obstacle(int target) const {
    std::size_t healthy = 0;
    std::int64_t votes = 0;
    // The greatest value of all members applies, and not that of the spec.
    bool has_five_replicas = false;
    for (int i = 0; i < size_max; ++i) {
      const auto& one = state_.at(i);
      votes += one.member ? one.member->votes : 0;
      has_five_replicas |= is_healthy(one) && one.pod->has_five_replicas;
      if (is_healthy(one))
        ++healthy;
      else if (i != target
               && (one.member || i < std::min(wanted_, state_.replicas)))
        return problem_of(state_, i);
    }
    for (const auto& member : state_.foreign) {
      if (!is_healthy(member))
        return "member " + member.address + " is not active and UP";
      ++healthy;
      votes += member.votes;
    }
    if (healthy == 0)
      return "no member is healthy";
    const auto voters = [healthy](std::size_t most) {
      return static_cast<std::int64_t>(std::min(healthy, most));
    };
    if (votes < voters(placement.meta_voters)
                    + (state_.partitions - 1)
                          * voters(data_voters(has_five_replicas)))
      return "some partitions are still being copied";
    return {};
  }

  decision if_safe(int target, decision next) const {
    const auto reason = obstacle(target);
    if (reason.empty())
      return next;
    return {action::wait, 0, std::nullopt, "waiting, because " + reason};
  }

  decision drain(int ordinal) const {
    return if_safe(ordinal, {action::drain, ordinal, restart_step(ordinal),
                             "moving the leaders and votes away from "
                                 + state_.pod_name(ordinal)});
  }

  decision begin() const {
    // The restart may be what an unhealthy member needs, and it blocks the
    // other steps.
    for (int i = std::min(wanted_, state_.replicas); i-- > 0;)
      if (const auto& one = state_.at(i);
          needs_restart(one) && !is_healthy(one) && one.member
          && one.member->goal == member_goal::active)
        return drain(i);
    const auto count = state_.replicas;
    if (count < wanted_)
      return if_safe(no_member,
                     {action::scale, count + 1, step{step::kind::add, count},
                      (count < state_.size ? "adding " : "temporarily adding ")
                          + state_.pod_name(count)});
    if (count > wanted_) {
      const step removal{step::kind::remove, count - 1};
      if (!state_.at(removal.member).member)
        return *finish_removal(removal);
      return if_safe(removal.member,
                     {action::remove, removal.member, removal,
                      "removing " + state_.pod_name(removal.member)});
    }
    for (int i = state_.size; i-- > 0;)
      if (needs_restart(state_.at(i)) && is_healthy(state_.at(i)))
        return drain(i);
    return if_safe(no_member, {});
  }

  /// Returns nullopt if the step is complete, or has had no effect yet.
  std::optional<decision> resume(const step& current) const {
    const auto& one = state_.at(current.member);
    const auto name = state_.pod_name(current.member);
    const auto goal = one.member ? one.member->goal : member_goal::active;
    if (current.what == step::kind::remove) {
      if (goal == member_goal::leaving)
        return wait("waiting for " + name + " to hand over its partitions");
      if (one.member || state_.replicas > current.member + 1)
        return std::nullopt;
      return finish_removal(current);
    }
    if (current.what != step::kind::add && goal == member_goal::draining) {
      if (needs_restart(one) && one.member->is_drained)
        return restart_pod(current.member, current);
      if (needs_restart(one))
        return wait("waiting for " + name + " to hand over its partitions");
      if (is_serving(one))
        return decision{action::activate, current.member, current,
                        "returning leaders and votes to " + name};
    } else if (is_healthy(one) || needs_restart(one)
               || current.member >= std::min(wanted_, state_.replicas)) {
      return std::nullopt;
    }
    return wait("waiting, because " + problem_of(state_, current.member));
  }

  /// Precondition: the slot has no member.
  std::optional<decision> finish_removal(const step& current) const {
    const auto ordinal = current.member;
    const auto& one = state_.at(ordinal);
    const auto name = state_.pod_name(ordinal);
    if (one.has_data)
      return decision{action::unmark_volume, ordinal, current,
                      name + " has left the cluster"};
    if (state_.replicas > ordinal)
      return decision{action::scale, ordinal, current,
                      "stopping " + name + ", which is not a member"};
    if (one.pod || one.volume == volume_state::deleting)
      return wait("waiting for the pod and the claim of " + name + " to go");
    if (one.volume == volume_state::absent)
      return std::nullopt;
    return decision{action::delete_volume, ordinal, current,
                    "deleting the claim of " + name + ", which has left"};
  }

  const cluster_state& state_;
  const int wanted_;
};

} // namespace

int cluster_state::ready_pods() const {
  return static_cast<int>(std::ranges::count_if(slots, &is_serving));
}

bool cluster_state::has_lost_quorum() const {
  // One missing pod costs the majority only in a cluster of two members.
  const bool is_pair = replicas == 2 && at(0).has_data && at(1).has_data;
  const auto ready = ready_pods();
  return !has_quorum && (ready == 0 || replicas - ready > (is_pair ? 0 : 1));
}

decision decide(const cluster_state& state) {
  return step_chooser(state).choose();
}

std::string unexpected_problem(const cluster_state& state) {
  for (int i = 0; state.is_formed && i < state.replicas; ++i) {
    const auto& one = state.at(i);
    if ((!state.current || state.current->member != i)
        && !(state.has_quorum ? is_healthy(one) : is_serving(one)))
      return problem_of(state, i);
  }
  return {};
}

} // namespace muster::k8s_operator
