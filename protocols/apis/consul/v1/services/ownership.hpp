#pragma once

#include <string_view>
#include <vector>

#include "protocols/apis/consul/v1/base/call.hpp"

/// Which services and checks belong to the caller's agent. In order of
/// precedence, these are:
///
/// 1. those on the caller's host;
/// 2. instances that the caller has registered and that are on another host,
///    which a document (a *claim*) records;
/// 3. with `consul.shared-agent`, those of all other hosts, the newest first.
namespace muster::consul::v1 {

/// The common prefix of the kinds of this file's documents.
inline constexpr std::string_view ownership_kinds = "owner-";

/// These return null if the agent has no such ID. They also find the cluster's
/// only match if it has another address than its host, because a load balancer
/// can give one client several addresses.
catalog::service_ptr find_agent_service(const call& c, std::string_view id);
catalog::check_ptr find_agent_check(const call& c, std::string_view id);

/// These return the records in the order of their IDs.
std::vector<catalog::service_ptr> agent_services(const call& c);
std::vector<catalog::service_ptr> agent_services_named(const call& c,
                                                       std::string_view name);
std::vector<catalog::check_ptr> agent_checks(const call& c);

/// Records that the host `caller` has registered the service, so that the
/// host's agent has it wherever it is.
void add_claim(std::string_view caller, const pb::HostedServiceRecord& service,
               pb::CatalogBatch& batch);
/// For a caller that registers the ID on its own host.
void remove_claim(const call& c, std::string_view caller, std::string_view id,
                  pb::CatalogBatch& batch);

/// For a shared agent: returns the instances of other hosts that have the ID of
/// the registration's service, oldest first. The batch fails with `aborted` if
/// another host takes the ID before it is applied.
std::vector<catalog::instance>
take_service_id(const call& c, const pb::Registration& registration,
                pb::CatalogBatch& batch);

/// Whether the document is one of this file's, and its service is gone.
bool is_obsolete_ownership(const catalog::table_snapshot& in,
                           const catalog::document& document);

} // namespace muster::consul::v1
