#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/cluster/member_warnings.hpp"
#include "muster/peer.pb.h"

/// Decides whether a process that has a member's data directory may act as that
/// member. These functions do no I/O.
namespace muster::cluster {

/// What this node knows about the sender of a hello.
struct peer_knowledge {
  /// These two may be null.
  const pb::MembershipRecord* record = nullptr;
  const pb::KnownDirectories* directories = nullptr;
  /// The process to which this node is connected at the member's address, or 0.
  std::uint64_t connected_boot = 0;
};

/// Refuses a second process of a member, an outdated copy of its directory, a
/// version that is too old for the data, and security settings that would open
/// the cluster.
std::optional<peer_refusal> check_process(const pb::PeerHello& theirs,
                                          const pb::PeerHello& own,
                                          const peer_knowledge& known);

/// Lists what `own` enforces and `theirs` leaves open, except for what `before`
/// already left open. Returns "" if there is nothing.
std::string missing_protections(const pb::SecuritySettings& own,
                                const pb::SecuritySettings& theirs,
                                const pb::SecuritySettings& before = {});

/// The message for a node that is refused because it lacks `missing`.
std::string weaker_security_text(std::string_view address,
                                 std::string_view missing);

/// Records the settings of a member that `note_age` has recorded. Returns
/// whether anything changed.
bool note_security(pb::KnownDirectories& known, const pb::PeerHello& theirs);

/// Warns of members whose settings are weaker than this node's, and of an
/// exemption that this node no longer needs.
std::vector<member_warning>
security_warnings(const member_list& members, const pb::SecuritySettings& own,
                  const pb::KnownDirectories& known);

} // namespace muster::cluster
