#pragma once

#include <array>
#include <cstdint>
#include <string_view>

#include "actors/core/base/result.hpp"
#include "actors/core/model/state_view.hpp"
#include "muster/change.pb.h"

/// The webhooks of the cluster. They are one record among the policies, which
/// is how every partition gets a copy.
namespace muster::model::changes {

inline constexpr std::array<std::string_view, 19> event_types{
    "change.created",     "change.approved",  "change.emergency",
    "change.completed",   "change.rejected",  "change.canceled",
    "change.stale",       "change.failed",    "change.stage_started",
    "change.paused",      "change.resumed",   "change.promoted",
    "change.rolled_back", "config.published", "config.deleted",
    "policy.changed",     "policy.removed",   "service.unavailable",
    "service.recovered"};

pb::policies::WebhookList webhooks_in(const state_reader& state);

/// Whether it wants any event whose type starts with `prefix`, in any scope.
bool subscribes_to(const pb::policies::Webhook& webhook,
                   std::string_view prefix);
bool wants(const pb::policies::Webhook& webhook,
           const pb::changes::Notice& notice);

result<void> check_webhook_edit(const pb::policies::Change::WebhookEdit& edit);
/// Returns the list after the edit.
result<pb::policies::WebhookList>
edited_webhooks(const state_reader& state,
                const pb::policies::Change::WebhookEdit& edit,
                std::uint64_t time_ms);

/// Call it before the record is replaced. It drops the deliveries of the
/// webhooks that are not in the new list.
void replace_webhooks(state_writer& state,
                      const pb::policies::WebhookList& next);

} // namespace muster::model::changes
