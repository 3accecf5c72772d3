#include "protocols/apis/changes/notifier.hpp"

#include <algorithm>
#include <utility>

#include "actors/api/memory_rows.hpp"
#include "actors/core/model/changes/domain.hpp"
#include "actors/core/model/changes/limits.hpp"
#include "actors/core/model/changes/webhooks.hpp"
#include "protocols/base/async/io_pool.hpp"

namespace muster::changes {

using boost::asio::awaitable;

namespace {
namespace notifying {

constexpr milliseconds check_interval{1'000};
/// Batches the notices of a busy cluster, each round of which reads all
/// partitions.
constexpr milliseconds round_spacing{100};
/// A full queue must not flood a target that is already failing.
constexpr milliseconds pause_after_failure{1'000};
constexpr std::size_t changed_services_max = 10'000;
/// A service that has not recovered by then was retired.
constexpr std::uint64_t outage_kept_ms = 7 * model::changes::day_ms;
/// Three such lists fit in one command.
constexpr int listed_max = model::changes::batch_max / 3;

class feed_watcher final : public frontend::watcher {
public:
  feed_watcher(std::shared_ptr<frontend::watch_group> group,
               frontend::service_feed& feed)
      : watcher(std::move(group)), feed_(feed) {}

private:
  void on_change(const frontend::row_change& change,
                 std::size_t /*tag*/) override {
    feed_.note(change);
  }

  frontend::service_feed& feed_;
};

bool has_healthy_instance(const naming::service_view& view) {
  return std::any_of(view.hosts.begin(), view.hosts.end(), [](const auto& one) {
    return one->shown->healthy && one->shown->enabled;
  });
}

pb::changes::Outage outage_of(const service_key& key) {
  pb::changes::Outage out;
  out.set_space(key.space);
  out.set_group(key.group);
  out.set_service(key.service);
  return out;
}

} // namespace notifying
} // namespace

notifier::notifier(const frontend::module_context& context,
                   const api_context& shared)
    : jobs_(context.jobs), targets_(shared.targets),
      outbox_(std::make_shared<notice_outbox>(shared.datacenter)),
      watchers_(std::make_shared<frontend::watch_group>(context.watches)),
      job_(context.jobs, {.name = "webhook-subscriptions",
                          .tables = {model::policies::stamp_table::id,
                                     model::changes::outage_table::id}}),
      changed_(frontend::service_feed::start::with_rescan,
               notifying::changed_services_max) {}

void notifier::start() {
  job_.start([self = shared_from_this()](frontend::job_round& round) {
    return self->run_round(round);
  });
}

void notifier::stop() {
  job_.stop();
  if (const auto running = dispatcher_.load())
    frontend::stop_dispatcher(*running);
  watchers_->stop();
  watchers_->wait_empty(milliseconds{1'000});
}

void notifier::add_warnings(std::vector<common::warning>& to) const {
  if (job_.leads() && dispatcher_.load())
    outbox_->add_warnings(to_unix_ms(jobs_.node.time().wall()), to);
}

void notifier::add_metrics(common::metric_list& to) const {
  if (job_.leads() && dispatcher_.load())
    outbox_->add_metrics(to);
}

/// A job that exists would make a restored cluster warn of suspended webhooks,
/// although it has none.
void notifier::run_dispatcher(bool is_needed) {
  auto running = dispatcher_.load();
  if (is_needed && !running) {
    running = frontend::start_dispatcher(
        jobs_, {.job = {.name = "webhooks",
                        .tables = {model::changes::delivery_table::id,
                                   model::policies::stamp_table::id},
                        .timing = {.spacing = notifying::round_spacing}},
                .outbox = outbox_,
                .targets = targets_,
                .pause_after_failure = notifying::pause_after_failure});
    dispatcher_.store(running);
  }
  if (running && (!is_needed || job_.is_stopped())) {
    frontend::stop_dispatcher(*running);
    dispatcher_.store(nullptr);
  }
}

awaitable<bool> notifier::read_subscriptions(frontend::job_round& round) {
  const frontend::store first(round, partition_id{0});
  const auto webhooks =
      co_await read_webhooks(first, frontend::consistency::local);
  if (!webhooks)
    co_return false;
  run_dispatcher(!webhooks->all().empty());
  wants_outages_ = std::ranges::any_of(webhooks->all(), [](const auto& one) {
    return model::changes::subscribes_to(one, "service.");
  });
  announced_.Clear();
  if (!wants_outages_) {
    tracker_ = {};
    changed_.request_rescan();
    co_return true;
  }
  if (!job_.leads())
    co_return true;
  pb::changes::Read query;
  query.set_outages(true);
  auto found = co_await first.read<model::change_domain>(
      query, frontend::consistency::linearizable);
  if (found)
    announced_ = std::move(*found);
  co_return found.has_value();
}

/// Owns the watcher, which must end on the thread on which it began.
awaitable<void> notifier::follow_services() {
  notifying::feed_watcher services(watchers_, changed_);
  services.watch(api::memory_rows::all_service_views());
  changed_.request_rescan();
  while (!watchers_->is_stopped())
    co_await services.wait(services.now() + std::chrono::hours{1});
}

void notifier::observe_services() {
  const auto& node = jobs_.node;
  const auto now = node.time().steady();
  if (changed_.rescan(node))
    for (const auto& key : tracker_.healthy())
      changed_.mark(key);
  for (const auto& key : changed_.take()) {
    const auto slot = node.services().find(key.view());
    const auto view = slot ? slot->view() : nullptr;
    // A service that is still loading has no instances yet.
    if (!view || view->version != 0)
      tracker_.observe(key, view && notifying::has_healthy_instance(*view),
                       now);
  }
}

awaitable<bool> notifier::announce_outages(frontend::job_round& round) {
  using namespace notifying;
  const auto& time = round.node().time();
  const std::uint64_t now_ms = to_unix_ms(time.wall());
  pb::changes::Operation command;
  auto& outages = *command.mutable_outages();
  const auto due = tracker_.due(time.steady(), listed_max);
  for (const auto& key : due)
    *outages.add_began() = outage_of(key);
  for (const auto& one : announced_.outages()) {
    const service_key key{one.space(), one.group(), one.service()};
    if (tracker_.healthy().contains(key) && outages.ended_size() < listed_max)
      *outages.add_ended() = one;
    else if (one.since_ms() + outage_kept_ms < now_ms
             && outages.forgotten_size() < listed_max)
      *outages.add_forgotten() = one;
  }
  if (outages.ByteSizeLong() == 0)
    co_return true;
  const frontend::store first(round, partition_id{0});
  const auto done = co_await first.write<model::change_domain>(command);
  if (done)
    for (const auto& key : due)
      tracker_.mark_announced(key);
  co_return done.has_value();
}

awaitable<bool> notifier::run_round(frontend::job_round& round) {
  if (round.rows_changed()) {
    const bool is_read = co_await read_subscriptions(round);
    if (!is_read)
      co_return false;
  }
  if (!wants_outages_)
    co_return true;
  if (!std::exchange(follows_services_, true))
    common::io_pool::spawn_here(
        [self = shared_from_this()] { return self->follow_services(); });
  round.wake_after(notifying::check_interval);
  observe_services();
  const auto now = round.node().time().steady();
  if (!job_.leads()) {
    tracker_.forget_old(now);
    co_return true;
  }
  if (round.is_first())
    tracker_.restart_grace(now);
  co_return co_await announce_outages(round);
}

} // namespace muster::changes
