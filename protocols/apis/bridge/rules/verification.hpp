#pragma once

#include <string>
#include <vector>

#include "protocols/apis/bridge/rules/entries.hpp"
#include "protocols/apis/bridge/rules/instances.hpp"

/// Explains to an operator how the two sides differ. These functions are pure.
namespace muster::bridge {

/// One service on one side.
struct service_lists {
  instance_list registered;
  /// What clients get. A protection threshold can make it differ.
  instance_list served;
};

/// `in_catalog` is what Muster's Consul API lists of the service. It is null
/// unless the bridge leads to Consul.
service_lists lists_of(const naming::service_view& view,
                       const catalog::service* in_catalog,
                       const wire::Bridge& bridge);

/// Compares the instances to which the clients of each side send requests.
std::vector<std::string> differences_between(const service_lists& remote,
                                             const service_lists& muster,
                                             const wire::Bridge& bridge);

/// Maps the keys of the configs whose beta releases differ to a message.
reason_map differing_betas(const digest_map& remote, const digest_map& muster);

/// Finds the instances that a new bridge would not copy.
std::vector<std::string> obstacles_to_copying(const instance_list& remote,
                                              const instance_map& muster,
                                              const wire::Bridge& bridge);

} // namespace muster::bridge
