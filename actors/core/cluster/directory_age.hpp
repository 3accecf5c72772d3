#pragma once

#include <cstdint>

#include "actors/core/base/result.hpp"
#include "muster/peer.pb.h"

/// Detects members that start with an older copy of their data directory, and
/// so have lost their later votes and acknowledgements. A directory has an age:
/// a number that increases with each start and periodically while it is in use.
/// It also records its age at the end of each recent process. A directory that
/// does not know an age that a peer has seen is a copy. These functions do no
/// I/O.
///
/// Three cases are not detected: a copy that is made and restored between two
/// increases (a few minutes, see `cluster_options`); a copy that was started
/// more than 64 times since, because it might have forgotten the age; and a
/// copy that meets no member that has seen the original's later age, for
/// example because they have older copies too.
namespace muster::cluster {

/// Records that this process has started to use the directory, or still uses
/// it.
void advance_age(pb::DirectoryAge& directory, std::uint64_t process);

/// Fails with `failed_precondition` if the sender has an older copy. The
/// message is meant for both nodes.
result<void> check_age(const pb::KnownDirectories& known,
                       const pb::PeerHello& theirs);

/// Records an age that check_age() accepted, and the sender's command set.
/// Returns whether anything changed.
bool note_age(pb::KnownDirectories& known, const pb::PeerHello& theirs);

} // namespace muster::cluster
