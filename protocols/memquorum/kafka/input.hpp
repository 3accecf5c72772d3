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

/// Reads a topic into the shards, on a thread of its own, until what it returns
/// is dropped; that takes 2 s at most and is to be done before the pool stops.
/// An error is one of the settings: brokers that do not answer are waited for.
result<std::shared_ptr<const void>>
start_input(const input_settings& wanted, frontend::job_context context,
            common::metrics_registry& metrics);

} // namespace muster::memquorum::kafka
