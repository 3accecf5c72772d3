#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "actors/core/cluster/members.hpp"
#include "protocols/consul/dns/catalog.hpp"

namespace muster::consul {

/// The members of the cluster as nodes: `muster-10-0-0-1`. Never those that
/// stand for the services on the same host.
class member_nodes : public catalog {
public:
  /// The name servers: each address once, without unavailable members.
  virtual std::vector<listed_node> all() const = 0;
};

/// `members` may give null, and is asked on any thread.
std::shared_ptr<const member_nodes>
make_member_nodes(std::function<cluster::member_list_ptr()> members);

} // namespace muster::consul
