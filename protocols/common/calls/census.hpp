#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/common/calls/node_calls.hpp"

/// All that the cluster has, for figures. As of node_calls.hpp.
namespace muster::common {

/// The services of one namespace; of all, if `only` is empty.
awaitable<result<std::vector<naming::service_view_ptr>>>
service_views(asker by, std::string_view only = {});

/// Formal configs by namespace, over all partitions.
awaitable<result<std::map<std::string, std::uint64_t>>> count_configs(asker by);

} // namespace muster::common
