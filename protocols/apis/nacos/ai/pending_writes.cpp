#include "protocols/apis/nacos/ai/pending_writes.hpp"

#include <cstdint>
#include <string>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/model/ai/domain.hpp"
#include "protocols/apis/nacos/ai/store.hpp"
#include "protocols/frontend/store/store.hpp"

namespace muster::nacos::ai {

namespace {

/// Changes to entries wake the job. Plain config writes do not, so it also runs
/// this often, and then reads the configs of partitions without the index.
constexpr milliseconds pending_scan_interval{60'000};
/// The pause after a failure.
constexpr milliseconds pending_retry_interval{5'000};
/// Younger changes are left to their writers. Writes to services carry no
/// revision, so a second writer could repeat one after the client's next
/// change.
constexpr milliseconds writer_grace{2'000};

/// The state of the job. Only its rounds use it.
class pending_writes {
public:
  awaitable<bool> run(frontend::job_round& round) {
    auto& node = round.node();
    const bool scans = node.time().steady() >= next_scan_;
    has_skipped_ = has_failed_ = false;
    bool has_read_all = true;
    for (std::uint64_t p = 1; p <= node.facts().partitions; ++p) {
      const partition_id partition{p};
      const bool has_read = co_await finish_all(round, partition, scans);
      has_read_all = has_read_all && has_read;
    }
    if (has_skipped_)
      round.wake_after(writer_grace);
    else if (scans && has_read_all)
      next_scan_ = node.time().steady() + pending_scan_interval;
    else if (!scans)
      round.wake_after(next_scan_ - node.time().steady());
    co_return has_read_all && !has_failed_;
  }

private:
  /// Returns whether the partition could be read.
  awaitable<bool> finish_all(const frontend::job_round& round,
                             partition_id partition, bool scans) {
    const frontend::store entries(round, partition);
    pb::AiQuery wanted;
    wanted.mutable_pending()->set_may_scan(scans);
    while (!round.is_superseded()) {
      const auto found = co_await entries.read<model::ai_domain>(
          wanted, frontend::consistency::local);
      if (!found)
        co_return false;
      for (const auto& one : found->pending())
        if (!round.is_superseded())
          co_await finish_one(round.node(), one);
      if (found->next().empty())
        break;
      wanted.mutable_pending()->set_from(found->next());
    }
    co_return true;
  }

  /// The history shows the author of the change. A failure does not keep the
  /// job from other entries.
  awaitable<void> finish_one(api::node& node, const pb::AiPendingEntry& one) {
    const auto& key = one.key();
    const auto* kind = model::ai::layout_of(key.group(), key.data_id());
    const auto now_ms = to_unix_ms(node.time().wall());
    // A time far in the future must not postpone the entry forever.
    const auto age_ms = now_ms > one.time_ms() ? now_ms - one.time_ms()
                                               : one.time_ms() - now_ms;
    const bool is_young = std::cmp_less(age_ms, writer_grace.count());
    has_skipped_ = has_skipped_ || is_young;
    if (!kind || is_young)
      co_return;
    auto author = std::make_shared<access::principal>();
    author->name = one.user();
    const access::caller who{.who = std::move(author), .from = one.source_ip()};
    const request_rules rules;
    const auto meta = frontend::with_timeout(node);
    const session s{{node, meta}, rules, who, key.namespace_id()};
    const auto stem = model::ai::stem_in(*kind, key.data_id());
    try {
      co_await open_entry(s, *kind, stem);
    } catch (const rejection& why) {
      if (!std::exchange(has_failed_, true)
          && std::exchange(last_logged_, key.data_id()) != key.data_id())
        spdlog::warn("cannot finish the pending writes of config {} in group "
                     "{} of namespace {}: {}; retrying",
                     key.data_id(), key.group(), key.namespace_id(),
                     why.cause.message);
    }
  }

  steady_time next_scan_{};
  bool has_skipped_ = false; ///< in this round
  bool has_failed_ = false;  ///< in this round
  std::string last_logged_;
};

} // namespace

std::unique_ptr<frontend::job>
start_pending_writes(frontend::job_context context) {
  auto out = std::make_unique<frontend::job>(
      context, api::job_spec{.name = "ai-pending-writes",
                             .scope = jobs::scope::leader,
                             .wakes_on_any_leadership = true,
                             .tables = {model::ai::pending_table_id},
                             .timing = {.interval = pending_scan_interval,
                                        .spacing = writer_grace,
                                        .retry_max = pending_retry_interval}});
  out->start([state = std::make_shared<pending_writes>()](
                 frontend::job_round& round) { return state->run(round); });
  return out;
}

} // namespace muster::nacos::ai
