#include "actors/core/model/changes/webhooks.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "actors/core/access/pattern.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/base/join.hpp"
#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/changes/outbox.hpp"
#include "actors/core/model/policy/rules.hpp"

namespace muster::model::changes {

using pb::policies::Webhook;
using pb::policies::WebhookList;

namespace {
namespace subscribing {

constexpr std::size_t name_bytes_max = 64;
constexpr std::size_t edit_bytes_max = 8'192;

bool matches_any(const Webhook& webhook, std::string_view type) {
  return std::ranges::any_of(webhook.events(), [type](const auto& pattern) {
    return access::pattern::glob(pattern).matches(type);
  });
}

result<void> check_pattern(const std::string& pattern) {
  const auto glob = access::pattern::glob(pattern);
  if (std::ranges::any_of(event_types, [&glob](std::string_view type) {
        return glob.matches(type);
      }))
    return {};
  return fail(errc::invalid_argument, "no event matches \"" + pattern
                                          + "\"; the events are "
                                          + join(event_types, ", "));
}

} // namespace subscribing
} // namespace

WebhookList webhooks_in(const state_reader& state) {
  auto record = policies::policy_table::get(
      state, policies::scope_key(policies::cluster_scope()));
  return record ? std::move(*record->mutable_webhooks()) : WebhookList{};
}

bool subscribes_to(const Webhook& webhook, std::string_view prefix) {
  return std::ranges::any_of(event_types, [&](std::string_view type) {
    return type.starts_with(prefix) && subscribing::matches_any(webhook, type);
  });
}

bool wants(const Webhook& webhook, const pb::changes::Notice& notice) {
  return (!webhook.has_scope()
          || policies::scope_key(webhook.scope())
                 == policies::scope_key(notice.scope()))
         && subscribing::matches_any(webhook, notice.type());
}

result<void> check_webhook_edit(const pb::policies::Change::WebhookEdit& edit) {
  using namespace subscribing;
  const auto& webhook = edit.webhook();
  if (webhook.name().empty() || webhook.name().size() > name_bytes_max
      || !ascii::is_made_of(webhook.name(), "-_."))
    return fail(errc::invalid_argument,
                "a webhook's name has 1 to 64 letters, digits and - _ .");
  if (edit.ByteSizeLong() > edit_bytes_max)
    return fail(errc::invalid_argument, "a webhook can have at most 8 KiB");
  if (edit.is_removal())
    return {};
  if (webhook.events().empty() || !Webhook::Format_IsValid(webhook.format()))
    return fail(errc::invalid_argument, "a webhook needs events and a format");
  for (const auto& pattern : webhook.events())
    MUSTER_TRY(check_pattern(pattern));
  if (!webhook.has_scope())
    return {};
  const auto is_of_services = [](const std::string& pattern) {
    return pattern.starts_with("service.");
  };
  if (webhook.scope().api() != pb::policies::Scope::NACOS
      && std::ranges::any_of(webhook.events(), is_of_services))
    return fail(errc::invalid_argument,
                "only a Nacos namespace has services, so this scope has no "
                "event service.*");
  return policies::check_scope(webhook.scope());
}

result<WebhookList>
edited_webhooks(const state_reader& state,
                const pb::policies::Change::WebhookEdit& edit,
                std::uint64_t time_ms) {
  auto out = webhooks_in(state);
  auto& all = *out.mutable_all();
  auto webhook = edit.webhook();
  const auto old = std::ranges::find(all, webhook.name(), &Webhook::name);
  if (edit.is_removal()) {
    if (old == all.end())
      return fail(errc::not_found, "there is no webhook " + webhook.name());
    all.erase(old);
  } else if (old != all.end()) {
    if (!edit.may_replace())
      return fail(errc::already_exists,
                  "the webhook " + webhook.name() + " exists; use --replace");
    // The pending deliveries then go to the new URL.
    webhook.set_id(old->id());
    *old = std::move(webhook);
  } else {
    if (all.size() >= webhooks_max)
      return fail(errc::out_of_range, "a cluster can have at most 50 webhooks");
    // The deliveries share their table with those of Conflux, whose webhooks
    // have small IDs.
    auto id = time_ms;
    for (const auto& other : all)
      id = std::max(id, other.id() + 1);
    webhook.set_id(id);
    *all.Add() = std::move(webhook);
  }
  return out;
}

void replace_webhooks(state_writer& state, const WebhookList& next) {
  const auto before = webhooks_in(state);
  for (const auto& old : before.all())
    if (std::ranges::count(next.all(), old.id(), &Webhook::id) == 0)
      drop_deliveries(state, old.id());
  if (std::ranges::any_of(next.all(), [](const Webhook& one) {
        return subscribes_to(one, "config.");
      }))
    state.put(policies::verdict_table, policies::announcements_key, "1");
  else
    state.erase(policies::verdict_table, policies::announcements_key);
}

} // namespace muster::model::changes
