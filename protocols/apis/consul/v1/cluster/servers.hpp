#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "protocols/apis/consul/v1/base/call.hpp"

/// Presents cluster members as Consul servers, and callers as Consul agents.
namespace muster::consul::v1 {

/// Returns the member's catalog node, or null. It lives as long as `c.stored`.
const catalog::host* server_node(const call& c, const cluster::member& member);
/// Returns the member's Raft ID, which is its `consul.node-id` if that is set.
std::string server_id(const call& c, const cluster::member& member);
/// Members on one machine share a node unless they were given names.
std::string server_name(const call& c, const cluster::member& member);
/// Returns the address at which peers reach the member.
std::string server_address(const cluster::member& member);
bool is_alive(const cluster::member& member) noexcept;

/// Whether the address or name refers to whichever machine uses it.
bool means_own_host(std::string_view address) noexcept;

/// Returns this member's node.
pb::HostRecord own_host(const call& c);
/// Returns the node of the caller's agent, which is the caller's own machine.
pb::HostRecord agent_host(const call& c);
/// Registers the node and its `serfHealth`. Existing checks keep their status.
pb::Registration on_agent(const pb::HostRecord& host);

/// Returns the name of another node that has the ID in `consul.node-id`, or "".
std::string node_id_conflict(const call& c);

/// Brings this member's node up to date. On the leader it also updates the
/// health of all members, and removes those that have left the cluster.
std::optional<pb::CatalogChange> announce_server(const call& c);

} // namespace muster::consul::v1
