#include "actors/runtime/node/store_recovery.hpp"

#include <chrono>
#include <optional>
#include <string>
#include <utility>

#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/api/errors.hpp"
#include "actors/core/base/backoff.hpp"
#include "actors/runtime/node/supervisor.hpp"

namespace muster::runtime {

namespace {

/// The actor's own retry timer.
struct try_stores {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::try_stores)

namespace muster::runtime {

namespace {

constexpr milliseconds longest_wait{2'000};

/// Returns the error for clients. The details are in the log.
error refusal_for(const error& why) {
  return {errc::unavailable,
          why.code == errc::resource_exhausted
              ? "this node cannot accept writes: its disk is full"
              : "this node cannot accept writes: its disk reports errors"};
}

api::replica_actor::behavior_type write_rejecter(const error& why) {
  return {
      [why](const api::propose&) -> caf::result<model::outcome> {
        return api::to_caf(why);
      },
      [why](const api::read_barrier&) -> caf::result<log_index> {
        return api::to_caf(why);
      },
  };
}

class store_recovery_state {
public:
  static inline const char* name = "store_keeper";

  explicit store_recovery_state(caf::event_based_actor* self) : self_(self) {}

  void start(store_recovery_deps parts) { parts_.emplace(std::move(parts)); }
  void on_stopped();
  void try_now();
  void end();

private:
  steady_time now() const { return parts_->time.steady(); }
  void tell_supervisor(auto what) {
    if (const auto to = parts_->handles.supervisor.load())
      self_->send(to, what);
  }
  void refuse(std::optional<error> why);

  caf::event_based_actor* self_;
  std::optional<store_recovery_deps> parts_;
  bool trying_ = false;
  steady_time stopped_at_{};
  std::string last_reason_;
  backoff delay_{longest_wait};
};

/// Starts a new refuser for the reason, or removes it if there is no reason.
void store_recovery_state::refuse(std::optional<error> why) {
  auto& cell = parts_->handles.write_rejecter;
  const auto old = cell.load();
  cell.store(why ? self_->system().spawn(write_rejecter, refusal_for(*why))
                 : api::replica_actor{});
  if (old)
    self_->send_exit(old, caf::exit_reason::user_shutdown);
}

void store_recovery_state::on_stopped() {
  const auto why = parts_->stores.failure();
  if (trying_ || !why)
    return;
  trying_ = true;
  stopped_at_ = now();
  last_reason_ = why->message;
  spdlog::critical("storage has stopped; this node refuses writes until the "
                   "disk is writable again: {}",
                   why->message);
  parts_->handles.figures.stores_stopped.set(1);
  refuse(why);
  tell_supervisor(stores_stopped{});
  self_->delayed_send(self_, delay_.died(now()), try_stores{});
}

void store_recovery_state::try_now() {
  delay_.started(now());
  const auto done = parts_->stores.recover();
  if (done) {
    trying_ = false;
    delay_.started(now());
    spdlog::warn(
        "storage works again after {} ms",
        std::chrono::duration_cast<milliseconds>(now() - stopped_at_).count());
    parts_->handles.figures.stores_stopped.set(0);
    tell_supervisor(stores_recovered{});
    refuse({});
    return;
  }
  const auto& why = done.error();
  if (std::exchange(last_reason_, why.message) != why.message)
    spdlog::error("cannot resume storage yet: {}", why.message);
  if (why.code == errc::data_loss || why.code == errc::failed_precondition) {
    if (parts_->lost)
      parts_->lost(why);
    return;
  }
  self_->delayed_send(self_, delay_.died(now()), try_stores{});
}

void store_recovery_state::end() {
  refuse({});
}

using store_recovery_ptr = caf::stateful_actor<store_recovery_state>*;

caf::behavior store_recovery(store_recovery_ptr self,
                             const store_recovery_deps& parts) {
  auto& s = self->state;
  s.start(parts);
  self->set_exit_handler([self, &s](const caf::exit_msg& m) {
    s.end();
    self->quit(m.reason);
  });
  return {
      [&s](store_stopped) { s.on_stopped(); },
      [&s](try_stores) { s.try_now(); },
  };
}

} // namespace

caf::actor spawn_store_recovery(caf::actor_system& system,
                                store_recovery_deps deps) {
  return system.spawn<caf::detached>(store_recovery, std::move(deps));
}

} // namespace muster::runtime
