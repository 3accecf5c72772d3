#pragma once

#include "protocols/apis/consul/v1/base/call.hpp"
#include "protocols/base/http/audit_list.hpp"

namespace muster::consul {

/// Lists for the audit log the keys, services, nodes and other records that
/// `change` writes, for requests whose path does not name them.
void describe_change(const pb::CatalogChange& change, common::audit_list& to);

} // namespace muster::consul
