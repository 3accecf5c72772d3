#include "actors/runtime/naming/service.hpp"

#include <algorithm>
#include <unordered_map>
#include <utility>
#include <variant>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

#include "actors/api/naming_pauses.hpp"
#include "actors/core/base/backoff.hpp"
#include "actors/core/naming/change_rules.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/base/key_text.hpp"
#include "actors/runtime/base/monitors.hpp"
#include "actors/runtime/catalog/catalog_manager.hpp"
#include "actors/runtime/naming/distro.hpp"
#include "actors/runtime/naming/instance_journal.hpp"
#include "actors/runtime/naming/owed_answer.hpp"
#include "actors/runtime/naming/service_steps.hpp"
#include "actors/runtime/naming/service_watchers.hpp"
#include "actors/runtime/naming/shared_id.hpp"
#include "actors/runtime/watch/memory_events.hpp"
#include "actors/scheduler/scheduler.hpp"
#include "actors/trace/commands.hpp"

namespace muster::runtime {

namespace {

using impl_actor = api::service_actor::extend<
    caf::replies_to<distro_orders>::with<api::done>, caf::reacts_to<flush_view>,
    caf::reacts_to<service_tick>, caf::reacts_to<push_view>,
    caf::reacts_to<push_more>, caf::reacts_to<reload_stored>,
    caf::reacts_to<retired_long_enough>, caf::reacts_to<catalog_changed>>;

/// Ticks closer together than this are merged into one.
constexpr milliseconds service_tick_min{500};

class service {
public:
  static constexpr const char* actor_name = "service";

  service(impl_actor::pointer self, service_parts parts);
  ~service();

  template <class Answer, class M>
  caf::result<Answer> accept(const M& m) {
    // Without other messages to merge, the view need not wait for its turn.
    const bool flushes = !flush_sent_ && self_->mailbox().empty();
    flush_sent_ = flush_sent_ || flushes;
    take<Answer>(m, reply{self_});
    if (flushes && core_.dirty() && loaded_)
      flush();
    else if (flushes)
      flush_sent_ = false;
    return caf::delegated<Answer>{};
  }

  void on_event(const model::event& e);
  void on_catalog(const catalog_changed& m);
  void on_down(const caf::down_msg& m);
  void flush();
  void tick(const service_tick& m);
  void arm_push();
  void push();
  void push_more_now();
  void load();
  void reload() {
    loading_ = false;
    load();
  }
  std::size_t watchers() const { return watchers_.size(); }

private:
  struct shown_later {
    model::outcome outcome;
    reply to;
  };

  /// Takes a request: now, or later, or not at all because this service has
  /// been forgotten and has a successor.
  template <class Answer, class M>
  void take(const M& m, reply to) {
    if (retired_)
      pass_on<Answer>(m, share(std::move(to)));
    else if (!must_wait(m))
      handle_traced(m, std::move(to));
    else
      waiting_.push_back([this, m, owed = share(std::move(to))] {
        take<Answer>(m, std::move(*owed));
      });
  }

  template <class M>
  void handle_traced(const M& m, reply to) {
    trace::span traced;
    if constexpr (std::is_same_v<M, distro_orders>)
      traced = {m.trace, "distro apply"};
    else if constexpr (requires { m.here; })
      traced = {m.meta.trace, "update instances"};
    handle(m, std::move(to));
    if (traced && core_.dirty())
      view_cause_ = traced.context();
    // A trace that came from other nodes would go round among them.
    if (traced && core_.dirty() && !std::is_same_v<M, distro_orders>)
      own_cause_ = traced.context();
  }
  void handle(const api::publish_instances& m, reply to);
  void handle(const api::retract_instances& m, reply to);
  void handle(const api::beat_instance& m, reply to);
  void handle(const api::change_service& m, reply to);
  void handle(const distro_orders& m, reply to);
  void handle(const api::watch_service& m, reply to);
  void handle(const api::unwatch_service& m, reply to);

