#include "protocols/apis/conflux/webhooks/outbox.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>
#include <vector>

#include "actors/core/model/conflux/numbers.hpp"
#include "actors/support/external/remote_system.hpp"
#include "protocols/apis/conflux/context.hpp"
#include "protocols/apis/conflux/webhooks/messages.hpp"

namespace muster::conflux {

namespace {
namespace delivering {

using frontend::webhook_call;

constexpr std::uint32_t page_rows = 1'000;
/// Tenants create the webhooks, and must not be able to flood the status.
constexpr std::size_t warnings_max = 10;

webhook_call call_for(const pb::Webhook& hook, const pb::Delivery& delivery) {
  const auto fill = [delivery, secret = hook.secret()](outbound::request& out,
                                                       std::uint64_t) {
    out.body = webhooks::body_of(delivery);
    out.set_header("X-Conflux-Event", delivery.event_type());
    out.set_header("X-Conflux-Delivery", std::to_string(delivery.id()));
    out.set_header(std::string(webhooks::signature_header),
                   webhooks::signature_of(secret, out.body));
  };
  return {.webhook = hook.id(),
          .deliveries = {{partition_id{0}, delivery.id(),
                          webhooks::pause_ms(hook, delivery.tries())}},
          .due_ms = delivery.due_ms(),
          .name = std::to_string(hook.id()),
          .subject = delivery.event_type() + " of "
                     + proposal_text(delivery.proposal().id()),
          .url = hook.url(),
          .fill = fill};
}

/// It uses the commands and queries that older members know.
class tenant_outbox final : public frontend::webhook_outbox {
public:
  awaitable<result<void>> read(api::node& node,
                               std::vector<webhook_call>& to) override {
    co_await forget_deleted(node);
    const auto meta = frontend::with_timeout(node);
    const auto now = static_cast<std::uint64_t>(to_unix_ms(node.time().wall()));
    std::set<std::uint64_t> seen;
    pb::Read what;
    what.set_deliveries(true);
    what.set_now_ms(std::numeric_limits<std::uint64_t>::max());
    what.set_limit(page_rows);
    do {
      const auto page =
          co_await conflux::read(node, meta, what, consistency::linearizable);
      MUSTER_CO_TRY(page);
      for (const auto& delivery : page->deliveries()) {
        const auto hook = std::ranges::find(
            page->webhooks(), delivery.webhook(), &pb::Webhook::id);
        const bool is_due = delivery.due_ms() <= now;
        if (hook != page->webhooks().end()
            && (seen.insert(hook->id()).second || !is_due))
          to.push_back(call_for(*hook, delivery));
        if (!is_due)
          co_return result<void>{};
      }
      what.set_from(page->next());
    } while (!what.from().empty());
    co_return result<void>{};
  }

  awaitable<result<void>>
  record(api::node& node, partition_id /*partition*/,
         std::span<const frontend::webhook_attempt> attempts) override {
    for (const auto& attempt : attempts) {
      pb::Change update;
      update.mutable_delivered()->set_delivery(attempt.delivery);
      update.mutable_delivered()->set_again_at_ms(attempt.again_at_ms);
      const auto meta = frontend::with_timeout(node);
      MUSTER_CO_TRY(co_await change(node, meta, std::move(update)));
    }
    co_return result<void>{};
  }

  void report(const webhook_call& call,
              const frontend::webhook_outcome& outcome) override {
    forget(call.webhook);
    if (outcome.sent)
      return;
    if (failing_.size() == warnings_max)
      failing_.erase(failing_.begin());
    const external::remote_system target(
        {.title = "the Conflux webhook " + call.name});
    target.failed(outcome.sent.error().message);
    failing_.push_back({call.webhook, target});
  }

private:
  /// The status warns about a target for as long as it is kept here.
  struct failing_webhook {
    std::uint64_t id;
    external::remote_system target;
  };

  void forget(std::uint64_t id) {
    std::erase_if(failing_,
                  [id](const failing_webhook& each) { return each.id == id; });
  }

  awaitable<void> forget_deleted(api::node& node) {
    const auto meta = frontend::with_timeout(node);
    // A copy, because calls end while this waits.
    const auto checked = failing_;
    for (const auto& webhook : checked) {
      pb::Read what;
      what.set_webhook(webhook.id);
      const auto found = co_await conflux::read(node, meta, std::move(what));
      if (found && found->webhooks().empty())
        forget(webhook.id);
    }
  }

  std::vector<failing_webhook> failing_; ///< the latest failure is last
};

} // namespace delivering
} // namespace

std::shared_ptr<frontend::webhook_dispatcher>
start_deliveries(frontend::job_context context,
                 std::shared_ptr<const frontend::webhook_targets> targets) {
  return frontend::start_dispatcher(
      context, {.job = {.name = "conflux-webhooks",
                        .tables = {model::releases::delivery_table}},
                .outbox = std::make_shared<delivering::tenant_outbox>(),
                .targets = std::move(targets)});
}

} // namespace muster::conflux
