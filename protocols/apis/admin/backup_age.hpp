#pragma once

#include <chrono>
#include <memory>

#include <boost/asio/awaitable.hpp>

#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/routing/route.hpp"

/// The time of the last good backup, and the warning when that is too long ago.
namespace muster::admin {

/// Stores the present as that time.
boost::asio::awaitable<result<void>> record_backup(common::context& call);

/// Adds the warning and the metric. Destroy the result before the job's pool
/// stops.
std::shared_ptr<const void> watch_backup_age(frontend::job_context context,
                                             std::chrono::seconds max_age,
                                             common::metrics_registry& metrics);

} // namespace muster::admin
