#pragma once

#include <span>
#include <string>
#include <string_view>

#include "muster/change.pb.h"
#include "protocols/frontend/webhooks/dispatcher.hpp"

/// Turns a notice into the request that a webhook's format expects. Pure; any
/// thread.
namespace muster::changes {

inline constexpr std::string_view secret_prefix = "whsec_";

/// Whether the webhook's format can use its secret.
result<void> check_secret(const pb::policies::Webhook& webhook);

struct queued_notice {
  const pb::changes::Delivery* delivery;
  partition_id partition;
};

/// Returns the call for the first notice. A chat's message also takes as many
/// of the following ones as fit. `datacenter` may be empty.
frontend::webhook_call call_for(const pb::policies::Webhook& webhook,
                                std::span<const queued_notice> notices,
                                const std::string& datacenter);

} // namespace muster::changes
