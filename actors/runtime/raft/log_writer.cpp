#include <memory>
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
  std::unique_ptr<api::actor_runner> runner;
};

using log_writer_ptr = log_writer_impl::stateful_pointer<log_writer_state>;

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

void flush(log_writer_ptr self, raft::log_store& logs, node_figures& figures) {
  if (self->state.batches.empty())
    return;
  auto batches = std::exchange(self->state.batches, {});
  auto notices = std::exchange(self->state.notices, {});
  auto traced = spans_of(batches);
  if (const auto done = logs.append(batches); !done) {
    for (auto& each : traced)
      each.fail(done.error().code);
    spdlog::critical(
        "cannot write the Raft log; stopping this node's replicas: {}",
        done.error().message);
    self->quit(caf::exit_reason::unhandled_exception);
    return;
  }
  traced.clear();
  figures.log_syncs.add();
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

log_writer_impl::behavior_type
log_writer(log_writer_ptr self, raft::log_store* logs, node_figures* figures) {
  self->state.runner = api::make_runner(self->system());
  return {
      [=](const append_log& m) {
        auto& s = self->state;
        if (s.batches.empty())
          self->send(self, flush_log{});
        s.batches.push_back(m.batch);
        s.notices.push_back(
            {caf::actor_cast<caf::actor>(self->current_sender()), m.write});
      },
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
                                  raft::log_store& logs, node_figures& stats) {
  return system.spawn<caf::detached>(log_writer, &logs, &stats);
}

} // namespace muster::runtime
