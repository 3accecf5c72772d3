#pragma once

#include <chrono>
#include <functional>
#include <future>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/naming/view.hpp"
#include "protocols/frontend/jobs/job.hpp"

namespace muster::memquorum {

struct nacos_settings {
  std::vector<std::string> urls = {}; ///< empty: there is no external Nacos
  std::string user = {};
  std::string password = {};
};

/// Returns this node as an instance, as it is now. Any thread may call it.
using engine_describer = std::function<naming::instance()>;

class nacos_registration;

/// Keeps this node registered as an engine in an external Nacos. It has a job
/// of its own, so that a slow Nacos delays nothing else. Used by the main
/// thread.
class nacos_presence {
public:
  nacos_presence(frontend::job_context context, nacos_settings chosen,
                 engine_describer describe);
  /// Cancels the requests in progress.
  ~nacos_presence();

  /// Starts to deregister the node, and returns at once.
  void start_leaving();
  /// Returns at once if Nacos was never reached.
  void wait_until_left(std::chrono::steady_clock::time_point deadline) const;

private:
  const std::shared_ptr<nacos_registration> registration_;
  const std::future<void> left_;
  frontend::job job_;
};

} // namespace muster::memquorum