  /// Before what is stored is known, and while it is being forgotten, nobody is
  /// served; and whoever registers waits while a change that may fix the other
  /// kind is in progress.
  template <class M>
  bool must_wait(const M&) const {
    constexpr bool registers = std::is_same_v<M, api::publish_instances>
                               || std::is_same_v<M, api::beat_instance>;
    const bool changing = fixing_ > 0 || !unshown_.empty();
    return !loaded_ || asked_to_retire_
           || (registers && changing && !core_.kind_fixed());
  }

  template <class Answer, class M>
  void pass_on(const M& m, owed_reply to);

  /// The node that is to do this, if it is another one.
  template <class M>
  std::optional<node_id> elsewhere(const M& m) const;
  template <class Answer, class M>
  void call(node_id node, M m, distro::client_call call, reply to);
  void tell_others();

  /// The answer goes out with the next view, or at once if there is none due.
  template <class T>
  void answer_shown(reply to, T value, bool awaits_catalog = true) {
    owed_answer owed{std::move(to), std::move(value), awaits_catalog};
    if (core_.dirty())
      owed_.push_back(std::move(owed));
    else
      deliver_when_visible(parts_.node, core_.key(), std::move(owed));
    changed();
  }

  void changed();
  void schedule();
  void stored(const api::service_state& state);
  bool follows_events() const;
  void load_failed(const error& e);
  void propose(naming::command_ptr command, std::size_t& in_progress, reply to);
  void proposed(const model::outcome& outcome, reply& to);
  void run_waiting();
  void tell_presence();
  void await_clients();
  void tidy(steady_time now);
  void ask_to_retire();
  void retire();
  steady_time now() const { return parts_.node.serving.now(); }

  impl_actor::pointer self_;
  service_parts parts_;
  const naming_settings& rules_;
  distro_share* const share_; ///< null on a node that stands alone
  /// It began before the node served, with clients of the process before.
  bool early_;
  naming::service_core core_;
  monitors monitored_;
  /// Client ids by the connection that published, which is monitored.
  std::unordered_map<caf::actor_addr, shared_id> owners_;
  service_watchers watchers_;
  /// The last sampled request behind the next view, and behind the next push.
  trace_context view_cause_, push_cause_;
  trace_context own_cause_; ///< behind what other nodes are told next

  /// Answers that go out with the next view.
  std::vector<owed_answer> owed_;
  std::vector<deferred_ptr> until_shown_;
  bool flush_sent_ = false;
  bool push_armed_ = false;
  /// What the parent was told about hosts.
  std::optional<bool> present_;

  /// What is stored: read as a whole at `read_index_`, followed by events up to
  /// `loaded_index_`, and to be read again if `wanted_index_` is later.
  bool loaded_ = false;
  bool loading_ = false;
  log_index read_index_;
  log_index loaded_index_;
  log_index wanted_index_;
  /// The state worker. If it has ended, some of its events may be missing.
  caf::actor_addr read_from_;
  std::shared_ptr<const catalog::service> in_catalog_;
  backoff reload_delay_;
  std::vector<shown_later> unshown_;
  std::vector<std::function<void()>> waiting_;
  /// Changes in progress: those that may fix the kind, those of `tidy`, others.
  std::size_t fixing_ = 0;
  std::size_t tidying_ = 0;
  std::size_t others_ = 0;

