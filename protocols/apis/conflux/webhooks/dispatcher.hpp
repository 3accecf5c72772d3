#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "protocols/apis/conflux/context.hpp"
#include "protocols/frontend/jobs/job.hpp"

/// Delivers pending webhook calls while this node is the leader. Each is
/// delivered at least once, and each webhook gets one call at a time.
namespace muster::conflux {

struct dispatcher_settings {
  std::string networks; ///< comma-separated; empty: all but link-local
  std::string ca_file;  ///< empty: the system's
};

result<std::shared_ptr<webhook_dispatcher>>
start_dispatcher(frontend::job_context context,
                 const dispatcher_settings& chosen);

/// Cancels the calls in flight. Call it before the pool stops.
void stop_dispatcher(webhook_dispatcher& which);

/// Fails with `invalid_argument` if the URL can never be called. A host name is
/// checked by its addresses at each delivery.
result<void> check_target(const webhook_dispatcher& by, std::string_view url);

} // namespace muster::conflux
