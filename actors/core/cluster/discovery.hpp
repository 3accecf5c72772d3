#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "muster/join.pb.h"

/// Decides whether a node that is not a member joins a cluster, founds one, or
/// waits. Pure.
namespace muster::cluster {

/// `host:port` of the node's main port.
std::string address_text(const pb::JoinNode& node);

/// The outcome of asking one address for its status.
struct join_probe {
  /// The main address that was asked, as `host:port`.
  std::string target;
  /// The address comes from the setting `cluster.join`.
  bool is_configured = false;
  result<pb::JoinStatus> status;
};

struct discovery_step {
  enum class action : std::uint8_t {
    wait,
    /// Ask the node of probe `source` for admission.
    join,
    /// Found a cluster with `founders`. This node creates the CA.
    found,
    /// The same, but the node of probe `source` has decided and has the CA.
    adopt,
  };
  action what = action::wait;
  std::size_t source = 0;
  std::vector<pb::JoinNode> founders{};
  /// Why the node waits. Anonymous callers see it, so it names no other node.
  std::string reason{};
  /// The addresses and errors behind `reason`, for the log.
  std::string detail{};
};

/// The caller probes in rounds: each round asks the configured addresses and
/// `candidates()`, and passes all outcomes to `decide`.
///
/// Founding is an agreement on one list. A node proposes all candidates that it
/// reaches, and each of its proposals contains its earlier ones. One node of a
/// list decides, once all nodes on the list propose exactly that list. Two
/// decided lists that share a node would contain one another, and the decider
/// of the shorter one cannot have proposed the longer one.
///
/// The decider is the first node that `cluster.join` leads to. Its decision is
/// on its disk, so a node that restarts and forgets its proposal finds it
/// there.
class discovery {
public:
  /// `expect` is 0 for a node that only joins.
  discovery(pb::JoinNode self, std::uint32_t expect);

  /// Adds this node's part of the agreement to its status.
  void describe(pb::JoinStatus& own) const;
  /// The nodes to probe at their advertised addresses.
  std::vector<pb::JoinNode> candidates() const;
  /// Another node has probed this one.
  void probed_by(const pb::JoinStatus& other);
  /// A member has contacted this node, so a cluster exists.
  void give_up_founding() { has_seen_cluster_ = true; }

  /// The caller must store the founders before it reports them to other nodes.
  discovery_step decide(const pb::JoinStatus& own,
                        const std::vector<join_probe>& probes);

private:
  using node_set = std::map<std::string, pb::JoinNode>;

  bool is_candidate(const pb::JoinStatus& other) const;
  void remember(const pb::JoinNode& node);
  void update_candidates(const std::vector<join_probe>& probes);
  void extend_proposal(const std::vector<join_probe>& probes);
  discovery_step propose(const std::vector<join_probe>& probes);

  pb::JoinNode self_;
  std::uint32_t expect_;
  bool has_seen_cluster_ = false;
  node_set candidates_;
  /// Candidates that probed this node since the last round began.
  node_set callers_;
  node_set reached_;
  node_set proposal_;
  std::size_t attempts_ = 0;
};

} // namespace muster::cluster