  std::uint64_t tick_generation_ = 0;
  std::optional<steady_time> tick_at_;
  bool asked_to_retire_ = false;
  bool retired_ = false;
};

service::service(impl_actor::pointer self, service_parts parts)
    : self_(self), parts_(std::move(parts)), rules_(parts_.node.naming),
      share_(parts_.node.distro),
      early_(!share_ && parts_.node.shown
             && parts_.node.shown->open_since() == shown_services::not_yet),
      core_(parts_.slot->key(), rules_.service, now(),
            share_ ? &share_->sharing : nullptr),
      monitored_(self), watchers_(rules_) {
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
  if (m.owner && !owners_.contains(m.owner.address())) {
    owners_.emplace(m.owner.address(),
                    share_id(m.owner.address().id(), m.client_id));
    self_->monitor(m.owner);
  }
  spdlog::debug("client {} has {} instances in {}", m.client_id,
                m.instances.size(), core_.key());
  answer_shown(std::move(to), api::done{});
}

void service::handle(const api::retract_instances& m, reply to) {
  if (const auto node = elsewhere(m)) {
    using what = distro::client_call::what;
    call<api::done>(*node, m, {what::retract, {}, m.client_id, 0, {}},
                    std::move(to));
    return;
  }
  core_.retract(m.client_id, now());
  spdlog::debug("client {} has no instances in {}", m.client_id, core_.key());
  answer_shown(std::move(to), api::done{});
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
    answer_shown(std::move(to), api::beat_answer{beat->known, beat->interval},
                 core_.dirty());
}

void service::handle(const api::change_service& m, reply to) {
  auto next = naming::prepare_change(core_, m.command, now());
  if (auto* decided = std::get_if<naming::decided>(&next)) {
    answer_shown(std::move(to), std::move(*decided));
    return;
  }
  auto command = std::get<naming::command_ptr>(std::move(next));
  auto& in_progress = naming::fixes_kind(*command) ? fixing_ : others_;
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
  if (const auto owner = owners_.find(m.source); owner != owners_.end()) {
    // When this node stops, its clients connect to others or to its next
    // process: it is not said that they ended.
    if (m.reason != caf::exit_reason::user_shutdown)
      core_.disconnect(*owner->second, now());
    owners_.erase(owner);
  }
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
    announce_view(parts_.node, core_.key(), view_cause_);
    tell_others();
    watchers_.outdate();
    arm_push();
    if (!watchers_.empty() && view_cause_.is_sampled())
      push_cause_ = view_cause_;
  }
  view_cause_ = own_cause_ = {};
  for (auto& owed : std::exchange(owed_, {}))
    deliver_when_visible(parts_.node, core_.key(), std::move(owed));
  until_shown_.clear();
  tell_presence();
  schedule();
}

void service::tell_presence() {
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
  self_->delayed_send(self_, std::max(rules_.push_merge, least), push_view{});
}

void service::push() {
  if (api::naming_paused().pushes) {
    watchers_.outdate();
    self_->delayed_send(self_, service_tick_min, push_view{});
    return;
  }
  push_armed_ = false;
  api::service_fired event{{}, parts_.slot->view()};
  event.traced = trace::push_span(std::exchange(push_cause_, {}),
                                  "push service", watchers_.size());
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
  if (!share_ || m.here || !naming::lives_by_beats(m.client_id))
    return std::nullopt;
  const auto ring = share_->ring.load();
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
  const bool is_registration = !call.instances.empty();
  auto owed = share(std::move(to));
  const auto do_here = [this, m, owed] { take<Answer>(m, std::move(*owed)); };
  const auto distro = share_->actor();
  if (!distro) {
    do_here();
    return;
  }
  self_
      ->request(distro, rules_.request_timeout,
                call_elsewhere{node, std::move(call), m.meta.trace})
      .then(
          [=, this](const distro::call_answer& a) {
            const auto code = a.failure.code;
            if (code == errc::unavailable || code == errc::unknown)
              do_here();
            else if (code != errc::ok)
              owed->fail(a.failure);
            else if constexpr (std::is_same_v<Answer, api::beat_answer>)
              answer_shown(std::move(*owed), Answer{a.known, a.interval},
                           is_registration);
            else
              answer_shown(std::move(*owed), Answer{});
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
  answer_shown(std::move(to), api::done{}, false);
}

/// The view shows it already: a distro that is just starting reads it there.
void service::tell_others() {
  if (!share_)
    return;
  auto changes = core_.take_changes();
  const auto distro = share_->actor();
  if (!changes.empty() && distro)
    self_->send(distro, publications_changed{std::move(changes), own_cause_});
}

// -- what is stored -----------------------------------------------------------

/// Whether the core has every change before the next event.
bool service::follows_events() const {
  if (!loaded_ || loading_)
    return false;
  const auto tables = parts_.node.tables(meta_partition);
  return tables && tables.address() == read_from_;
}

void service::on_catalog(const catalog_changed& m) {
  if (retired_)
    return open_successor(parts_.node, core_.key());
  if (!loaded_)
    return;
  follow_catalog(parts_.node, in_catalog_, core_);
  if (core_.dirty() && m.cause.is_sampled())
    view_cause_ = m.cause;
  if (core_.dirty() && m.until_shown)
    until_shown_.push_back(m.until_shown);
  changed();
}

void service::on_event(const model::event& e) {
  if (retired_)
    return open_successor(parts_.node, core_.key());
  if (e.index <= read_index_)
    return;
  if (e.trace.is_sampled())
    view_cause_ = e.trace;
  if (const auto* change = std::get_if<model::service_changed>(&e.what);
      change && change->delta && follows_events()) {
    core_.change_stored(to_stored(*change->delta), now());
    loaded_index_ = e.index;
    changed();
    return;
  }
  wanted_index_ = std::max(wanted_index_, e.index);
  load();
}

void service::load() {
  if (loading_)
    return;
  loading_ = true;
  reload_delay_.started(now());
  const auto tables = parts_.node.tables(meta_partition);
  if (!tables) {
    load_failed({errc::unavailable, "the storage worker is restarting"});
    return;
  }
  // The first read can be earlier than the moment from which events get here.
  if (loaded_)
    read_from_ = tables.address();
  self_
      ->request(tables, rules_.request_timeout,
                api::load_service{{}, parts_.slot->key()})
      .then([this](const api::service_state& s) { stored(s); },
            [this](const caf::error& e) { load_failed(api::from_caf(e)); });
}

void service::stored(const api::service_state& state) {
  loading_ = false;
  reload_delay_ = {};
  read_index_ = std::max(read_index_, state.index);
  loaded_index_ = std::max(loaded_index_, state.index);
  core_.load(to_stored(state), now());
  follow_catalog(parts_.node, in_catalog_, core_);
  std::erase_if(unshown_, [this](shown_later& s) {
    if (s.outcome.index > read_index_)
      return false;
    owed_.push_back({std::move(s.to), std::move(s.outcome)});
    return true;
  });
  if (!loaded_) {
    // The first view, before anybody may ask for it.
    loaded_ = true;
    flush();
    self_->send(parts_.parent, service_up{parts_.slot});
  }
  run_waiting();
  changed();
  if (read_index_ < wanted_index_)
    load();
}

void service::load_failed(const error& e) {
  const auto wait = std::max(reload_delay_.died(now()), backoff::first);
  spdlog::warn("cannot read the stored data of service {}@@{}: {}; retrying "
               "in {} ms",
               parts_.slot->key().group, parts_.slot->key().service, e.message,
               wait.count());
  for (auto& s : std::exchange(unshown_, {}))
    s.to.fail({errc::unknown, "the change was saved but is not visible yet"});
  self_->delayed_send(self_, wait, reload_stored{});
}

void service::propose(naming::command_ptr command, std::size_t& in_progress,
                      reply to) {
  const auto replica = parts_.node.replica(meta_partition);
  if (!replica) {
    to.fail({errc::unavailable, "partition 0 is restarting"});
    return;
  }
  ++in_progress;
  const auto settled = [this, &in_progress] {
    --in_progress;
    run_waiting();
  };
  const bool removes =
      command->has_instance_remove() || command->has_override_remove();
  auto owed = share(std::move(to));
  self_
      ->request(replica, rules_.request_timeout,
                api::propose{{}, std::move(command)})
      .then(
          [this, owed, settled, removes](const model::outcome& outcome) {
            // Removing what is not there has no event to wait for.
            if (removes && !outcome.existed && follows_events())
              answer_shown(std::move(*owed), outcome);
            else
              proposed(outcome, *owed);
            settled();
          },
          [owed, settled](const caf::error& e) {
            // Without an answer it may have happened; "unavailable" from the
            // replica itself says that it did not.
            const bool silent = e == caf::sec::request_timeout
                                || e == caf::sec::request_receiver_down;
            if (silent)
              owed->fail(
                  {errc::unknown, "partition 0 did not respond in time"});
            else
              owed->fail(api::from_caf(e));
            settled();
          });
}

void service::proposed(const model::outcome& outcome, reply& to) {
  if (outcome.code != errc::ok
      || (outcome.index <= loaded_index_ && wanted_index_ <= read_index_)) {
    answer_shown(std::move(to), outcome);
    return;
  }
  wanted_index_ = std::max(wanted_index_, outcome.index);
  unshown_.push_back({outcome, std::move(to)});
  load();
}

void service::run_waiting() {
  for (auto& run : std::exchange(waiting_, {}))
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
  const auto wait = std::max(*due - at, service_tick_min);
  if (tick_at_ && *tick_at_ <= at + wait)
    return;
  tick_at_ = at + wait;
  self_->delayed_send(self_, wait, service_tick{++tick_generation_});
}

void service::tick(const service_tick& m) {
  if (m.generation != tick_generation_)
    return;
  tick_at_.reset();
  await_clients();
  core_.expire(now());
  tidy(now());
  changed();
}

/// However long a node's start takes, nobody can come back before it serves:
/// until then the time of clients does not run. In a cluster they go to others.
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
  if (!loaded_ || tidying_ > 0)
    return;
  const auto& key = parts_.slot->key();
  const auto wall = parts_.node.time.wall();
  for (const auto& place : core_.stale_overrides(at))
    propose(override_removal(key, place, wall), tidying_, {});
  if (!core_.is_idle(at))
    return;
  if (!core_.has_record()) {
    ask_to_retire();
    return;
  }
  propose(service_removal(key, wall), tidying_, {});
}

void service::ask_to_retire() {
  asked_to_retire_ = true;
  self_
      ->request(parts_.parent, rules_.request_timeout,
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
  self_->delayed_send(self_, rules_.request_timeout, retired_long_enough{});
}

template <class Answer, class M>
void service::pass_on(const M& m, owed_reply to) {
  self_
      ->request(parts_.parent, rules_.request_timeout,
                api::open_service{{}, parts_.slot->key()})
      .then(
          [this, m, to](const api::service_opened& next) {
            // Untyped: orders of distro are known in this folder only.
            self_
                ->request(caf::actor_cast<caf::actor>(next.slot->actor()),
                          rules_.request_timeout, m)
                .then([to](const Answer& a) { to->deliver(a); }, fail_with(to));
          },
          fail_with(to));
}

impl_actor::behavior_type
run_service(impl_actor::stateful_pointer<holder<service>> self,
            const service_parts& parts) {
  auto& s = self->state.it.emplace(self, parts);
  scheduling::add_trait(*self, scheduling::trait::runs_on_caller);
  drop_unexpected(self);
  self->set_down_handler([&s](const caf::down_msg& m) { s.on_down(m); });
  using api::done;
  return {
      [&s](const api::publish_instances& m) { return s.accept<done>(m); },
      [&s](const api::retract_instances& m) { return s.accept<done>(m); },
      [&s](const api::beat_instance& m) {
        return s.accept<api::beat_answer>(m);
      },
      [&s](const api::change_service& m) {
        return s.accept<model::outcome>(m);
      },
      [&s](const distro_orders& m) { return s.accept<done>(m); },
      [&s](const api::watch_service& m) {
        return s.accept<naming::service_view_ptr>(m);
      },
      [&s](const api::unwatch_service& m) { return s.accept<done>(m); },
      [&s](const api::count_watchers&) { return s.watchers(); },
      [&s](const model::event& e) { s.on_event(e); },
      [&s](const catalog_changed& m) { s.on_catalog(m); },
      [&s](flush_view) { s.flush(); },
      [&s](const service_tick& m) { s.tick(m); },
      [&s](push_view) { s.push(); },
      [&s](push_more) { s.push_more_now(); },
      [&s](reload_stored) { s.reload(); },
      [self](retired_long_enough) { self->quit(); },
  };
}

} // namespace

api::service_actor spawn_service(caf::actor_system& system,
                                 service_parts parts) {
  return system.spawn(run_service, std::move(parts));
}

} // namespace muster::runtime
