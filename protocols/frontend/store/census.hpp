#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/frontend/store/node_calls.hpp"

/// Lists services and counts configs cluster-wide, for metrics. The rules in
/// node_calls.hpp apply.
namespace muster::common {

/// Returns the services of the namespace `only`, or of all if it is empty.
awaitable<result<std::vector<naming::service_view_ptr>>>
service_views(call_scope by, std::string_view only = {});

/// Counts the formal (non-canary) configs per namespace, over all partitions.
awaitable<result<std::map<std::string, std::uint64_t>>>
count_configs(call_scope by);

} // namespace muster::common
