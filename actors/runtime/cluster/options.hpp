#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/cluster/rebalance.hpp"
#include "actors/core/cluster/start.hpp"
#include "actors/runtime/peer/tls_credentials.hpp"
#include "actors/runtime/raft/comparer.hpp"
#include "actors/runtime/raft/member.hpp"
#include "actors/runtime/raft/snapshots.hpp"
#include "muster/peer.pb.h"
#include "muster/record.pb.h"

/// How a node takes part in a cluster.
namespace muster::runtime {

/// Of the placement of groups (placement.hpp).
struct placement_settings {
  cluster::placement_rules rules{};
  /// How often the node that leads partition 0 looks.
  milliseconds look_every{1'000};
  /// After so long without a sign of life another member takes over the votes
  /// of one, if there is another; 0 = never.
  milliseconds replace_after{1'800'000};
};

/// How a node finds its cluster without a member list (joiner.hpp).
struct join_options {
  /// False: the node only admits others.
  bool is_enabled = false;
  /// The node started without a cluster and without founders.
  bool is_undecided = false;
  /// Main addresses. A name may have several IP addresses.
  std::vector<host_port> addresses;
  /// The names and addresses of this host.
  std::vector<std::string> own_hosts;
  /// The least number of founders; 0 if this node founds no cluster.
  std::uint32_t expect = 0;
  /// Set if the node has a join token and no CA yet.
  tls_credentials_ptr token;
  /// Set with `token`. Makes the CA durable and issues this node's certificate.
  std::function<result<void>(const std::string&)> store_authority;
  /// Set if the cluster uses join tokens. Returns the CA, or an empty text.
  std::function<std::string()> authority;
};

/// What makes a node a member of a cluster.
struct cluster_options {
  /// Where its peer receiver listens; the port is `self.cluster_port`.
  std::string address;
  /// This node and the others, as the configuration names them.
  cluster::member self;
  std::vector<cluster::member> peers;
  replica_times times;
  /// Drawn when the data directory was made.
  std::string incarnation;
  /// Members that are not where the cluster's record says.
  std::vector<cluster::address_change> moved;
  /// False: a node that knows no cluster waits until it hears of one.
  bool may_found = true;
  /// What this node remembered of the cluster when it last ran.
  std::optional<pb::MembershipRecord> remembered;
  /// Makes it durable. Blocks, as those below; called by the membership actor's
  /// own thread.
  std::function<result<void>(const pb::MembershipRecord&)> remember;
  /// The same for whom a cluster is founded with, before its record is there.
  std::function<result<void>(const pb::MembershipRecord&)> remember_founders;
  /// The same for the data directories that others came with.
  std::function<result<void>(const pb::KnownDirectories&)> remember_directories;
  /// What it remembered of them; null: nothing.
  std::shared_ptr<const pb::KnownDirectories> directories;
  /// Of the own data directory (core/cluster/directory_age.hpp); null: not
  /// counted.
  std::shared_ptr<const pb::DirectoryAge> directory_age;
  /// Makes the next one durable. Called so often while the node runs.
  std::function<result<pb::DirectoryAge>()> grow_older;
  milliseconds grow_older_every{600'000};
  /// How often peers are asked whether they live, and how often in a row they
  /// may be silent before they count as down.
  milliseconds probe_every{2'000};
  std::uint32_t failures_max = 3;
  /// With it, nodes talk by TLS only; null: without.
  tls_credentials_ptr tls;
  snapshot_settings snapshots;
  placement_settings placement;
  comparison_settings comparisons{};
  join_options join{};
};

} // namespace muster::runtime
