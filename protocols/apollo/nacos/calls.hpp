#pragma once

#include <string>
#include <string_view>

#include "actors/core/model/apollo/nacos/domain.hpp"
#include "protocols/apollo/door.hpp"
#include "protocols/frontend/jobs/job.hpp"

/// What the keeper and the routes of links ask of the tables.
namespace muster::apollo {

namespace nx = muster::pb::apollo::nacos;

partition_id partition_of(const api::node& node, const ap::Link& config);

/// Of partition 0, as this node has it.
awaitable<result<nx::Found>> read_nacos(api::node& node, nx::Read what);
awaitable<result<nx::Changed>> change_nacos(api::node& node, nx::Change what);
/// The same, fenced by the round's term.
awaitable<result<nx::Changed>> change_nacos(const frontend::job_round& round,
                                            nx::Change what);

/// With all that was acknowledged anywhere.
awaitable<result<nx::Found>> read_versions(api::node& node,
                                           nx::Read::Versions what);

/// Puts values in place of its content, or the problem that it has as a
/// namespace of that name.
awaitable<result<nx::Version>> as_release(nx::Version version,
                                          std::string name);

} // namespace muster::apollo
