#pragma once

#include <memory>

#include "actors/core/model/checks/domain.hpp"
#include "protocols/apis/nacos/http/naming_switches.hpp"
#include "protocols/frontend/jobs/job.hpp"
#include "protocols/frontend/store/node_calls.hpp"

/// Access to stored health check data and Nacos' service discovery settings.
namespace muster::nacos::naming_admin {

inline constexpr partition_id naming_partition{0};

inline std::shared_ptr<const pb::Command>
command_of(const api::node& node, const pb::ChecksChange& change) {
  constexpr auto domain = model::checks_domain::number;
  return frontend::packed(node, naming_partition, domain, change).command;
}

/// Queries this node's tables and updates `switches` from the result.
common::awaitable<result<pb::ChecksFound>>
read_stored(common::call_scope by, pb::ChecksRead query,
            naming_switches& switches);

} // namespace muster::nacos::naming_admin
