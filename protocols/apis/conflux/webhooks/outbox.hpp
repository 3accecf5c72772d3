#pragma once

#include <memory>

#include "protocols/frontend/webhooks/dispatcher.hpp"

namespace muster::conflux {

/// Starts to deliver the events of proposals to the tenants' webhooks.
std::shared_ptr<frontend::webhook_dispatcher>
start_deliveries(frontend::job_context context,
                 std::shared_ptr<const frontend::webhook_targets> targets);

} // namespace muster::conflux
