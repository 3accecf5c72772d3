#include "protocols/apis/conflux/webhooks/routes.hpp"

#include <algorithm>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/support/sealing/keys.hpp"
#include "protocols/apis/conflux/access/authorization.hpp"
#include "protocols/apis/conflux/operations/request_fields.hpp"
#include "protocols/apis/conflux/operations/steps.hpp"
#include "protocols/apis/conflux/webhooks/messages.hpp"
#include "protocols/frontend/webhooks/dispatcher.hpp"

namespace muster::conflux {

namespace {
namespace webhook_api {

using steps::change_by;
using steps::page_of;
using steps::tenant_in;

constexpr std::size_t body_bytes_max = std::size_t{16} << 10U;

pb::Name tenant_named(const std::string& tenant) {
  pb::Name out;
  out.set_tenant(tenant);
  return out;
}

// -- webhooks -----------------------------------------------------------------

json::object webhook_view(const pb::Webhook& hook) {
  json::object out;
  out["id"] = hook.id();
  out["tenant"] = nullptr;
  if (!hook.tenant().empty())
    out["tenant"] = hook.tenant();
  out["name"] = hook.name();
  out["target_url"] = hook.url();
  out["event_types"] =
      json::array(hook.event_types().begin(), hook.event_types().end());
  out["retry_policy"] =
      json::object{{"max_attempts", hook.tries_max()},
                   {"initial_delay_ms", hook.first_delay_ms()}};
  if (hook.dropped() != 0)
    out["dropped_deliveries"] = hook.dropped();
  return out;
}

result<void> take_events(const json::value* all, pb::Webhook& into) {
  if (all == nullptr || all->is_null())
    return {};
  const auto refused =
      fail(errc::invalid_argument,
           "\"event_types\" must be a list with any of PROPOSAL_CREATED, "
           "PROPOSAL_APPROVED, PROPOSAL_REJECTED, PROPOSAL_CANCELED, "
           "PROPOSAL_EXECUTED and PROPOSAL_FAILED");
  if (!all->is_array())
    return refused;
  for (const auto& each : all->get_array()) {
    auto word =
        ascii::upper(each.is_string() ? each.get_string().subview() : "");
    constexpr std::string_view front = "PROPOSAL_";
    auto status = pb::Proposal::PENDING;
    if (word.starts_with(front))
      pb::Proposal::Status_Parse(word.substr(front.size()), &status);
    if (word != webhooks::created_event && status == pb::Proposal::PENDING)
      return refused;
    into.add_event_types(std::move(word));
  }
  return {};
}

result<void> take_retries(const json::value* policy, pb::Webhook& into) {
  into.set_tries_max(12);
  into.set_first_delay_ms(1'000);
  if (policy == nullptr || policy->is_null())
    return {};
  const auto refused =
      fail(errc::invalid_argument,
           "\"retry_policy\" must be an object with max_attempts (1 to 100) "
           "and initial_delay_ms (10 to 3600000)");
  if (!policy->is_object())
    return refused;
  for (const auto& each : policy->get_object()) {
    const auto said =
        extract::number(policy->get_object(), each.key()).value_or(0);
    if (each.key() == "max_attempts" && said >= 1 && said <= 100)
      into.set_tries_max(static_cast<std::uint32_t>(said));
    else if (each.key() == "initial_delay_ms" && said >= 10
             && said <= 3'600'000)
      into.set_first_delay_ms(static_cast<std::uint32_t>(said));
    else
      return refused;
  }
  return {};
}

result<pb::Webhook> webhook_of(const json::object& all,
                               const api_context& shared) {
  MUSTER_TRY(extract::check_known_fields(
      all,
      " target_url event_types secret_token decision_secret retry_policy "));
  pb::Webhook out;
  for (const auto& [word, into] :
       {std::pair{"tenant", out.mutable_tenant()},
        {"name", out.mutable_name()},
        {"target_url", out.mutable_url()},
        {"secret_token", out.mutable_secret()},
        {"decision_secret", out.mutable_decision_secret()}}) {
    auto said = extract::text(all, word);
    MUSTER_TRY(said);
    *into = std::move(*said);
  }
  if (!out.decision_secret().empty() && out.decision_secret() == out.secret())
    return fail(errc::invalid_argument,
                R"("decision_secret" must differ from "secret_token")");
  if (std::ranges::any_of(
          std::array{"app", "application", "env", "environment", "namespace"},
          [&all](const char* word) { return all.contains(word); }))
    return fail(errc::invalid_argument,
                "a webhook applies to one \"tenant\" or to all tenants; it "
                "cannot be limited further");
  for (const auto& step :
       {extract::check_name(tenant_named(out.tenant()), false),
        shared.webhooks->check("\"target_url\"", out.url()),
        take_events(all.if_contains("event_types"), out),
        take_retries(all.if_contains("retry_policy"), out)})
    MUSTER_TRY(step);
  return out;
}

awaitable<result<api_response>> add_webhook(const call& by, json::object all) {
  auto hook = webhook_of(all, by.shared);
  MUSTER_CO_TRY(hook);
  const auto of = tenant_named(hook->tenant());
  pb::Read what;
  what.set_tenant(of.tenant());
  const auto found = co_await read(by.node, by.meta, std::move(what));
  MUSTER_CO_TRY(found);
  MUSTER_CO_TRY(admit(by, act::admin, of, tenant_in(*found)));
  const bool is_drawn = hook->secret().empty();
  if (is_drawn)
    hook->set_secret(encode(base64::url, sealing::generate_salt()
                                             + sealing::generate_salt()));
  auto asked = change_by(by, "add_webhook", all);
  *asked.mutable_add_webhook() = std::move(*hook);
  const auto done = co_await change(by, act::admin, of, std::move(asked));
  MUSTER_CO_TRY(done);
  auto view = webhook_view(done->webhook());
  if (is_drawn)
    view["secret_token"] = done->webhook().secret();
  co_return api_response{201, std::move(view)};
}

api_response visible(const call& by, const pb::Found& found,
                     const std::string& tenant) {
  by.mark_checked();
  json::array shown;
  for (const auto& hook : found.webhooks())
    if ((tenant.empty() || tenant == hook.tenant())
        && may(by.caller, act::admin, tenant_named(hook.tenant())))
      shown.emplace_back(webhook_view(hook));
  return page_of("webhooks", std::move(shown), found.next());
}

awaitable<result<api_response>> list_webhooks(const call& by,
                                              json::object all) {
  pb::Read what;
  what.set_webhooks(true);
  MUSTER_CO_TRY(extract::page(all, what));
  if (!all.contains("limit"))
    what.set_limit(1'000);
  const auto tenant = extract::text(all, "tenant");
  MUSTER_CO_TRY(tenant);
  if (!tenant->empty())
    MUSTER_CO_TRY(admit(by, act::admin, tenant_named(*tenant), nullptr));
  const auto found = co_await read(by.node, by.meta, std::move(what),
                                   consistency::linearizable);
  MUSTER_CO_TRY(found);
  co_return visible(by, *found, *tenant);
}

awaitable<result<api_response>> remove_webhook(const call& by,
                                               json::object all) {
  const auto id = extract::number(all, "id");
  MUSTER_CO_TRY(id);
  pb::Read what;
  what.set_webhook(*id);
  const auto found = co_await read(by.node, by.meta, std::move(what),
                                   consistency::linearizable);
  MUSTER_CO_TRY(found);
  if (found->webhooks().empty())
    co_return fail(errc::not_found,
                   "there is no webhook " + std::to_string(*id));
  const auto of = tenant_named(found->webhooks(0).tenant());
  MUSTER_CO_TRY(admit(by, act::admin, of, tenant_in(*found)));
  auto asked = change_by(by, "remove_webhook", all);
  asked.set_remove_webhook(*id);
  MUSTER_CO_TRY(co_await change(by, act::admin, of, std::move(asked)));
  json::object out;
  out["success"] = true;
  out["message"] = "the webhook was deleted";
  co_return api_response{200, std::move(out)};
}

constexpr common::route rows[] = {{.verb = http::method::post,
                                   .pattern = "/_config/webhooks",
                                   .needs = audited_in_handler,
                                   .call = &serve<add_webhook>,
                                   .body_bytes_max = body_bytes_max},
                                  {.verb = http::method::get,
                                   .pattern = "/_config/webhooks",
                                   .needs = reads,
                                   .call = &serve<list_webhooks>},
                                  {.verb = http::method::del,
                                   .pattern = "/_config/webhooks/{id}",
                                   .needs = audited_in_handler,
                                   .call = &serve<remove_webhook>}};

// -- decisions of external systems --------------------------------------------

/// All causes share one message, so callers without the secret learn nothing.
std::unexpected<error> not_signed() {
  return fail(
      errc::unauthenticated,
      "X-Conflux-Signature-256 is missing or invalid; sign the body with the "
      "secret of a webhook that was notified of this proposal");
}

/// Webhooks that are notified only of outcomes cannot decide.
bool was_asked(const pb::Webhook& hook, const pb::Proposal& about) {
  const auto& events = hook.event_types();
  return (hook.tenant().empty() || hook.tenant() == about.name().tenant())
         && (about.webhook() == 0 || about.webhook() == hook.id())
         && (events.empty()
             || std::ranges::count(events, webhooks::created_event) > 0);
}

awaitable<result<std::uint64_t>> signer_of(const call& by,
                                           const http::request& request,
                                           const pb::Proposal& about) {
  const auto shown = request.header(webhooks::signature_header);
  pb::Read what;
  what.set_limit(1'000);
  if (about.webhook() != 0)
    what.set_webhook(about.webhook());
  else
    what.set_webhooks(true);
  do {
    const auto page = co_await read(by.node, by.meta, what);
    MUSTER_CO_TRY(page);
    for (const auto& hook : page->webhooks())
      if (was_asked(hook, about)
          && webhooks::is_signed(hook.decision_secret().empty()
                                     ? hook.secret()
                                     : hook.decision_secret(),
                                 request.body, shown))
        co_return hook.id();
    what.set_from(page->next());
  } while (!what.from().empty());
  co_return not_signed();
}

/// Only the body is signed, so it must repeat everything in the path.
result<pb::Change> signed_decision(std::string_view body, std::uint64_t signer,
                                   const pb::Proposal& about, bool approves) {
  const auto said = read_json(body);
  const auto* all = said ? said->if_object() : nullptr;
  const std::string verb = approves ? "approve" : "reject";
  const auto id = proposal_text(about.id());
  if (all == nullptr || extract::text(*all, "proposal_id").value_or("") != id
      || extract::text(*all, "decision").value_or("") != verb)
    return fail(errc::unauthenticated,
                R"(the signed body must have "proposal_id": ")" + id
                    + R"(" and "decision": ")" + verb + '"');
  const auto approver = extract::text(*all, "approver");
  const auto comment = extract::text(*all, "comment");
  MUSTER_TRY(approver);
  MUSTER_TRY(comment);
  if (approves && !approver->empty() && *approver == about.proposer())
    return fail(
        errc::permission_denied,
        "a proposal must be approved by someone other than its proposer");
  pb::Change out;
  const auto hook = "webhook " + std::to_string(signer);
  out.set_actor(approver->empty() ? hook : *approver + " (" + hook + ")");
  auto& decision = *out.mutable_decide();
  decision.set_proposal(about.id());
  decision.set_to(approves ? pb::Proposal::APPROVED : pb::Proposal::REJECTED);
  decision.set_comment(*comment);
  return out;
}

awaitable<result<api_response>> decide_signed(const call& by,
                                              const http::request& request,
                                              const pb::Proposal& about,
                                              bool approves) {
  const auto signer = co_await signer_of(by, request, about);
  MUSTER_CO_TRY(signer);
  by.mark_checked();
  auto asked = signed_decision(request.body, *signer, about, approves);
  MUSTER_CO_TRY(asked);
  asked->set_idempotency_key(by.idempotency_key);
  asked->set_request_hash(extract::sha256_hex(request.body));
  // This principal is only for the audit log and has no permissions.
  auto named = std::make_shared<access::principal>();
  named->name = asked->actor();
  auto caller = by.caller;
  caller.who = std::move(named);
  const call as{by.node, by.shared, by.meta, caller, {}, by.is_checked};
  const auto done =
      co_await change(as, act::publish, about.name(), std::move(*asked));
  MUSTER_CO_TRY(done);
  co_return api_response{200, view_of(done->proposal())};
}

awaitable<http::response> decide(common::context& request, bool approves) {
  const auto by = call_of(request);
  const auto& asked = request.request;
  const bool has_signature = asked.has_header(webhooks::signature_header);
  const auto& who = by.caller.who;
  auto& for_accounts = approves ? approve : reject;
  if (!has_signature && who && !who->name.empty() && who != access::anybody())
    co_return co_await run(for_accounts, request);
  if (!has_signature && who != access::anybody())
    co_return respond(not_signed().error());
  json::object named;
  named["id"] = asked.path_value("id");
  const auto id = extract::proposal_id(named);
  if (!id)
    co_return respond(id.error());
  pb::Read what;
  what.set_proposal(*id);
  const auto found = co_await read(by.node, by.meta, std::move(what),
                                   consistency::linearizable);
  if (!found)
    co_return respond(found.error());
  const bool is_there = !found->proposals().empty();
  // Without accounts anyone can decide, unless the config names a webhook.
  if (!has_signature && (!is_there || found->proposals(0).webhook() == 0))
    co_return co_await run(for_accounts, request);
  if (!is_there || asked.body.size() > body_bytes_max)
    co_return respond(not_signed().error());
  const auto done =
      co_await decide_signed(by, asked, found->proposals(0), approves);
  co_return done ? respond(done->status, done->body) : respond(done.error());
}

} // namespace webhook_api
} // namespace

common::product webhook_product(std::shared_ptr<const api_context> shared) {
  return product_of("/api/v1", webhook_api::rows, std::move(shared));
}

awaitable<http::response> serve_approve(common::context& request) {
  return webhook_api::decide(request, true);
}

awaitable<http::response> serve_reject(common::context& request) {
  return webhook_api::decide(request, false);
}

} // namespace muster::conflux
