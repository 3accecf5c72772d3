#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <span>
#include <string>

#include "agents/agents.pb.h"
#include "protocols/apis/consul/v1/base/call.hpp"

/// The steps that make the catalog show what a host agent has. Each returns a
/// reply with the change to propose, or without an effect if the catalog
/// already agrees. They throw `v1::refused`, and do no I/O.
namespace muster::agents {

namespace v1 = consul::v1;

/// The limit on the services of one host, and on the checks of its node.
inline constexpr std::size_t host_entries_max = 10'000;

/// Sets the call's token. In strict mode, the anonymous one is not accepted.
/// Returns false if the token is not known.
bool use_token(v1::call& c, const std::string& secret, bool is_strict);

/// Gives the call the agent's permissions: those of its node if one of the
/// `certified_names` is the node's, or else those of its token. Refuses an
/// agent that is not allowed to write its node, or that would displace another.
void admit_agent(v1::call& c, const wire::Identity& agent,
                 std::span<const std::string> certified_names, bool is_strict);

/// Changes whenever the node, or anything that is registered on it, does.
std::uint64_t fingerprint_of(const catalog::table_snapshot& in,
                             const std::string& node);

/// The IDs that the agent has, whether or not they were accepted.
struct wanted_ids {
  std::set<std::string, std::less<>> services, checks;
};

/// Registers the node itself.
v1::reply sync_node(v1::call& c, const wire::SyncRequest& request);
v1::reply sync_service(v1::call& c, const wire::SyncRequest& request,
                       const wire::Service& service, wanted_ids& wanted);
v1::reply sync_check(v1::call& c, const wire::SyncRequest& request,
                     const wire::Check& check, wanted_ids& wanted);
/// Removes what the agent no longer has, and marks the node as alive. This is
/// the last step, so a host that returns never shows its outdated statuses.
v1::reply finish_sync(v1::call& c, const wire::SyncRequest& request,
                      const wanted_ids& wanted, std::size_t refused);

/// Adds the fingerprint, and the values that the catalog decides.
void describe_result(const catalog::table_snapshot& in, const std::string& node,
                     wire::SyncResponse& to);

/// Removes the node with everything on it.
pb::CatalogChange remove_node(const std::string& node);

} // namespace muster::agents
