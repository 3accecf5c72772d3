#pragma once

#include <optional>
#include <string>

#include "protocols/apis/consul/v1/base/call.hpp"

/// What a Consul agent keeps apart from the catalog: the latest output of a TTL
/// check, the service name and tags that a check was registered with, and its
/// timers. The changes consist of commands that all versions apply alike.
namespace muster::consul::v1 {

/// The check as the `/v1/agent` routes show it: either `check` or `buffer`.
const pb::CheckRecord& agent_view(const catalog::table_snapshot& in,
                                  const pb::CheckRecord& check,
                                  pb::CheckRecord& buffer);

/// Restarts the TTL of a check, and sets its status and output.
pb::CatalogChange heartbeat_change(const call& c, const pb::CheckRecord& check,
                                   pb::CheckRecord::Status status,
                                   std::string output);

/// The same ID, address and port are the same instance, whichever host calls.
/// If that instance cannot move to the caller's host, registers it where it is.
void keep_on_known_host(const call& c, pb::Registration& command);

/// Adds what registering again implies: the instance leaves its previous host,
/// it belongs to the caller's agent wherever it is (ownership.hpp), and the
/// timers of its checks restart. A `registration_hook`.
void complete_registration(const call& c, pb::Registration& command,
                           pb::CatalogBatch& afterwards);

/// Copies deferred outputs to the catalog and removes the state of deleted
/// checks and services, one page per call. `cursor` starts empty and is empty
/// at the end.
std::optional<pb::CatalogChange>
sync_agent_state(const catalog::table_snapshot& in, std::string& cursor);

/// Adds the removal of a service and of the sidecars that came with it.
void deregister_with_sidecars(const catalog::table_snapshot& in,
                              const pb::HostedServiceRecord& record,
                              pb::CatalogBatch& batch);

} // namespace muster::consul::v1
