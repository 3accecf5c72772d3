#include "actors/runtime/naming/instance_journal.hpp"

#include <algorithm>
#include <utility>

#include <caf/actor_system.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/node/context.hpp"

namespace muster::runtime {

namespace {

/// The actor's own timers: write the collected changes, and record liveness.
struct write_now {};
struct give_sign {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::write_now)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::give_sign)

namespace muster::runtime {

// -- notifications from services ----------------------------------------------

void shown_services::wake() const {
  if (const auto actor = writer.load())
    caf::anon_send(actor, write_journal{});
}

void shown_services::changed(const std::shared_ptr<api::service_slot>& slot) {
  if (!has_begun())
    return; // the actor starts by reading all services
  bool is_first = false;
  {
    const std::lock_guard lock(mutex_);
    is_first = changed_.empty();
    changed_.insert(slot);
  }
  if (is_first)
    wake();
}

void shown_services::begin() {
  if (!begun_.exchange(true))
    wake();
}

std::vector<std::shared_ptr<api::service_slot>> shown_services::take() {
  const std::lock_guard lock(mutex_);
  std::vector<std::shared_ptr<api::service_slot>> out(changed_.begin(),
                                                      changed_.end());
  changed_.clear();
  return out;
}

// -- startup ------------------------------------------------------------------

distro::remembered recall_instances(const journal_settings& settings,
                                    wall_time now) {
  if (!settings.file || settings.absence_max <= milliseconds{0})
    return {};
  auto found = distro::read_journal(*settings.file);
  const auto at = to_unix_ms(now);
  // If the clock was set back, the downtime is unknown and counts as 0.
  const milliseconds away{at > found.until ? at - found.until : 0};
  if (found.publications.empty())
    return found;
  const bool is_old = away > settings.absence_max;
  spdlog::info("{} {} registrations of ephemeral instances, saved {} s ago{}",
               is_old ? "discarded" : "restored", found.publications.size(),
               away.count() / 1'000,
               is_old ? ", which is longer than naming.restore-within" : "");
  if (is_old)
    found.publications.clear();
  return found;
}

void show_recalled(const distro::remembered& recalled,
                   api::service_directory& services, shown_services& shown) {
  shown.restored = distro::views_of(recalled.publications);
  for (const auto& view : shown.restored)
    services.insert(view->key)->publish(view);
}

// -- the actor ----------------------------------------------------------------

namespace {

using journal_impl =
    journal_actor::extend<caf::reacts_to<write_now>, caf::reacts_to<give_sign>>;

class journal_writer {
public:
  static constexpr const char* actor_name = "instance_journal";

  journal_writer(journal_impl::pointer self, node_context& context,
                 shown_services& shown, node_figures& figures)
      : self_(self), context_(context), shown_(shown), figures_(figures),
        journal_(*shown.settings.file, {}), wait_(shown.settings.write_after) {
    // Store the handle first, so that `wake` sees any `begin` or change that
    // happened while there was no actor to notify.
    shown_.writer.store(self_);
    wake();
  }
  journal_writer(const journal_writer&) = delete;
  journal_writer& operator=(const journal_writer&) = delete;
  /// The supervisor may have cleared the handle before this thread started. The
  /// actor system waits forever for a detached actor that is still referenced.
  ~journal_writer() { shown_.writer.store({}); }

  void wake();
  void write();
  void sign();
  void end() {
    if (begun_)
      write();
  }

private:
  void begin();
  void flush();
  void arm(milliseconds wait) {
    if (!std::exchange(armed_, true))
      self_->delayed_send(self_, wait, write_now{});
  }

  journal_impl::pointer self_;
  node_context& context_;
  shown_services& shown_;
  node_figures& figures_;
  distro::journal journal_;
  /// The current interval between writes.
  milliseconds wait_;
  steady_time written_at_{};
  bool begun_ = false;
  bool armed_ = false;
  bool failed_ = false;
};

void journal_writer::wake() {
  if (!shown_.has_begun())
    return;
  if (!std::exchange(begun_, true))
    begin();
  // The first change after an idle period is written immediately.
  const auto next = std::chrono::ceil<milliseconds>(written_at_ + wait_
                                                    - context_.time.steady());
  arm(std::max(next, milliseconds{1}));
}

/// The file is rewritten if this process did not restore its contents.
void journal_writer::begin() {
  shown_.opened(context_.serving.now());
  const auto restored = std::exchange(shown_.restored, {});
  if (restored.empty())
    journal_.start_over();
  for (const auto& view : restored) {
    journal_.found(view);
    // A service that ended before the node served has not reported that.
    if (!context_.services.find(view->key.view()))
      journal_.update(view->key, nullptr);
  }
  for (const auto& space : context_.services.spaces())
    for (const auto& slot : context_.services.in_space(space))
      journal_.update(slot->key(), slot->view());
  self_->delayed_send(self_, shown_.settings.sign_every, give_sign{});
}

void journal_writer::write() {
  armed_ = false;
  const auto began = context_.time.steady();
  for (const auto& each : shown_.take()) {
    // A removed service may have a successor with the same name.
    const auto slot = context_.services.find(each->key().view());
    journal_.update(each->key(), slot ? slot->view() : nullptr);
  }
  const auto compared = context_.time.steady() - began;
  flush();
  // Longer pauses merge more changes, but a crash loses those of one pause.
  constexpr milliseconds comparison_pause_max{500};
  wait_ = std::max(wait_, std::min(9 * compared, comparison_pause_max));
}

void journal_writer::flush() {
  const auto began = context_.time.steady();
  const auto done = journal_.flush(context_.time.wall());
  written_at_ = context_.time.steady();
  const auto took = std::chrono::ceil<milliseconds>(written_at_ - began);
  wait_ = std::max(shown_.settings.write_after, 9 * took);
  if (!done) {
    figures_.journal_failures.add();
    if (!std::exchange(failed_, true))
      spdlog::warn("cannot save ephemeral instances for the next start: {}",
                   done.error().message);
    arm(shown_.settings.retry_after);
  } else if (std::exchange(failed_, false)) {
    spdlog::info("saving ephemeral instances works again");
  }
}

/// Other nodes may remember clients that have since left, so a cluster node
/// records until when it was alive even if it has no instances.
void journal_writer::sign() {
  const auto every = shown_.settings.sign_every;
  if (!failed_ && (journal_.instances() > 0 || context_.distro)
      && context_.time.steady() - written_at_ >= every)
    flush();
  self_->delayed_send(self_, every, give_sign{});
}

journal_impl::behavior_type
run_journal(journal_impl::stateful_pointer<holder<journal_writer>> self,
            node_context* context, shown_services* shown,
            node_figures* figures) {
  auto& s = self->state.it.emplace(self, *context, *shown, *figures);
  drop_unexpected(self);
  self->set_exit_handler([self, &s](const caf::exit_msg& m) {
    s.end();
    self->quit(m.reason);
  });
  return {
      [&s](write_journal) { s.wake(); },
      [&s](write_now) { s.write(); },
      [&s](give_sign) { s.sign(); },
  };
}

} // namespace

journal_actor spawn_instance_journal(caf::actor_system& system,
                                     node_context& context,
                                     shown_services& shown,
                                     node_figures& stats) {
  return system.spawn<caf::detached>(run_journal, &context, &shown, &stats);
}

} // namespace muster::runtime
