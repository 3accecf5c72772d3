#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "actors/core/cluster/members.hpp"
#include "protocols/apis/consul/dns/catalog.hpp"

namespace muster::consul {

/// The cluster's members as nodes, such as `muster-10-0-0-1`. They are distinct
/// from the nodes of services on the same host.
class member_nodes : public catalog {
public:
  /// Returns the name servers: each address once, without unavailable members.
  virtual std::vector<listed_node> all() const = 0;
};

/// `members` is called on any thread and may return null.
std::shared_ptr<const member_nodes>
make_member_nodes(std::function<cluster::member_list_ptr()> members);

} // namespace muster::consul
