#include <chrono>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <caf/exit_reason.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/actor_runner.hpp"
#include "actors/api/errors.hpp"
#include "actors/runtime/raft/log_writer.hpp"
#include "actors/runtime/scheduler/woken_after_burst.hpp"
#include "actors/support/trace/commands.hpp"

namespace muster::runtime {

namespace {

/// A message to self: write the collected batches. It is queued behind
/// everything that was in the mailbox at the first append, so one sync covers
/// all of that.
struct flush_log {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::flush_log)

namespace muster::runtime {

namespace {

using log_writer_impl = log_writer_actor::extend<caf::reacts_to<flush_log>>;

struct log_writer_state {
  static inline const char* name = "log_writer";

  struct notice {
    caf::actor replica;
    std::uint64_t write;
  };
  std::vector<raft::append_batch> batches;
  std::vector<notice> notices;
  /// When the first write that is due was queued.
  std::optional<steady_time> oldest;
  std::unique_ptr<api::actor_runner> runner;
};

using log_writer_ptr = scheduling::woken_after_burst<
    log_writer_impl::stateful_base<log_writer_state>>*;

/// Starts one span per sampled command, although all share one sync.
std::vector<trace::span> spans_of(const std::vector<raft::append_batch>& all) {
  std::vector<trace::span> out;
  if (!trace::is_on())
    return out;
  for (const auto& batch : all)
    for (const auto& each : batch.entries)
      if (each.kind == raft::entry_kind::command)
        if (trace::span one{trace::context_of_entry(*each.payload), "log sync"})
          out.push_back(std::move(one));
  return out;
}

void flush_later(log_writer_ptr self, steady_time queued) {
  if (self->state.oldest)
    return;
  self->state.oldest = queued;
  self->send(self, flush_log{});
}

result<void> append_measured(raft::log_store& logs,
                             const std::vector<raft::append_batch>& batches,
                             steady_time queued, node_figures& figures) {
  figures.unsynced_since.set(
      static_cast<std::uint64_t>(queued.time_since_epoch().count()));
  const auto began = std::chrono::steady_clock::now();
  auto done = logs.append(batches);
  figures.log_sync_durations.add(
      std::chrono::duration_cast<std::chrono::microseconds>(
          std::chrono::steady_clock::now() - began));
  figures.unsynced_since.set(0);
  return done;
}

void flush(log_writer_ptr self, raft::log_store& logs, node_figures& figures) {
  const auto oldest = std::exchange(self->state.oldest, std::nullopt);
  if (!oldest)
    return;
  figures.log_writer_mailbox.set(self->state.batches.size());
  auto batches = std::exchange(self->state.batches, {});
  auto notices = std::exchange(self->state.notices, {});
  auto traced = spans_of(batches);
  if (const auto done = append_measured(logs, batches, *oldest, figures);
      !done) {
    for (auto& each : traced)
      each.fail(done.error().code);
    spdlog::critical(
        "cannot write the Raft log; stopping this node's replicas: {}",
        done.error().message);
    self->quit(caf::exit_reason::unhandled_exception);
    return;
  }
  traced.clear();
  figures.log_syncs.add(batches.empty() ? 0 : 1);
  for (const auto& batch : batches)
    figures.log_entries.add(batch.entries.size());
  api::send_and_run(*self->state.runner, [&notices] {
    for (auto& n : notices)
      caf::anon_send<caf::message_priority::high>(n.replica,
                                                  log_written{n.write});
  });
}

/// Runs after the earlier appends. If the store rejects the change as not
/// fitting its log, the writer continues. Any other error is handled like a
/// failed append.
template <class F>
caf::result<api::done> change(log_writer_ptr self, F&& f, raft::log_store& logs,
                              node_figures& figures) {
  flush(self, logs, figures);
  const result<void> done = f();
  if (done)
    return api::done{};
  if (done.error().code != errc::invalid_argument) {
    spdlog::critical(
        "cannot write the Raft log; stopping this node's replicas: {}",
        done.error().message);
    self->quit(caf::exit_reason::unhandled_exception);
  }
  return api::to_caf(done.error());
}

log_writer_impl::behavior_type log_writer(log_writer_ptr self,
                                          raft::log_store* logs,
                                          node_figures* figures,
                                          const clock* time) {
  self->state.runner = api::make_runner(self->system(), api::other_work::brief);
  return {
      [=](const append_log& m) {
        auto& s = self->state;
        flush_later(self, m.queued);
        s.batches.push_back(m.batch);
        s.notices.push_back(
            {caf::actor_cast<caf::actor>(self->current_sender()), m.write});
      },
      [=](probe_log) { flush_later(self, time->steady()); },
      [=](const load_group& m) -> caf::result<raft::stored_group> {
        auto found = logs->load(m.partition);
        if (!found)
          return api::to_caf(found.error());
        return std::move(*found);
      },
      [=](const give_up_log& m) {
        return change(
            self,
            [&] {
              return m.disowned ? logs->discard(m.partition, m.removal_permit)
                                : logs->give_up(m.partition, m.removal_permit);
            },
            *logs, *figures);
      },
      [=](const begin_new_log& m) {
        return change(
            self, [&] { return logs->begin_anew(m.partition); }, *logs,
            *figures);
      },
      [=](const flush_log&) { flush(self, *logs, *figures); },
  };
}

} // namespace

log_writer_actor spawn_log_writer(caf::actor_system& system,
                                  raft::log_store& logs, node_figures& stats,
                                  const clock& time) {
  return system.spawn<caf::detached>(log_writer, &logs, &stats, &time);
}

} // namespace muster::runtime
