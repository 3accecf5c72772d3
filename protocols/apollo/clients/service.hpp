#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "protocols/apollo/door.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::apollo {

/// What the config service does between requests: it writes
/// instances, and tells the other members where it is. Used by main's thread.
class config_service {
public:
  struct settings {
    std::string address; ///< that the port is bound to
    std::uint16_t port = 0;
    std::string urls; ///< between commas; empty: the members' own
  };

  /// Gives `shared` what the routes of this folder need.
  result<void> start(api::node& node, const settings& chosen, door& shared);
  /// Call it after `start`.
  void start_job(frontend::job_context context, const door& shared);
  void stop();

private:
  std::optional<frontend::job> job_;
};

/// Once that has started.
void add_client_metrics(common::metrics_registry& to, const door& shared);

} // namespace muster::apollo
