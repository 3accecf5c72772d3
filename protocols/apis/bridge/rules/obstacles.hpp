#pragma once

#include <string>
#include <vector>

#include "protocols/apis/bridge/rules/entries.hpp"
#include "protocols/apis/bridge/rules/instances.hpp"

/// Explains to an operator what a bridge does not copy. These functions are
/// pure.
namespace muster::bridge {

/// Maps the keys of the configs whose beta releases differ to a message.
reason_map differing_betas(const digest_map& remote, const digest_map& muster);

/// Finds the instances that a new bridge would not copy.
std::vector<std::string> obstacles_to_copying(const instance_list& remote,
                                              const instance_map& muster,
                                              const wire::Bridge& bridge);

} // namespace muster::bridge
