#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "protocols/apis/federation/site.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::federation {

using frontend::consistency;

/// A position in a scan of all config partitions.
struct scan_position {
  std::uint64_t partition = 1;
  std::string from = {};
  bool is_done = false;
};

/// Fails while the cluster has no identity. `subject` names what needs one.
result<void> require_identity(const wire::State& state,
                              std::string_view subject);
/// Never 0.
std::uint64_t random_id();

/// Reads and writes the stored links to other datacenters, their replicated
/// data and conflicts. It must outlive its calls, as must their arguments.
class records {
public:
  explicit records(api::node& node) : node_(&node) {}
  /// Its writes are fenced by the round's term.
  explicit records(const frontend::job_round& round)
      : node_(&round.node()), round_(&round) {}

  frontend::store at(std::uint64_t partition) const;
  std::uint64_t partition_of(std::string_view space,
                             std::string_view group) const;

  async<wire::Found> read(const wire::Read& query, std::uint64_t partition = 0,
                          consistency level = consistency::linearizable) const;
  async<model::outcome> write(const wire::Change& update,
                              std::uint64_t partition = 0) const;

  async<wire::State> state(consistency level = consistency::linearizable) const;
  /// Creates the cluster's identity first, if that is missing and all members
  /// can store it. Whatever talks to another datacenter uses this.
  async<wire::State> identified_state() const;
  /// Does nothing while the cluster has no identity.
  async<void> change_peer(const wire::State& state, wire::PeerChange::Kind kind,
                          const std::string& datacenter,
                          const wire::Peer& peer) const;
  async<void> change_home(const wire::HomeChange& update) const;
  /// Makes all config partitions enforce which datacenter owns each namespace.
  async<void> mark(const std::vector<wire::Home>& homes) const;

  async<void> write_config(wire::ConfigCopy copy) const;
  /// Writes a conflict that `datacenter` has kept to this cluster's configs.
  async<void> apply_conflict(const wire::State& state,
                             const wire::Conflict& kept,
                             const std::string& datacenter) const;

  async<bool> has_configs(const std::string& space) const;
  /// The next page of a namespace's configs, without their bodies.
  async<wire::Found> configs(const std::string& space,
                             scan_position& position) const;
  /// The digests of the copy of a datacenter's catalog, by service name.
  async<listing> catalog(const std::string& datacenter,
                         consistency level) const;
  /// Lists at most `most`, without their content. `space` may be empty.
  async<std::vector<wire::Conflict>> conflicts(const std::string& space,
                                               std::size_t most) const;

private:
  void advance(scan_position& position, const wire::Found& page) const;

  api::node* node_;
  const frontend::job_round* round_ = nullptr;
};

} // namespace muster::federation
