#pragma once

#include <string>

#include "protocols/common/requests/route.hpp"

namespace muster::nacos {

/// What Prometheus asks for beside `/actuator/prometheus`: Muster's and
/// Batata's paths of metrics and, if `discovers`, the instances as targets.
common::product prometheus_product(const std::string& context_path,
                                   bool discovers);

} // namespace muster::nacos
