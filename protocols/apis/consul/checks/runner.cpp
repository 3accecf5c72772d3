#include "protocols/apis/consul/checks/runner.hpp"

#include <algorithm>
#include <deque>
#include <exception>
#include <optional>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hash.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/support/trace/propagation.hpp"
#include "actors/support/trace/span.hpp"
#include "protocols/apis/consul/checks/heartbeat_channel.hpp"
#include "protocols/apis/consul/checks/probe.hpp"
#include "protocols/apis/consul/checks/schedule.hpp"

namespace muster::consul::checks {

namespace {

/// The catalog snapshot lags slightly behind its rows.
constexpr milliseconds snapshot_delay{50};
/// Further requests are not confirmed.
constexpr std::size_t waiting_requests_max = 16'384;

using heartbeat_request = heartbeat_channel::request;
using verdicts = heartbeat_channel::verdicts;

muster::catalog::check_ptr with_traceparent(const pb::CheckRecord& check,
                                            const trace_context& context) {
  auto out = std::make_shared<pb::CheckRecord>(check);
  auto& header = *out->mutable_probe()->add_headers();
  header.set_name("traceparent");
  header.set_value(trace::format_traceparent(context));
  return out;
}

using muster::checks::check_key;
using muster::checks::opinion;
using muster::checks::outcome;

/// A digest of everything that a check's probe depends on.
std::string definition_of(const pb::CheckRecord& check,
                          const std::string& host_address) {
  return std::to_string(
      stable_hash(check.probe().SerializeAsString(),
                  stable_hash(check.type(), stable_hash(host_address))));
}

class catalog_check_runner final : public frontend::check_runner {
public:
  /// The index table changes with every registration, but not with heartbeats.
  /// Those are picked up by the periodic steps that detect pauses.
  catalog_check_runner(runner_dependencies with, probing::networks allowed)
      : check_runner(with.jobs, "consul-checks",
                     {model::catalog::index_table::id},
                     {std::string(witness_topic), with.disputes}),
        with_(std::move(with)), allowed_(std::move(allowed)) {}

  void open_heartbeats() {
    if (!with_.heartbeats)
      return;
    with_.heartbeats->open([this, post = poster()](heartbeat_request one) {
      post([this, own = std::move(one)]() mutable { enqueue(std::move(own)); });
    });
  }

private:
  step_result step(step_input input) override {
    // Read before the time, so that no renewal is dated too early. Without a
    // snapshot all timers restart.
    auto table_snapshot = input.had_outage ? nullptr : with_.table_snapshot();
    const bool awaits_snapshot = input.rows_changed || !table_snapshot;
    const auto at = now();
    auto due = schedule_.step(std::move(table_snapshot), with_.members(), at,
                              node().time().wall(), leadership_of(node()));
    if (!due.changes.empty())
      with_.propose(due.changes, schedule_.led());
    for (auto& order : due.probes)
      spawn([this, own = std::move(order)] { return run(own); });
    return {std::min(schedule_.next_due(), awaits_snapshot
                                               ? at + snapshot_delay
                                               : muster::checks::never),
            !schedule_.empty()};
  }

  boost::asio::awaitable<void> run(schedule::order order) {
    trace_context context;
    auto traced = trace::span::enter(context, trace::kind::client);
    if (traced)
      traced.name("check " + order.check->type())
          .set("muster.door", "consul")
          .set_sensitive("muster.resource", order.check->id());
    const auto check = context.is_sampled()
                           ? with_traceparent(*order.check, context)
                           : order.check;
    auto plan = plan_of(check, order.host_address);
    std::optional<finding> found;
    if (plan) {
      const check_key key{ascii::lower(check->host()), check->id()};
      muster::checks::probed_check probed{
          .key = key,
          .definition = definition_of(*order.check, order.host_address),
          .is_failing = check->status() == critical,
          .precedes_removal = order.precedes_removal};
      const auto got =
          co_await probe_and_confirm(std::move(*plan), std::move(probed));
      found = finding_of(*check, got.counted());
      if (found && found->status == critical)
        found->observers = observers_of(key);
    } else {
      found = finding{critical, plan.error().message};
    }
    if (!found || found->status == critical)
      traced.fail(found ? "critical" : "not_run");
    traced.end();
    schedule_.found(order.ticket, std::move(found), now());
  }

  result<probe_plan> plan_of(const muster::catalog::check_ptr& check,
                             const std::string& host_address) {
    auto request = request_of(*check, host_address, allowed_, names_);
    MUSTER_TRY(request);
    return probe_plan{std::move(*request),
                      [check](const outbound::probes::report& got) {
                        const auto found = finding_of(*check, got);
                        if (!found)
                          return outcome::skipped;
                        return found->status == critical ? outcome::failure
                                                         : outcome::success;
                      }};
  }

