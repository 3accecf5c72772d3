#pragma once

#include "protocols/apis/apollo/open_api/operation.hpp"

/// Handlers for the two edit locks of an Apollo namespace. Apollo's is taken by
/// editing and enforced. That of Batata, another server whose API Muster
/// supports, is taken by request, expires, and is advisory.
namespace muster::apollo::namespace_locks {

/// Shows Apollo's lock if it is held, and otherwise Batata's.
step show(call& in);
/// Also renews the lock for its holder.
step acquire(call& in);
step release(call& in);

} // namespace muster::apollo::namespace_locks
