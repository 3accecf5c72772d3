#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocols/consul/v1/base/call.hpp"

/// The members of the cluster as Consul's servers, and callers as its agents.
namespace muster::consul::v1 {

/// Its catalog node, or null. The pointer lives as long as `c.stored`.
const catalog::host* server_node(const call& c, const cluster::member& one);
/// Its Raft ID: `consul.node-id` if it has that setting.
std::string server_id(const call& c, const cluster::member& one);
/// Members on one machine are one node, unless they were given names.
std::string server_name(const call& c, const cluster::member& one);
/// Where its peers reach it.
std::string server_address(const cluster::member& one);
bool is_alive(const cluster::member& one) noexcept;

/// Whether that address or name means another machine to each who says it.
bool means_own_host(std::string_view address) noexcept;

/// The node of this member.
pb::HostRecord own_host(const call& c);
/// The node whose agent the caller speaks to: that of the caller's own machine.
pb::HostRecord agent_host(const call& c);
/// Makes sure of that node and its `serfHealth`; known checks keep their
/// status.
pb::Registration on_agent(const pb::HostRecord& host);

/// The name of another node that has the ID in `consul.node-id`; else empty.
std::string node_id_conflict(const call& c);

/// Brings this member's node up to date. On the leader it also updates the
/// health of all members, and removes those that have left the cluster.
std::optional<pb::CatalogChange> announce_server(const call& c);

} // namespace muster::consul::v1
