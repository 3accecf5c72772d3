#pragma once

#include <string>

#include "protocols/frontend/routing/route.hpp"

namespace muster::nacos {

/// The Prometheus routes other than `/actuator/prometheus`: Muster's and
/// Batata's metrics paths and, if `discovers` is set, service discovery.
common::product prometheus_product(const std::string& context_path,
                                   bool discovers);

} // namespace muster::nacos
