#include "protocols/apis/admin/lock_jobs.hpp"

#include <atomic>
#include <cstdint>
#include <optional>
#include <utility>

#include "actors/core/model/lock/timers.hpp"
#include "protocols/base/metrics/metrics.hpp"
#include "protocols/frontend/store/locks.hpp"
#include "protocols/frontend/store/node_calls.hpp"

namespace muster::admin {

namespace {

using model::lock_domain;
using shared_lock_count = std::shared_ptr<std::atomic<std::uint64_t>>;

/// How late a lock may expire. Also batches the reads of new locks.
constexpr milliseconds lock_resolution{100};

common::awaitable<result<pb::Locks>> read_lock_rows(api::node& node,
                                                    const pb::LocksRead& what) {
  const auto meta = frontend::with_timeout(node);
  return frontend::read_locks({node, meta}, what, frontend::consistency::local);
}

class lock_expiry {
public:
  common::awaitable<bool> run(frontend::job_round& round) {
    auto& node = round.node();
    if (std::exchange(term_, round.term()) != round.term())
      timers_.restart();
    has_unread_ |= round.rows_changed();
    detect_outage(node);
    while (has_unread_) {
      pb::LocksRead what;
      what.set_limit(lock_domain::rows_max);
      what.set_after_version(timers_.last_seen_version());
      const auto page = co_await read_lock_rows(node, what);
      if (!page)
        co_return false;
      timers_.observe(*page, node.time().steady());
      has_unread_ = page->rows_size() == int{lock_domain::rows_max};
    }
    while (auto sweep = next_sweep(node)) {
      const auto done = co_await round.propose(std::move(*sweep));
      if (!done)
        co_return false;
      timers_.swept();
    }
    // Outage detection needs regular rounds for as long as timers run.
    if (has_unread_ || !timers_.is_idle())
      round.wake_after(lock_resolution);
    co_return true;
  }

private:
  void detect_outage(const api::node& node) {
    has_unread_ |= timers_.restart_after_outage(node.time().steady());
  }

  std::optional<frontend::proposal> next_sweep(const api::node& node) {
    detect_outage(node);
    const auto sweep = timers_.due(node.time().steady());
    if (!sweep)
      return std::nullopt;
    return frontend::packed(node, frontend::lock_partition, lock_domain::number,
                            *sweep);
  }

  model::lock_timers timers_;
  std::uint64_t term_ = 0;
  bool has_unread_ = false;
};

common::awaitable<bool> count_locks(api::node& node, shared_lock_count held) {
  const pb::LocksRead what;
  const auto found = co_await read_lock_rows(node, what);
  if (found)
    *held = found->held();
  co_return found.has_value();
}

api::job_spec lock_job_spec(const char* name, jobs::scope scope) {
  return {.name = name,
          .scope = scope,
          .partition = frontend::lock_partition,
          .tables = {lock_domain::locks},
          // Longer pauses between retries would count as an outage.
          .timing = {.spacing = lock_resolution,
                     .retry_min = lock_resolution,
                     .retry_max = lock_resolution}};
}

struct lock_jobs {
  explicit lock_jobs(frontend::job_context context)
      : expiry(context, lock_job_spec("lock-expiry", jobs::scope::leader)),
        count(context, lock_job_spec("lock-count", jobs::scope::every_node)) {}

  frontend::job expiry, count;
};

} // namespace

std::shared_ptr<const void> start_lock_jobs(frontend::job_context context,
                                            common::metrics_registry& metrics) {
  const auto held = std::make_shared<std::atomic<std::uint64_t>>(0);
  metrics.add_value("muster_locks", "Locks currently held in the cluster",
                    "gauge", [held] { return static_cast<double>(*held); });
  frontend::add_lock_metrics(metrics);
  auto out = std::make_shared<lock_jobs>(context);
  out->expiry.start(
      [state = std::make_shared<lock_expiry>()](frontend::job_round& round) {
        return state->run(round);
      });
  out->count.start([held](frontend::job_round& round) {
    return count_locks(round.node(), held);
  });
  return out;
}

} // namespace muster::admin
