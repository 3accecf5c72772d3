#pragma once

#include "protocols/common/metric_list.hpp"

/// Muster's metrics once more, under the names that dashboards of other
/// products ask for. deploy/docs/operating/monitoring.md says what each stands
/// for.
namespace muster::nacos {

void add_nacos_names(common::metric_list& all);
void add_batata_names(common::metric_list& all);

} // namespace muster::nacos
