#pragma once

#include "actors/core/base/result.hpp"
#include "protocols/outbound/message.hpp"

namespace muster::outbound {

/// Sends an HTTP request (`fetch` in client.hpp) on the calling thread and
/// waits for it. For command lines, startup code and dedicated threads; never
/// for an actor or an I/O thread.
result<response> fetch_blocking(request request, call_options how);

} // namespace muster::outbound