  std::expected<probe_plan, opinion>
  plan_for_member(const check_key& key,
                  const std::string& definition) override {
    if (key.size() != 2)
      return std::unexpected(opinion::abstains);
    const auto current = with_.table_snapshot();
    const auto host = current ? current->find_host(key[0]) : nullptr;
    if (!host || !host->record)
      return std::unexpected(opinion::undecided);
    const auto check = host->checks.find(key[1]);
    const auto& address = host->record->address();
    if (check == host->checks.end()
        || definition_of(*check->second, address) != definition)
      return std::unexpected(opinion::undecided);
    auto plan = plan_of(check->second, address);
    if (!plan)
      return std::unexpected(opinion::abstains);
    return std::move(*plan);
  }

  bool owns(const check_key& key) const override {
    return schedule_.owns(key.at(0), key.at(1));
  }

  void enqueue(heartbeat_request one) {
    // A member's heartbeats are not forwarded again.
    if (waiting_.size() >= waiting_requests_max
        || (one.is_from_member && !schedule_.owns_heartbeats())) {
      one.done({});
      return;
    }
    waiting_.push_back(std::move(one));
    if (!std::exchange(is_serving_, true))
      spawn([this] { return serve_heartbeats(); });
  }

  /// One batch is in progress at a time, so batches grow with the load.
  boost::asio::awaitable<void> serve_heartbeats() {
    try {
      while (!waiting_.empty())
        co_await serve_batch(heartbeat_channel::batch_length(waiting_));
    } catch (const std::exception&) {
      is_serving_ = false;
      for (const auto& one : std::exchange(waiting_, {}))
        one.done({});
      throw;
    }
    is_serving_ = false;
  }

  boost::asio::awaitable<void> serve_batch(std::size_t requests) {
    pb::CatalogBatch all;
    for (std::size_t i = 0; i < requests; ++i)
      all.MergeFrom(waiting_[i].heartbeats);
    verdicts found;
    if (schedule_.owns_heartbeats())
      found = co_await confirm(all);
    else if (const auto owner = schedule_.heartbeat_owner(); owner.value != 0)
      found = co_await with_.send_heartbeats(owner, all.SerializeAsString());
    found.resize(static_cast<std::size_t>(all.changes_size()),
                 heartbeat_channel::unconfirmed);
    for (std::size_t next = 0; requests > 0; --requests) {
      const auto one = std::move(waiting_.front());
      waiting_.pop_front();
      const auto count =
          static_cast<std::size_t>(one.heartbeats.changes_size());
      one.done(found.substr(next, count));
      next += count;
    }
  }

  /// The barrier proves that this node still leads, and that its catalog has
  /// every change that was acknowledged before the heartbeats were sent.
  boost::asio::awaitable<verdicts> confirm(const pb::CatalogBatch& all) {
    const auto led = schedule_.led();
    if (!node().facts().standalone) {
      // The checks must not expire while their heartbeats wait here.
      for (const auto at = now(); const auto& each : all.changes())
        schedule_.renew(each.check_update(), at);
      const bool is_current = co_await with_.catch_up();
      if (!is_current)
        co_return verdicts{};
    }
    const auto current = with_.table_snapshot();
    if (!current || is_stopped() || leadership_of(node()) != led)
      co_return verdicts{};
    verdicts out;
    for (const auto at = now(); const auto& each : all.changes())
      out += changes_nothing(*current, each.check_update())
                     && schedule_.renew(each.check_update(), at)
                 ? heartbeat_channel::confirmed
                 : heartbeat_channel::unconfirmed;
    co_return out;
  }

  const runner_dependencies with_;
  const probing::networks allowed_;
  probing::name_cache names_{nullptr};
  schedule schedule_;
  std::deque<heartbeat_request> waiting_; ///< the first ones are in progress
  bool is_serving_ = false;
};

} // namespace

leadership leadership_of(const api::node& node) {
  if (node.facts().standalone)
    return {node.members()->self, 0};
  const auto group = node.group(partition_id{0});
  return {group.leader, group.term};
}

result<std::shared_ptr<frontend::check_runner>>
start_runner(runner_dependencies with) {
  auto allowed = probing::networks::parse(with.networks);
  MUSTER_TRY(allowed);
  // Reads the CAs from disk here, so that no probe does it on an I/O thread.
  (void)outbound::trust_store::of_system();
  auto out = std::make_shared<catalog_check_runner>(std::move(with),
                                                    std::move(*allowed));
  out->start();
  out->open_heartbeats();
  return out;
}

} // namespace muster::consul::checks
