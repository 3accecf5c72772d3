#include "protocols/apis/changes/notice_outbox.hpp"

#include <algorithm>
#include <span>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/model/changes/domain.hpp"
#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/changes/policy_domain.hpp"
#include "actors/core/model/changes/urgency.hpp"
#include "actors/core/model/policy/rules.hpp"
#include "protocols/apis/changes/notice_formats.hpp"
#include "protocols/base/async/run_all.hpp"

namespace muster::changes {

using boost::asio::awaitable;

namespace {
namespace queue_reading {

namespace wire = pb::changes;

/// The deliveries that one webhook gets between two rounds.
constexpr std::uint32_t batch_deliveries = 50;
/// From this many due notices on, a chat gets them combined.
constexpr std::uint32_t chat_backlog = 4;
/// Longer than the longest pause between two attempts.
constexpr std::uint64_t failure_shown_ms = 3'600'000;
constexpr std::size_t failure_bytes_max = 1'000;

awaitable<result<void>> read_partition(frontend::store client,
                                       const wire::Read& query,
                                       wire::Found& into) {
  auto found = co_await client.read<model::change_domain>(
      query, frontend::consistency::linearizable);
  MUSTER_CO_TRY(found);
  into = std::move(*found);
  co_return result<void>{};
}

void add_to(wire::Queue& sum, const wire::Queue& part) {
  sum.set_pending(sum.pending() + part.pending());
  sum.set_dropped(sum.dropped() + part.dropped());
  if (part.attempt_ms() > sum.attempt_ms()) {
    sum.set_attempt_ms(part.attempt_ms());
    sum.set_failure(part.failure());
  }
}

/// Only the first of all partitions are known to be in order.
void add_calls(const pb::policies::Webhook& webhook,
               const notice_queues& queues, const std::string& datacenter,
               std::uint64_t now_ms, std::vector<frontend::webhook_call>& to) {
  std::vector<queued_notice> own;
  for (std::size_t at = 0; at < queues.by_partition.size(); ++at)
    for (const auto& delivery : queues.by_partition[at].deliveries())
      if (delivery.webhook() == webhook.id())
        own.push_back({&delivery, partition_id{at}});
  const auto due_ms = [](const queued_notice& notice) {
    return notice.delivery->due_ms();
  };
  std::ranges::stable_sort(own, {}, due_ms);
  const auto due_count = static_cast<std::size_t>(
      std::ranges::upper_bound(own, now_ms, {}, due_ms) - own.begin());
  const bool is_chat = webhook.format() != pb::policies::Webhook::STANDARD;
  const bool has_backlog =
      due_count >= (is_chat ? chat_backlog : batch_deliveries);
  if (has_backlog)
    model::changes::put_urgent_first(
        own, now_ms, [](const queued_notice& notice) -> const auto& {
          return *notice.delivery;
        });
  const auto end = std::min<std::size_t>(own.size(), batch_deliveries);
  for (std::size_t at = 0; at < end; at += to.back().deliveries.size()) {
    const auto offered = has_backlog && at < due_count ? due_count - at : 1;
    to.push_back(
        call_for(webhook, std::span(own).subspan(at, offered), datacenter));
  }
}

} // namespace queue_reading
} // namespace

awaitable<result<pb::policies::WebhookList>>
read_webhooks(frontend::store first, frontend::consistency level) {
  pb::policies::Read query;
  *query.mutable_policy() = model::policies::cluster_scope();
  const auto found = co_await first.read<model::policy_domain>(query, level);
  MUSTER_CO_TRY(found);
  co_return found->policy().webhooks();
}

awaitable<notice_queues> read_queues(api::node& node, api::request_meta meta,
                                     const pb::policies::WebhookList& webhooks,
                                     std::uint32_t limit) {
  notice_queues out;
  if (webhooks.all().empty())
    co_return out;
  pb::changes::Read query;
  query.set_now_ms(to_unix_ms(node.time().wall()));
  query.mutable_due()->set_limit(limit);
  for (const auto& webhook : webhooks.all())
    query.mutable_due()->add_webhooks(webhook.id());
  out.by_partition.resize(node.facts().partitions + 1);
  const common::numbered_step read = [&](std::size_t at) {
    return queue_reading::read_partition({node, meta, partition_id{at}}, query,
                                         out.by_partition[at]);
  };
  const auto outcomes = co_await common::run_all(out.by_partition.size(), read);
  for (const auto& done : outcomes)
    if (!done)
      out.outcome = done;
  for (const auto& found : out.by_partition)
    for (const auto& queue : found.queues())
      queue_reading::add_to(out.sums[queue.webhook()], queue);
  co_return out;
}

awaitable<result<void>>
notice_outbox::read(api::node& node, std::vector<frontend::webhook_call>& to) {
  const api::request_meta meta;
  const frontend::store first(node, meta, partition_id{0});
  const auto webhooks =
      co_await read_webhooks(first, frontend::consistency::local);
  MUSTER_CO_TRY(webhooks);
  auto queues = co_await read_queues(node, meta, *webhooks,
                                     queue_reading::batch_deliveries);
  std::map<std::string, pb::changes::Queue> by_name;
  for (const auto& webhook : webhooks->all()) {
    queue_reading::add_calls(webhook, queues, datacenter_,
                             to_unix_ms(node.time().wall()), to);
    by_name[webhook.name()] = queues.sums[webhook.id()];
  }
  // A counter must not fall while a partition is unavailable.
  if (queues.outcome)
    queues_.store(std::move(by_name));
  co_return queues.outcome;
}

awaitable<result<void>>
notice_outbox::record(api::node& node, partition_id partition,
                      std::span<const frontend::webhook_attempt> attempts) {
  const frontend::store client(node, api::request_meta{}, partition);
  pb::changes::Operation command;
  for (const auto& attempt : attempts) {
    auto& stored = *command.mutable_attempts()->add_all();
    stored.set_delivery(attempt.delivery);
    stored.set_again_at_ms(attempt.again_at_ms);
    stored.set_failure(
        attempt.failure.substr(0, queue_reading::failure_bytes_max));
    if (&attempt == &attempts.back()
        || command.attempts().all_size() == model::changes::batch_max) {
      MUSTER_CO_TRY(co_await client.write<model::change_domain>(command));
      command.Clear();
    }
  }
  co_return result<void>{};
}

void notice_outbox::add_warnings(std::uint64_t now_ms,
                                 std::vector<common::warning>& to) const {
  for (const auto& [name, queue] : queues_.load())
    if (!queue.failure().empty()
        && now_ms < queue.attempt_ms() + queue_reading::failure_shown_ms)
      to.push_back({"webhook_failing", "the last call of the webhook " + name
                                           + " has failed; see `musterctl "
                                             "webhook list`"});
}

void notice_outbox::add_metrics(common::metric_list& to) const {
  for (const auto& [name, queue] : queues_.load()) {
    to.gauge("muster_webhook_pending_notices",
             "Notices that a webhook has not received yet",
             static_cast<double>(queue.pending()), {{"webhook", name}});
    to.counter("muster_webhook_dropped_notices_total",
               "Notices that a webhook will never receive",
               static_cast<double>(queue.dropped()), {{"webhook", name}});
  }
}

} // namespace muster::changes
