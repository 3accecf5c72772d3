#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "protocols/apis/apollo/context.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::apollo {

class id_range_monitor;

/// Background work of Apollo's config service: records which clients fetch
/// configs and announces its address to other members. Used by the main thread.
class config_service {
public:
  struct settings {
    std::string address; ///< the address that the port is bound to
    std::uint16_t port = 0;
    std::string urls; ///< comma-separated; empty: the members' own
  };

  /// Stores the dependencies of this folder's routes in `shared`.
  result<void> start(api::node& node, const settings& chosen,
                     api_context& shared);
  /// Call it after `start`.
  void start_job(frontend::job_context context, const api_context& shared,
                 common::metrics_registry& metrics);
  void stop();

private:
  std::optional<frontend::job> job_;
  std::shared_ptr<id_range_monitor> id_range_;
};

/// Call it after the config service has started.
void add_client_metrics(common::metrics_registry& to,
                        const api_context& shared);

} // namespace muster::apollo
