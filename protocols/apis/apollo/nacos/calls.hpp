#pragma once

#include <string>

#include "actors/core/model/apollo/nacos/domain.hpp"
#include "protocols/apis/apollo/context.hpp"
#include "protocols/frontend/jobs/job.hpp"

/// Storage access for syncing Apollo releases to and from Nacos configs.
namespace muster::apollo {

namespace nx = muster::pb::apollo::nacos;

partition_id partition_of(const api::node& node, const ap::Link& config);

/// Reads from this node's copy of partition 0.
awaitable<result<nx::Found>> read_nacos(api::node& node, nx::Read query);
/// The write is fenced by the round's term.
awaitable<result<nx::Changed>> change_nacos(const frontend::job_round& round,
                                            nx::Change change);

/// The result reflects every write acknowledged by any node.
awaitable<result<nx::Found>> read_versions(api::node& node,
                                           nx::Read::Versions query);

/// Replaces the version's content with its parsed values, or with the reason
/// why it is invalid as a namespace called `name`.
awaitable<result<nx::Version>> as_release(api::node& node,
                                          const ap::Link& config,
                                          nx::Version version,
                                          std::string name);

} // namespace muster::apollo
