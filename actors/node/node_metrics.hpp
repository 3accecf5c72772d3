#pragma once

#include <cstddef>
#include <memory>

#include <prometheus/collectable.h>

#include "actors/runtime/node/node.hpp"

namespace muster {

/// The node's own figures for Prometheus: its log, its partitions, what it says
/// to other nodes. Any thread; `node` outlives it.
std::shared_ptr<prometheus::Collectable>
node_metrics(const runtime::node& node);

/// How many of the partitions held here have known of no leader for so long.
std::size_t count_leaderless(const runtime::node& node, milliseconds at_least);

} // namespace muster
