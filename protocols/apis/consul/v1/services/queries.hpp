#pragma once

#include <optional>
#include <string_view>

#include "protocols/apis/consul/v1/base/json.hpp"
#include "protocols/apis/consul/v1/services/selection.hpp"

/// Consul's prepared queries: stored service lookups with datacenter failover.
namespace muster::consul::v1 {

/// Finds a query by ID or name, or expands the longest matching template.
std::optional<json::object> find_query(const call& c, std::string_view name);

struct query_result {
  instances found;
  int failovers = 0; ///< how many other datacenters were tried
};

/// Runs the query, with its own token if it has one. The results are shuffled,
/// and then sorted by distance if the query or `near` names a node. After a
/// failover, the call has the copy of the last datacenter that was tried.
query_result run_query(call& c, const json::object& query,
                       std::string_view near);

} // namespace muster::consul::v1
