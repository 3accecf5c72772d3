// The routes under /muster/v1/webhooks.
#include <algorithm>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/http_url.hpp"
#include "actors/core/base/utf8.hpp"
#include "actors/core/model/changes/webhooks.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/apis/changes/change_views.hpp"
#include "protocols/apis/changes/context.hpp"
#include "protocols/apis/changes/notice_formats.hpp"
#include "protocols/apis/changes/notice_outbox.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/frontend/routing/json_handler.hpp"
#include "protocols/frontend/routing/proto_json.hpp"

namespace muster::changes {

namespace {
namespace webhook_routes {

using common::context;
using frontend::consistency;
using pb::policies::Webhook;

constexpr std::size_t generated_key_bytes = 32;

/// Chat services have their secret in the path or the query.
std::string origin_of(const Webhook& webhook) {
  const auto url = parse_http_url(webhook.url()).value_or(http_url{});
  const auto host = url.host.contains(':') ? '[' + url.host + ']' : url.host;
  return (url.is_secure ? "https://" : "http://") + host + ':'
         + std::to_string(url.port);
}

void add_webhook(common::json_out& out, const Webhook& webhook) {
  out.member("name", webhook.name())
      .member("format", ascii::lower(Webhook::Format_Name(webhook.format())))
      .member("target", origin_of(webhook));
  out.key("events").values(webhook.events());
  if (webhook.has_scope())
    add_scope(out, webhook.scope());
}

async<std::string> list(context& call) {
  MUSTER_CO_TRY(admit(call));
  const auto first = store_of(call, 0);
  const auto webhooks =
      co_await read_webhooks(first, consistency::linearizable);
  MUSTER_CO_TRY(webhooks);
  auto queues =
      co_await read_queues(call.node, call.request.meta, *webhooks, 0);
  MUSTER_CO_TRY(queues.outcome);
  std::string body;
  common::json_out out(body);
  out.object().key("webhooks").array();
  for (const auto& webhook : webhooks->all()) {
    const auto& queue = queues.sums[webhook.id()];
    add_webhook(out.object(), webhook);
    out.member("pending", queue.pending())
        .member("dropped", queue.dropped())
        .member("failure", queue.failure())
        .end();
  }
  out.end().end();
  co_return body;
}

/// A replacement keeps what it does not name, so that a new URL does not also
/// widen the scope or drop the signature.
void keep_unnamed(const context& call, const Webhook& old, Webhook& into) {
  if (const auto body = common::parse_json(call.request.body);
      body && (**body)["format"].is(common::json_kind::null))
    into.set_format(old.format());
  if (into.secret().empty() && into.format() == old.format())
    into.set_secret(old.secret());
  if (into.events().empty())
    *into.mutable_events() = old.events();
  if (!into.has_scope() && old.has_scope())
    *into.mutable_scope() = old.scope();
}

/// Returns whether it has generated the secret.
result<bool> read_webhook(const context& call,
                          const pb::policies::WebhookList& existing,
                          Webhook& into) {
  MUSTER_TRY(frontend::read_body(call, into));
  if (into.has_scope())
    return fail(errc::invalid_argument,
                "pass the scope as the parameters api and scope");
  if (has_scope(call)) {
    const auto scope = read_scope(call);
    MUSTER_TRY(scope);
    MUSTER_TRY(check_environment(call, *scope));
    *into.mutable_scope() = *scope;
  }
  for (const auto& old : existing.all())
    if (old.name() == into.name())
      keep_unnamed(call, old, into);
  if (into.events().empty())
    for (const auto* pattern : {"change.*", "policy.*"})
      into.add_events(pattern);
  const bool generates =
      into.format() == Webhook::STANDARD && into.secret().empty();
  if (generates)
    into.set_secret(
        std::string(secret_prefix)
        + encode(base64::plain, accounts::random_bytes(generated_key_bytes)));
  MUSTER_TRY(check_secret(into));
  MUSTER_TRY(
      call.dependencies<api_context>().targets->check("the URL", into.url()));
  return generates;
}

async<void> store(context& call, pb::policies::Change& change) {
  auto& edit = *change.mutable_webhook();
  edit.set_author(to_utf8(frontend::account_of(call.request.caller)));
  call.request.change_details.add("webhook", edit.webhook().name());
  MUSTER_CO_TRY(model::changes::check_webhook_edit(edit));
  MUSTER_CO_TRY(co_await change_everywhere(call, change));
  co_return result<void>{};
}

async<std::string> add(context& call) {
  MUSTER_CO_TRY(admit(call));
  const auto may_replace = read_flag(call, "replace");
  MUSTER_CO_TRY(may_replace);
  pb::policies::Change change;
  change.mutable_webhook()->set_may_replace(*may_replace);
  auto& webhook = *change.mutable_webhook()->mutable_webhook();
  const auto first = store_of(call, 0);
  const auto existing =
      co_await read_webhooks(first, consistency::linearizable);
  MUSTER_CO_TRY(existing);
  const auto is_generated = read_webhook(call, *existing, webhook);
  MUSTER_CO_TRY(is_generated);
  call.request.change_details.add("target", origin_of(webhook));
  auto stored = co_await store(call, change);
  if (!stored && stored.error().code == errc::unknown && *is_generated)
    stored.error().message += ". Its generated secret cannot be shown, so "
                              "remove the webhook and add it again";
  MUSTER_CO_TRY(stored);
  std::string body;
  common::json_out out(body);
  add_webhook(out.object(), webhook);
  if (*is_generated)
    out.member("secret", webhook.secret());
  out.end();
  co_return body;
}

async<std::string> remove(context& call) {
  MUSTER_CO_TRY(admit(call));
  pb::policies::Change change;
  change.mutable_webhook()->set_is_removal(true);
  change.mutable_webhook()->mutable_webhook()->set_name(
      to_utf8(call.request.path_value("name")));
  MUSTER_CO_TRY(co_await store(call, change));
  co_return frontend::message_json("the webhook was removed");
}

/// Calls the webhook once from this node, past its queue.
async<std::string> test(context& call) {
  MUSTER_CO_TRY(admit(call));
  const auto& shared = call.dependencies<api_context>();
  const auto name = to_utf8(call.request.path_value("name"));
  call.request.change_details.add("webhook", name);
  const auto first = store_of(call, 0);
  const auto webhooks =
      co_await read_webhooks(first, consistency::linearizable);
  MUSTER_CO_TRY(webhooks);
  const auto webhook = std::ranges::find(webhooks->all(), name, &Webhook::name);
  if (webhook == webhooks->all().end())
    co_return fail(errc::not_found, "there is no webhook " + name);
  if (shared.jobs->is_suspended(jobs::integration::webhooks))
    co_return fail(errc::failed_precondition,
                   "webhooks are suspended; run `musterctl resume webhooks`");
  const std::uint64_t now_ms = to_unix_ms(call.node.time().wall());
  pb::changes::Delivery delivery;
  delivery.mutable_notice()->set_type("webhook.test");
  delivery.mutable_notice()->set_time_ms(now_ms);
  const queued_notice only[] = {{&delivery, partition_id{0}}};
  const auto attempt = call_for(*webhook, only, shared.datacenter);
  const outbound::call_options how;
  const auto outcome = co_await shared.targets->send(attempt, now_ms, how);
  if (const auto& sent = outcome.sent; !sent)
    co_return fail(errc::failed_precondition,
                   "the webhook " + name
                       + " did not accept the test: " + sent.error().message);
  co_return frontend::message_json("the webhook has accepted the test");
}

/// For administrators only: no permission can name a resource in `console/`.
template <async<std::string> (*Run)(context&)>
constexpr common::route row(http::method verb, std::string_view pattern) {
  return {.verb = verb,
          .pattern = pattern,
          .needs = {common::scope::accounts,
                    verb == http::method::get ? common::action::read
                                              : common::action::write,
                    common::resource::fixed, "console/webhooks"},
          .call = &frontend::json_handler<Run>};
}

using http::method;
constexpr common::route rows[] = {
    row<list>(method::get, "/v1/webhooks"),
    row<add>(method::post, "/v1/webhooks"),
    row<remove>(method::del, "/v1/webhooks/{name}"),
    row<test>(method::post, "/v1/webhooks/{name}/test")};

} // namespace webhook_routes
} // namespace

common::product webhook_product(std::shared_ptr<const api_context> shared) {
  return {.name = "changes",
          .context_path = "/muster",
          .routes = webhook_routes::rows,
          .parts = std::move(shared)};
}

} // namespace muster::changes
