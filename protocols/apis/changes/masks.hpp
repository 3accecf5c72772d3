#pragma once

#include "protocols/apis/changes/context.hpp"

/// Applies a policy's masks to what people are shown.
namespace muster::changes {

/// Masks the parts of the only change in `found`. Returns whether any changed.
async<bool> mask_diff(common::context& call, pb::changes::Found& found);

} // namespace muster::changes
