#pragma once

#include <cstdint>
#include <string>

#include "actors/core/model/changes/config_api.hpp"
#include "actors/core/model/packed.hpp"
#include "muster/command.pb.h"

/// The action of a change request is an ordinary command of the config's API,
/// which is stored until the change is approved.
namespace muster::model::changes {

/// Fails unless the command is one that a change request can hold.
result<void> check_action(const pb::Command& action);

/// Returns the name of the Nacos gray version that it writes, if any.
std::string gray_of(const pb::Command& action);

/// Applies the action without the policy guard.
applied run_action(const apply_step& step, const pb::Command& action);

/// Makes the write of an open change as if it were approved, which only a draft
/// may keep. Returns false if it would fail.
bool rehearse_write(const apply_step& step, const wire::Change& row);

template <class Body>
pb::Command packed_action(std::uint32_t domain, const Body& body) {
  pb::Command out;
  pack(domain, body, out);
  return out;
}

} // namespace muster::model::changes
