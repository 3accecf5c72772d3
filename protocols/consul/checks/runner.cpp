#include "protocols/consul/checks/runner.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "actors/api/node.hpp"
#include "actors/core/model/catalog/tables.hpp"
#include "actors/trace/propagation.hpp"
#include "actors/trace/span.hpp"
#include "protocols/consul/checks/probe.hpp"
#include "protocols/consul/checks/schedule.hpp"

namespace muster::consul::checks {

namespace {

/// The catalog snapshot lags slightly behind its rows.
constexpr milliseconds snapshot_delay{50};

muster::catalog::check_ptr with_traceparent(const pb::CheckRecord& check,
                                            const trace_context& context) {
  auto out = std::make_shared<pb::CheckRecord>(check);
  auto& header = *out->mutable_probe()->add_headers();
  header.set_name("traceparent");
  header.set_value(trace::format_traceparent(context));
  return out;
}

class catalog_check_runner final : public frontend::check_runner {
public:
  /// The index table changes with every registration, but not with heartbeats.
  /// Those are picked up by the periodic steps that detect pauses.
  catalog_check_runner(runner_dependencies with, probing::networks allowed)
      : check_runner(with.jobs, "consul-checks",
                     {model::catalog::index_table::id}),
        with_(std::move(with)), allowed_(std::move(allowed)) {}

private:
  step_result step(step_input input) override {
    // Read before the time, so that no renewal is dated too early. Without a
    // snapshot all timers restart.
    auto table_snapshot = input.had_outage ? nullptr : with_.table_snapshot();
    const bool awaits_snapshot = input.rows_changed || !table_snapshot;
    const auto at = now();
    auto due = schedule_.step(std::move(table_snapshot), with_.members(), at,
                              node().time().wall());
    if (!due.changes.empty())
      with_.propose(due.changes);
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
    auto request = request_of(*check, order.host_address, allowed_, names_);
    std::optional<finding> found;
    if (request) {
      const auto got = co_await probe(std::move(*request));
      found = finding_of(*check, got);
    } else {
      found = finding{critical, request.error().message};
    }
    if (!found || found->status == critical)
      traced.fail(found ? "critical" : "not_run");
    traced.end();
    schedule_.found(order.ticket, std::move(found), now());
  }

  const runner_dependencies with_;
  const probing::networks allowed_;
  probing::name_cache names_{nullptr};
  schedule schedule_;
};

} // namespace

result<std::shared_ptr<frontend::check_runner>>
start_runner(runner_dependencies with) {
  auto allowed = probing::networks::parse(with.networks);
  if (!allowed)
    return std::unexpected(allowed.error());
  // Reads the CAs from disk here, so that no probe does it on an I/O thread.
  (void)outbound::trust_store::of_system();
  auto out = std::make_shared<catalog_check_runner>(std::move(with),
                                                    std::move(*allowed));
  out->start();
  return out;
}

} // namespace muster::consul::checks
