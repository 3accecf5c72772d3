#include "protocols/apis/changes/rollout_job.hpp"

#include <algorithm>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/core/audit/text.hpp"
#include "actors/core/model/changes/domain.hpp"
#include "actors/core/model/changes/stages.hpp"
#include "protocols/base/async/offload.hpp"
#include "protocols/base/async/run_all.hpp"
#include "protocols/frontend/store/rollout_readers.hpp"

namespace muster::changes {

using boost::asio::awaitable;

namespace {
namespace stepping {

using frontend::consistency;
using model::change_domain;
using pb::rollouts::Step;

/// Longer than a stage waits for its clients.
constexpr std::chrono::minutes sweep_interval{10};
constexpr std::size_t sampled_at_once = 16;

Step step_of(Step::Kind kind, const char* reason) {
  Step out;
  out.set_kind(kind);
  out.set_reason(reason);
  return out;
}

common::warning paused_warning(const std::string& id,
                               const pb::changes::Change& row) {
  return {"rollout_paused", "the rollout of the change " + id + " in "
                                + model::policies::scope_in_words(
                                    model::changes::scope_of(row.target()))
                                + " is paused; see `musterctl change show " + id
                                + '`'};
}

} // namespace stepping
} // namespace

rollout_job::rollout_job(frontend::job_context context,
                         std::shared_ptr<const rollout_observer> observer,
                         milliseconds interval)
    : observer_(std::move(observer)), interval_(interval),
      // The start of a proposal's rollout is reported only in the second table.
      job_(context, {.name = "rollouts",
                     .tables = {model::changes::running_index::id,
                                model::changes::maintenance_table_id}}) {}

void rollout_job::start() {
  job_.start([self = shared_from_this()](frontend::job_round& round) {
    return self->run_round(round);
  });
}

void rollout_job::add_warnings(std::vector<common::warning>& to) const {
  if (job_.leads())
    std::ranges::copy(summary_.load().paused, std::back_inserter(to));
}

void rollout_job::add_metrics(common::metric_list& to) const {
  const auto now = job_.leads() ? summary_.load() : summary{};
  for (const auto& [state, count] : {std::pair{"running", now.running},
                                     std::pair{"paused", now.paused.size()}})
    to.gauge("muster_rollouts", "Staged rollouts that this node directs",
             static_cast<double>(count), {{"state", state}});
  for (const auto& [outcome, count] :
       {std::pair{"completed", completed_.load()},
        std::pair{"rolled_back", rolled_back_.load()}})
    to.counter("muster_rollouts_ended_total",
               "Staged rollouts that this node has ended by their evidence",
               static_cast<double>(count), {{"result", outcome}});
}

async<void> rollout_job::read_partition(frontend::job_round& round,
                                        std::uint64_t partition) {
  using namespace stepping;
  pb::changes::Read query;
  query.set_rollouts(true);
  const frontend::store client(round, partition_id{partition});
  auto found =
      co_await client.read<change_domain>(query, consistency::linearizable);
  if (!found)
    unread_.insert(partition);
  MUSTER_CO_TRY(found);
  unread_.erase(partition);
  std::erase_if(rollouts_, [&](const auto& entry) {
    return entry.first.partition == partition
           && std::ranges::count(found->changes(), entry.first.number,
                                 &pb::changes::Change::id)
                  == 0;
  });
  for (auto& row : *found->mutable_changes()) {
    auto& one = rollouts_
                    .try_emplace({row.id(), partition},
                                 followed{rollout::controller(interval_)})
                    .first->second;
    one.is_outdated = std::ranges::count(found->outdated(), row.id()) != 0;
    one.row = std::move(row);
  }
  co_return result<void>{};
}

async<void> rollout_job::read_epoch(frontend::job_round& round) {
  pb::changes::Operation command;
  command.set_epoch(true);
  const frontend::store first(round, partition_id{0});
  const auto done = co_await first.write<model::change_domain>(command);
  MUSTER_CO_TRY(done);
  epoch_ = done->id;
  co_return result<void>{};
}

async<pb::rollouts::Step> rollout_job::decide(frontend::job_round& round,
                                              change_id id, followed& one) {
  using namespace stepping;
  const auto& progress = one.row.progress();
  if (one.is_outdated)
    co_return step_of(Step::EXPIRE, "the config, or the policy's approvers or "
                                    "stages, have changed since the request");
  // The roster is that of the original cluster, so it proves nothing here.
  if (progress.epoch() != 0 && progress.epoch() != epoch_) {
    if (progress.is_paused_by_job())
      co_return Step{};
    co_return step_of(Step::PAUSE, "the data was restored or recovered");
  }
  if (progress.stage() != 0 && progress.roster() != one.roster_number) {
    pb::changes::Read query;
    query.set_roster(id.number);
    const frontend::store client(round, partition_id{id.partition});
    auto found =
        co_await client.read<change_domain>(query, consistency::linearizable);
    MUSTER_CO_TRY(found);
    one.roster = std::move(*found->mutable_roster());
  }
  one.roster_number = progress.roster();
  const rollout::rollout_state state{
      one.row.rollout(),
      model::changes::seed_of(one.row, partition_id{id.partition}), progress,
      one.roster, one.row.target().name()};
  const auto seen = co_await observer_->observe(state, round.stop_token());
  MUSTER_CO_TRY(seen);
  const auto now = round.node().time().steady();
  std::function<result<Step>()> task = [&]() -> result<Step> {
    return one.controller.decide(state, *seen, now);
  };
  co_return co_await common::run_on_worker(std::move(task));
}

async<void> rollout_job::advance(frontend::job_round& round, change_id id,
                                 followed& one) {
  using namespace stepping;
  const auto& progress = one.row.progress();
  one.due = round.node().time().steady() + interval_;
  auto step = co_await decide(round, id, one);
  MUSTER_CO_TRY(step);
  const auto kind = step->kind();
  if (kind == Step::REPORT
      && (!step->has_evidence()
          || to_bytes(step->evidence()) == to_bytes(progress.evidence())))
    co_return result<void>{};
  step->set_if_revision(progress.revision());
  step->set_epoch(epoch_);
  pb::changes::Operation command;
  *command.mutable_target() = one.row.target();
  command.set_gray(one.row.gray());
  command.mutable_rollout()->set_change(id.number);
  // A step can hold a roster of megabytes.
  const auto& sent = *command.mutable_rollout()->mutable_step() =
      std::move(*step);
  const frontend::store client(round, partition_id{id.partition});
  const auto written = co_await client.write<change_domain>(command);
  auto row = frontend::decode_outcome<pb::changes::Change>(written);
  const auto name = model::changes::id_text(id);
  if (!row && row.error().code != errc::aborted)
    spdlog::warn("change {}: the rollout cannot go on: {}", name,
                 row.error().message);
  MUSTER_CO_TRY(row);
  one.row = std::move(*row);
  completed_ += one.row.status() == pb::changes::Change::EXECUTED ? 1 : 0;
  rolled_back_ += one.row.is_rolled_back() ? 1 : 0;
  if (kind != Step::REPORT && kind != Step::CALL_ROLL)
    spdlog::info("change {} is {}{}{}", name,
                 model::changes::state_name(one.row),
                 sent.reason().empty() ? "" : ": ", audit::clip(sent.reason()));
  co_return result<void>{};
}

void rollout_job::summarize(frontend::job_round& round) {
  std::erase_if(rollouts_, [](const auto& entry) {
    return !model::changes::is_running(entry.second.row);
  });
  const auto now = round.node().time().steady();
  summary out;
  for (const auto& [id, one] : rollouts_) {
    if (!unread_.contains(id.partition))
      round.wake_after(std::chrono::ceil<milliseconds>(
          std::max(one.due - now, steady_time::duration{})));
    if (one.row.progress().state() == pb::rollouts::Progress::PAUSED)
      out.paused.push_back(
          stepping::paused_warning(model::changes::id_text(id), one.row));
    else
      ++out.running;
  }
  if (!unread_.empty())
    round.wake_after(interval_);
  summary_.store(std::move(out));
}

awaitable<bool> rollout_job::run_round(frontend::job_round& round) {
  using namespace stepping;
  auto& node = round.node();
  const auto now = node.time().steady();
  const bool sweeps = now >= next_sweep_;
  if (sweeps) {
    next_sweep_ = now + sweep_interval;
    frontend::forget_old_readers();
  }
  round.wake_after(std::chrono::ceil<milliseconds>(next_sweep_ - now));
  const auto term = job_.leads() ? node.group(partition_id{0}).term + 1 : 0;
  const bool is_new_term = std::exchange(term_, term) != term;
  if (is_new_term) {
    rollouts_.clear();
    summary_.store({});
  }
  if (term == 0)
    co_return true;
  if (is_new_term || sweeps || round.rows_changed())
    for (std::uint64_t at = 0; at <= node.facts().partitions; ++at)
      unread_.insert(at);
  // Older members do not know the query.
  if (!frontend::is_upgrade_complete(node, change_domain::command_set)) {
    round.wake_after(interval_);
    co_return true;
  }
  for (const auto& entry : rollouts_)
    unread_.insert(entry.first.partition);
  const std::vector partitions(unread_.begin(), unread_.end());
  const common::numbered_step read = [&](std::size_t at) {
    return read_partition(round, partitions[at]);
  };
  co_await common::run_all(partitions.size(), read);
  if (!rollouts_.empty() && epoch_ == 0) {
    const auto found = co_await read_epoch(round);
    if (!found)
      co_return false;
  }
  std::vector<std::pair<const change_id, followed>*> due;
  for (auto& entry : rollouts_)
    if (!unread_.contains(entry.first.partition)
        && entry.second.due <= node.time().steady())
      due.push_back(&entry);
  const common::numbered_step sample = [&](std::size_t at) -> async<void> {
    // A failure must not delay the others, and the next sample tries again.
    std::ignore = co_await advance(round, due[at]->first, due[at]->second);
    co_return result<void>{};
  };
  std::ignore =
      co_await common::run_limited(due.size(), sampled_at_once, sample);
  summarize(round);
  co_return true;
}

} // namespace muster::changes
