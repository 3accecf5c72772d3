#pragma once

#include <memory>
#include <string>

#include "protocols/apollo/door.hpp"
#include "protocols/frontend/jobs/job.hpp"

/// While this node leads, it shows releases as configs of Nacos and makes
/// releases of linked configs. While nothing changes it reads no table.
namespace muster::apollo {

/// `mirror_space` is the setting: empty if nothing is to be shown.
result<std::shared_ptr<keeper>> start_keeper(frontend::job_context context,
                                             const door& shared,
                                             const std::string& mirror_space);

/// Before the pool stops.
void stop_keeper(keeper& which);

} // namespace muster::apollo
