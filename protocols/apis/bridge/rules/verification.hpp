#pragma once

#include <string>
#include <vector>

#include "protocols/apis/bridge/rules/entries.hpp"
#include "protocols/apis/bridge/rules/instances.hpp"

/// Explains the state of one service to an operator. These functions are pure.
namespace muster::bridge {

/// Compares the instances to which the clients of each side send requests.
std::vector<std::string> differences_between(const instance_list& remote,
                                             const instance_list& muster,
                                             const wire::Bridge& bridge);

/// Finds the instances that a new bridge would not copy.
std::vector<std::string> obstacles_to_copying(const instance_list& remote,
                                              const instance_map& muster,
                                              const wire::Bridge& bridge);

} // namespace muster::bridge
