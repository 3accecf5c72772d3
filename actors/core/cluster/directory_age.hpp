#pragma once

#include <cstdint>

#include "actors/core/base/result.hpp"
#include "muster/peer.pb.h"

/// Finds members that come with an older copy of their data directory: they
/// have forgotten what they voted for and acknowledged since. A directory has
/// an age, a number that rises with each start and now and then while it is in
/// use, and knows how old it was when the last processes left it. Whoever does
/// not know of an age that was heard of before has a copy. Pure.
///
/// What this cannot see: a copy made after the number rose last and put back
/// before it rises again (a few minutes, see `cluster_options`), a copy that
/// was started more than 64 times since (it might have forgotten), and a copy
/// that comes to nobody who has heard of its original's later age, for one
/// because they have older copies, too.
namespace muster::cluster {

/// This process uses the directory now, or still does.
void grow_older(pb::DirectoryAge& directory, std::uint64_t process);

/// `failed_precondition` if the node that says so has an older copy; the text
/// is for both sides.
result<void> check_age(const pb::KnownDirectories& known,
                       const pb::PeerHello& theirs);

/// Takes note of an age that check_age() let through, and of the sender's
/// command set. Returns whether there was anything new.
bool note_age(pb::KnownDirectories& known, const pb::PeerHello& theirs);

} // namespace muster::cluster
