#pragma once

#include <memory>
#include <string>

#include "actors/core/base/result.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::common {
class metrics_registry;
} // namespace muster::common

namespace muster::memquorum::kafka {

struct input_settings {
  std::string servers, topic, group;
  std::string properties_file; ///< empty: none
};

/// Consumes a Kafka topic into the shards of MemQuorum (a key-value and stream
/// API) on its own thread, until the result is destroyed. Do that before the
/// pool stops; it takes at most 2 s. Only invalid settings cause an error,
/// because unreachable brokers are waited for.
result<std::shared_ptr<const void>>
start_input(const input_settings& settings, frontend::job_context context,
            common::metrics_registry& metrics);

/// Finds the errors that need no connection to a broker.
result<void> check_input(const input_settings& settings);

} // namespace muster::memquorum::kafka
