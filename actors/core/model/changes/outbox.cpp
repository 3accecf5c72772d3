#include "actors/core/model/changes/outbox.hpp"

#include <array>
#include <utility>

#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/changes/webhooks.hpp"
#include "actors/core/model/row_recorder.hpp"
#include "actors/core/model/rows.hpp"

namespace muster::model::changes {

namespace {
namespace queueing {

/// Conflux's domain watches these. If another one did too, a snapshot would
/// report their rows twice.
constexpr std::array borrowed{delivery_table_id, maintenance_table_id};

wire::Queue queue_of(const state_reader& state, std::uint64_t webhook) {
  auto out = queue_table::get(state, encode(webhook)).value_or(wire::Queue{});
  out.set_webhook(webhook);
  return out;
}

void queue_notice(state_writer& state, std::uint64_t webhook,
                  const wire::Notice& notice) {
  auto queue = queue_of(state, webhook);
  if (queue.pending() < deliveries_max) {
    queue.set_pending(queue.pending() + 1);
  } else {
    const auto oldest = delivery_table::read_by<delivery_index>(
        state, encode("webhook", webhook), {}, 1);
    for (const auto& [key, row] : oldest.rows)
      delivery_table::erase(state, key, row);
    queue.set_dropped(queue.dropped() + 1);
  }
  queue_table::put(state, encode(webhook), queue);
  wire::Delivery delivery;
  delivery.set_webhook(webhook);
  *delivery.mutable_notice() = notice;
  enqueue(state, notice.time_ms(), std::move(delivery));
}

} // namespace queueing
} // namespace

applied with_outbox(const apply_step& step,
                    const std::function<applied(const apply_step&)>& change) {
  row_recorder rows{step.state, queueing::borrowed};
  auto out = change({step.time_ms, step.partition, step.index, rows});
  rows.emit_events(step, out);
  return out;
}

void announce(state_writer& state, const wire::Notice& notice) {
  const auto webhooks = webhooks_in(state);
  for (const auto& webhook : webhooks.all())
    if (wants(webhook, notice))
      queueing::queue_notice(state, webhook.id(), notice);
}

void announce_all(const apply_step& step,
                  const std::vector<wire::Notice>& notices, applied& out) {
  row_recorder rows{step.state, queueing::borrowed};
  for (const auto& notice : notices)
    announce(rows, notice);
  rows.emit_events(step, out);
}

void enqueue(state_writer& state, std::uint64_t time_ms,
             wire::Delivery delivery) {
  delivery.set_id(allocate_id(state, "delivery"));
  delivery.set_due_ms(time_ms);
  delivery_table::put(state, encode(delivery.id()), delivery, std::nullopt);
}

void record_attempt(state_writer& state, std::uint64_t time_ms,
                    const wire::Operation::Attempt& attempt) {
  const auto key = encode(attempt.delivery());
  auto row = delivery_table::get(state, key);
  if (!row)
    return;
  const bool is_over = attempt.again_at_ms() == 0;
  if (row->has_notice()) {
    auto queue = queueing::queue_of(state, row->webhook());
    queue.set_attempt_ms(time_ms);
    queue.set_failure(attempt.failure());
    if (is_over)
      queue.set_pending(queue.pending() - 1);
    if (is_over && !attempt.failure().empty())
      queue.set_dropped(queue.dropped() + 1);
    queue_table::put(state, encode(row->webhook()), queue);
  }
  if (is_over)
    return delivery_table::erase(state, key, *row);
  row->set_tries(row->tries() + 1);
  row->set_due_ms(attempt.again_at_ms());
  delivery_table::put(state, key, *row);
}

std::vector<std::string> deliveries_to(const state_reader& state,
                                       std::uint64_t webhook) {
  return values_below(state, delivery_index::id, encode("webhook", webhook));
}

void drop_deliveries(state_writer& state, std::uint64_t webhook) {
  for (const auto& key : deliveries_to(state, webhook))
    delivery_table::erase(state, key);
  queue_table::erase(state, encode(webhook));
}

} // namespace muster::model::changes
