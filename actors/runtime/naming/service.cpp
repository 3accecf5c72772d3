#include "actors/runtime/naming/service.hpp"

#include <algorithm>
#include <utility>
#include <variant>

#include <caf/actor_system.hpp>

#include "actors/api/naming_pauses.hpp"
#include "actors/runtime/base/key_text.hpp"
#include "actors/runtime/base/shared_behavior.hpp"
#include "actors/runtime/naming/instance_journal.hpp"
#include "actors/runtime/naming/service_actor.hpp"
#include "actors/runtime/scheduler/scheduler.hpp"
#include "actors/runtime/watch/memory_events.hpp"

namespace muster::runtime {

/// Ticks closer together than this are merged into one.
constexpr milliseconds service_tick_min{500};
/// While expiry is held, clients stay overdue and would cause a tick each time.
constexpr milliseconds held_tick_min{2'000};

static bool holds_expiry(const distro_share* of) {
  return of != nullptr && of->holds_expiry;
}

service::service(service_impl::pointer self, service_dependencies deps)
    : self_(self), parts_(std::move(deps)),
      core_(api::shared_key(parts_.slot), rules().service, now(),
            sharing() ? &sharing()->sharing : nullptr),
      monitored_(self), watchers_(rules()),
      early_(parts_.node.shown
             && parts_.node.shown->open_since() == shown_services::not_yet) {
  core_.take_over(*parts_.slot->view(), now());
  load();
}

/// Ending a monitor walks through all of its target's. When the node stops,
/// that would take time in the square of a connection's services.
service::~service() {
  if (parts_.node.draining)
    monitored_.abandon();
  else
    for (const auto& [owner, id] : owners_)
      self_->demonitor(owner);
}

// -- requests -----------------------------------------------------------------

void service::handle(const api::publish_instances& m, reply to) {
  if (const auto node = m.owner ? std::nullopt : elsewhere(m)) {
    using what = distro::client_call::what;
    call<api::done>(*node, m, {what::publish, {}, m.client_id, 0, m.instances},
                    std::move(to));
    return;
  }
  const auto kind =
      m.owner ? naming::client_kind::stream : naming::client_kind::heart_beat;
  if (auto ok = core_.publish(m.client_id, kind, m.instances, now()); !ok) {
    if (m.owner)
      caf::anon_send(m.owner,
                     api::publish_refused{core_.key(), m.instances,
                                          core_.published_by(m.client_id)});
    to.fail(ok.error());
    return;
  }
  if (m.owner && owners_.add(m.owner.address(), m.client_id))
    self_->monitor(m.owner);
  spdlog::debug("client {} has {} instances in {}", m.client_id.view(),
                m.instances.size(), core_.key());
  respond_when_visible(std::move(to), api::done{});
}

void service::handle(const api::retract_instances& m, reply to) {
  if (const auto node = elsewhere(m)) {
    using what = distro::client_call::what;
    call<api::done>(*node, m, {what::retract, {}, m.client_id, 0, {}},
                    std::move(to));
    return;
  }
  core_.retract(m.client_id, now());
  // The removal of an unknown client changes no view, so no flush sends it.
  if (!core_.dirty())
    notify_other_nodes();
  spdlog::debug("client {} has no instances in {}", m.client_id, core_.key());
  respond_when_visible(std::move(to), api::done{});
}

void service::handle(const api::beat_instance& m, reply to) {
  if (const auto node = elsewhere(m)) {
    using what = distro::client_call::what;
    distro::client_call beat{what::beat, {}, m.client_id, 0, {}};
    if (m.full)
      beat.instances.push_back(m.full);
    call<api::beat_answer>(*node, m, std::move(beat), std::move(to));
    return;
  }
  const auto beat = core_.beat(m.client_id, m.full, now());
  if (!beat)
    to.fail(beat.error());
  else
    respond_when_visible(std::move(to),
                         api::beat_answer{beat->known, beat->interval},
                         core_.dirty());
}

void service::handle(const api::change_service& m, reply to) {
  if (auto record =
          sharing() ? naming::record_to_remove(core_, m.command) : nullptr) {
    propose(std::move(record), durable_.edit().others, std::move(to),
            trace::with_context(m.command, m.meta.trace));
    return;
  }
  auto next = naming::prepare_change(core_, m.command, now());
  if (auto* decided = std::get_if<naming::decided>(&next)) {
    respond_when_visible(std::move(to), std::move(*decided));
    return;
  }
  auto command = std::get<naming::command_ptr>(std::move(next));
  auto& counts = durable_.edit();
  auto& in_progress =
      naming::fixes_kind(*command) ? counts.fixing : counts.others;
  propose(trace::with_context(std::move(command), m.meta.trace), in_progress,
          std::move(to));
}

void service::handle(const api::watch_service& m, reply to) {
  if (const auto ok = watchers_.add(m, parts_.node.time.steady()); !ok) {
    to.fail(ok.error());
    return;
  }
  arm_push();
  monitored_.add(m.who.target);
  core_.set_watched(true, now());
  to.deliver(parts_.slot->view());
}

void service::handle(const api::unwatch_service& m, reply to) {
  watchers_.remove(m.who);
  core_.set_watched(!watchers_.empty(), now());
  schedule();
  to.deliver(api::done{});
}

void service::on_down(const caf::down_msg& m) {
  monitored_.gone(m.source);
  if (m.source == parts_.parent.address()) {
    self_->quit(); // the node stops: nobody needs this any more
    return;
  }
  // A client that ends now must not count as one of the previous process.
  if (early_)
    await_clients();
  // When this node stops, its clients connect to others or to its next process:
  // it is not said that they ended.
  if (const auto client_id = owners_.take(m.source);
      client_id && m.reason != caf::exit_reason::user_shutdown)
    core_.disconnect(*client_id, now());
  if (const auto target = caf::actor_cast<caf::actor>(m.source))
    watchers_.drop(target);
  core_.set_watched(!watchers_.empty(), now());
  changed();
}

// -- views --------------------------------------------------------------------

void service::changed() {
  if (core_.dirty() && !flush_sent_) {
    flush_sent_ = true;
    self_->send(self_, flush_view{});
  } else {
    schedule();
  }
}

void service::flush() {
  flush_sent_ = false;
  if (core_.dirty()) {
    parts_.slot->publish(core_.publish_view(parts_.node.time.wall()));
    if (parts_.node.shown)
      parts_.node.shown->changed(parts_.slot);
    notify_catalog(parts_.node, core_.key(), causes_->view, notified_round_);
    report_view(parts_.node, core_.key());
    notify_other_nodes();
    watchers_.outdate();
    arm_push();
    if (!watchers_.empty() && causes_->view.is_sampled())
      causes_.edit().push = causes_->view;
  }
  if (causes_->push.is_sampled())
    causes_.edit() = {{}, causes_->push, {}};
  else
    causes_.reset();
  for (auto& owed : std::exchange(deferred_responses_, {}))
    deliver_when_visible(parts_.node, core_.key(), std::move(owed));
  if (!durable_->until_shown.empty())
    durable_.edit().until_shown.clear();
  report_presence();
  schedule();
}

void service::report_presence() {
  if (present_ == core_.has_hosts())
    return;
  present_ = core_.has_hosts();
  self_->send(parts_.parent, service_presence{parts_.slot, *present_});
}

void service::arm_push() {
  if (!watchers_.needs_push() || std::exchange(push_armed_, true))
    return;
  const auto least =
      watchers_.is_paced() ? watch::paced_view_period : milliseconds{0};
  self_->delayed_send(self_, std::max(rules().push_merge, least), push_view{});
}

void service::push() {
  if (api::naming_paused().pushes) {
    watchers_.outdate();
    self_->delayed_send(self_, service_tick_min, push_view{});
    return;
  }
  push_armed_ = false;
  api::service_fired event{{}, parts_.slot->view()};
  event.traced =
      trace::push_span(causes_->push, "push service", watchers_.size());
  if (causes_.is_allocated())
    causes_.edit().push = {};
  if (watchers_.push(std::move(event), parts_.node.time.steady()))
    push_more_now();
}

void service::push_more_now() {
  const auto pause = watchers_.step(parts_.node.time.steady());
  if (!pause)
    arm_push();
  else if (*pause == milliseconds{0})
    self_->send(self_, push_more{});
  else
    self_->delayed_send(self_, *pause, push_more{});
}

// -- other nodes --------------------------------------------------------------

template <class M>
std::optional<node_id> service::elsewhere(const M& m) const {
  if (!sharing() || m.here || !naming::lives_by_beats(m.client_id))
    return std::nullopt;
  const auto ring = sharing()->ring.load();
  if (!ring)
    return std::nullopt;
  const auto node = ring->responsible(m.client_id);
  return node == ring->self() ? std::nullopt : std::optional(node);
}

/// Has the responsible node do it. If that cannot be reached it is done here:
/// this node owns the client from then on, and a client is never turned away
/// because of a node it does not know.
template <class Answer, class M>
void service::call(node_id node, M m, distro::client_call call, reply to) {
  call.service = core_.key();
  call.revision = core_.revision_of(m.client_id);
  m.here = true;
  m.meta.deadline = {};
  const bool is_registration = !call.instances.empty();
  auto owed = share(std::move(to));
  const auto do_here = [this, m, owed] { take<Answer>(m, std::move(*owed)); };
  const auto distro = sharing()->actor();
  if (!distro) {
    do_here();
    return;
  }
  self_
      ->request(distro, rules().request_timeout,
                call_elsewhere{node, std::move(call), m.meta.trace})
      .then(
          [=, this](const distro::call_answer& a) {
            const auto code = a.failure.code;
            if (code == errc::unavailable || code == errc::unknown)
              do_here();
            else if (code != errc::ok)
              owed->fail(a.failure);
            else if constexpr (std::is_same_v<Answer, api::beat_answer>)
              respond_when_visible(std::move(*owed),
                                   Answer{a.known, a.interval},
                                   is_registration);
            else
              respond_when_visible(std::move(*owed), Answer{});
          },
          [do_here](const caf::error&) { do_here(); });
}

void service::handle(const distro_orders& m, reply to) {
  using what = distro::order::what;
  for (const auto& o : m.all) {
    const auto& p = *o.publication;
    switch (o.kind) {
    case what::apply:
      core_.apply(p, o.responsible, now());
      break;
    case what::remove:
      core_.apply_removal(p, now());
      break;
    case what::adopt:
      core_.adopt(p.client_id, p.from.revision, now());
      break;
    case what::abandon:
      core_.abandon(p.client_id, p.from.revision, now());
      break;
    }
  }
  respond_when_visible(std::move(to), api::done{}, false);
}

/// The view shows it already: a distro that is just starting reads it there.
void service::notify_other_nodes() {
  if (!sharing())
    return;
  auto changes = core_.take_changes();
  const auto distro = sharing()->actor();
  if (!changes.empty() && distro)
    self_->send(distro, publications_changed{std::move(changes), causes_->own});
}

void service::run_waiting() {
  if (durable_.is_allocated())
    for (auto& run : std::exchange(durable_.edit().waiting, {}))
      run();
}

// -- time ---------------------------------------------------------------------

void service::schedule() {
  const auto due = core_.next_deadline();
  if (!due || retired_ || asked_to_retire_)
    return;
  // What is overdue must not put off the tick that is on its way: each beat
  // comes here.
  const auto at = now();
  // A new service is idle until its first registration, which is about to come.
  // Its first timer is short, or it would take memory for a minute.
  const auto least = holds_expiry(sharing()) ? held_tick_min : service_tick_min;
  const auto wait =
      tick_generation_ == 0 ? service_tick_min : std::max(*due - at, least);
  if (tick_at_ <= at + wait)
    return;
  tick_at_ = at + wait;
  self_->delayed_send(self_, wait, service_tick{++tick_generation_});
}

void service::tick(const service_tick& m) {
  if (m.generation != tick_generation_)
    return;
  tick_at_ = steady_time::max();
  await_clients();
  if (!holds_expiry(sharing()))
    core_.expire(now());
  tidy(now());
  changed();
}

/// However long a node's start takes, nobody can come back before it serves:
/// until then the time of clients does not run. In a cluster any member will
/// do.
void service::await_clients() {
  if (api::naming_paused().expiry)
    core_.await_clients(now());
  if (!early_)
    return;
  const auto since = parts_.node.shown->open_since();
  early_ = since == shown_services::not_yet;
  core_.await_clients(std::min(since, now()));
}

/// Removes what nobody needs: overrides of instances that went, the record that
/// a persistent instance left behind, and in the end the service itself.
void service::tidy(steady_time at) {
  if (!loaded_ || durable_->tidying > 0)
    return;
  const auto& key = parts_.slot->key();
  const auto wall = parts_.node.time.wall();
  for (const auto& place : core_.stale_overrides(at))
    propose(override_removal(key, place, wall), durable_.edit().tidying, {});
  if (!core_.is_idle(at))
    return;
  if (!core_.has_record()) {
    ask_to_retire();
    return;
  }
  propose(service_removal(key, wall), durable_.edit().tidying, {});
}

void service::ask_to_retire() {
  asked_to_retire_ = true;
  self_
      ->request(parts_.parent, rules().request_timeout,
                retire_service{parts_.slot})
      .then([this](const api::done&) { retire(); },
            [this](const caf::error&) {
              asked_to_retire_ = false;
              run_waiting();
              schedule();
            });
}

/// The directory has forgotten this service: what waits, and what still comes,
/// goes to its successor.
void service::retire() {
  retired_ = true;
  if (core_.has_hosts()) // since it asked
    open_successor(parts_.node, core_.key());
  run_waiting();
  monitored_.add(parts_.parent);
  self_->delayed_send(self_, rules().request_timeout, retired_long_enough{});
}

template <class Answer, class M>
void service::pass_on(const M& m, owed_reply to) {
  self_
      ->request(parts_.parent, rules().request_timeout,
                api::open_service{{}, parts_.slot->key()})
      .then(
          [this, m, to](const api::service_opened& next) {
            // Untyped: orders of distro are known in this folder only.
            self_
                ->request(caf::actor_cast<caf::actor>(next.slot->actor()),
                          rules().request_timeout, m)
                .then([to](const Answer& a) { to->deliver(a); }, fail_with(to));
          },
          fail_with(to));
}

namespace {

service_impl::behavior_type service_handlers() {
  using api::done;
  static constexpr auto s = &shared_behavior<service>::current;
  return {
      [](const api::publish_instances& m) { return s().accept<done>(m); },
      [](const api::retract_instances& m) { return s().accept<done>(m); },
      [](const api::beat_instance& m) {
        return s().accept<api::beat_answer>(m);
      },
      [](const api::change_service& m) {
        return s().accept<model::outcome>(m);
      },
      [](const distro_orders& m) { return s().accept<done>(m); },
      [](const api::watch_service& m) {
        return s().accept<naming::service_view_ptr>(m);
      },
      [](const api::unwatch_service& m) { return s().accept<done>(m); },
      [](const api::count_watchers&) { return s().watchers(); },
      [](const model::event& e) { s().on_event(e); },
      [](const catalog_changed& m) { s().on_catalog(m); },
      [](flush_view) { s().flush(); },
      [](const service_tick& m) { s().tick(m); },
      [](push_view) { s().push(); },
      [](push_more) { s().push_more_now(); },
      [](reload_stored) { s().reload(); },
      [](retired_long_enough) { s().quit(); },
  };
}

service_impl::behavior_type
run_service(service_impl::stateful_pointer<holder<service>> self,
            const service_dependencies& parts) {
  auto& s = self->state.it.emplace(self, parts);
  scheduling::add_trait(*self, scheduling::trait::runs_on_caller);
  drop_unexpected(self);
  self->set_down_handler([&s](const caf::down_msg& m) { s.on_down(m); });
  return shared_behavior<service>::of(s, service_handlers);
}

} // namespace

api::service_actor spawn_service(caf::actor_system& system,
                                 service_dependencies deps) {
  return system.spawn(run_service, std::move(deps));
}

} // namespace muster::runtime
