#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "protocols/conflux/door.hpp"
#include "protocols/frontend/jobs/job.hpp"

/// Makes the calls of webhooks that are owed, while this node leads: each at
/// least once, and one at a time for a webhook.
namespace muster::conflux {

struct courier_settings {
  std::string networks; ///< between commas; empty: all but link-local ones
  std::string ca_file;  ///< empty: the system's
};

result<std::shared_ptr<courier>> start_courier(frontend::job_context context,
                                               const courier_settings& chosen);

/// Calls off what is on its way. Before the pool is stopped.
void stop_courier(courier& which);

/// `invalid_argument` for what could never be called. A name is judged by its
/// addresses, at each call.
result<void> check_target(const courier& by, std::string_view url);

} // namespace muster::conflux
