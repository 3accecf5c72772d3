#pragma once

#include "protocols/base/metrics/metric_list.hpp"

/// Repeats Muster's metrics under the names that other products' dashboards
/// use. deploy/docs/reference/operations/monitoring.md explains each of them.
namespace muster::nacos {

void add_nacos_names(common::metric_list& all);
void add_batata_names(common::metric_list& all);

} // namespace muster::nacos
