#pragma once

#include <cstdint>
#include <string>

#include "actors/core/federation/entries.hpp"

/// Distinguishes a federated datacenter's cluster from its restored, recovered
/// and cloned copies, which all have its certificate. Pure, any thread.
namespace muster::federation {

enum class peer_match : std::uint8_t {
  /// The linked cluster. Its addresses replace the stored ones.
  known,
  /// It has the identity, but none of the addresses. It has either moved or is
  /// a clone, so it is served, but the stored addresses stay.
  elsewhere,
  /// It is refused until an operator confirms it.
  newcomer,
};

/// For a cluster that has connected to this one, whose state is `own`.
peer_match match_caller(const wire::State& own, const wire::Link& link,
                        const wire::Peer& caller);
/// Whether the response from a stored address is that of another cluster.
bool is_from_newcomer(const wire::Link& link, const wire::Welcome& response);

/// Whether the link's record of its newcomer must be written again.
bool must_note_newcomer(const wire::Link& link, const wire::Peer& seen,
                        std::uint64_t now_ms);
/// Returns null unless a newcomer has been seen a moment ago.
const wire::Peer* recent_newcomer(const wire::Link& link, std::uint64_t now_ms);

/// Clears the copy's base unless its sender got that from the cluster with
/// `own_identity`. Otherwise, a restored or rebuilt home would take each config
/// that it never had for one that it has removed.
void clear_foreign_base(wire::ConfigCopy& copy, std::uint64_t own_identity);

/// The addresses of a link or a peer, for messages.
std::string
address_list(const google::protobuf::RepeatedPtrField<std::string>& addresses);

} // namespace muster::federation
