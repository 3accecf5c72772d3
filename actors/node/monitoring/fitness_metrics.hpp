#pragma once

#include "actors/runtime/node/node.hpp"
#include "protocols/base/metrics/metric_list.hpp"

namespace muster {

/// Adds the metrics that show a sick disk, link or actor. Any thread.
void add_fitness_metrics(const runtime::node& node, common::metric_list& out);

} // namespace muster
