#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "actors/core/cluster/rebalance.hpp"
#include "actors/core/cluster/start.hpp"
#include "actors/core/fitness/limits.hpp"
#include "actors/runtime/peer/tls_credentials.hpp"
#include "actors/runtime/raft/comparer.hpp"
#include "actors/runtime/raft/member.hpp"
#include "actors/runtime/raft/snapshots.hpp"
#include "muster/peer.pb.h"
#include "muster/record.pb.h"

/// The options of a cluster member.
namespace muster::runtime {

/// The settings for assigning partition replicas to nodes (placement.hpp).
struct placement_settings {
  cluster::placement_rules rules{};
  /// How often the leader of partition 0 checks the placement.
  milliseconds look_every{1'000};
  /// How long a member can be unresponsive before another one, if there is any,
  /// takes over its votes. 0 means never.
  milliseconds replace_after{1'800'000};
  /// How long a running member stays after its removal has begun.
  milliseconds removal_delay{0};
};

/// How a node finds its cluster without a member list (joiner.hpp).
struct join_options {
  /// If false, the node only admits others.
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
  /// The peer receiver's listen address. The port is `self.cluster_port`.
  std::string address;
  /// This node and the others, as the configuration names them.
  cluster::member self;
  std::vector<cluster::member> peers;
  replica_times times;
  /// A random ID, generated when the data directory was created.
  std::string incarnation;
  /// Members whose address differs from the one in the cluster's record.
  std::vector<cluster::address_change> moved;
  /// If false, a node that knows no cluster waits until it learns of one.
  bool may_found = true;
  /// What this node remembered of the cluster when it last ran.
  std::optional<pb::MembershipRecord> remembered;
  /// Persists the record. This and the functions below block, and run on the
  /// membership actor's own thread.
  std::function<result<void>(const pb::MembershipRecord&)> remember;
  /// Persists the founders, before the cluster's record exists.
  std::function<result<void>(const pb::MembershipRecord&)> remember_founders;
  /// Persists what is known about the other members' data directories.
  std::function<result<void>(const pb::KnownDirectories&)> remember_directories;
  /// The stored knowledge about those directories. May be null.
  std::shared_ptr<const pb::KnownDirectories> directories;
  /// The age of this node's data directory (core/cluster/directory_age.hpp).
  /// Null if it is not tracked.
  std::shared_ptr<const pb::DirectoryAge> directory_age;
  /// Persists the next age. Called every `age_interval` while the node runs.
  std::function<result<pb::DirectoryAge>()> advance_age;
  milliseconds age_interval{600'000};
  /// How often peers are probed, and how many probes in a row must fail before
  /// a peer counts as down.
  milliseconds probe_every{2'000};
  std::uint32_t failures_max = 3;
  /// If set, nodes communicate only over TLS. If null, they do not use TLS.
  tls_credentials_ptr tls;
  snapshot_settings snapshots;
  placement_settings placement;
  comparison_settings comparisons{};
  join_options join{};
  pb::SecuritySettings security{};
  fitness::limits fitness{};
};

} // namespace muster::runtime
