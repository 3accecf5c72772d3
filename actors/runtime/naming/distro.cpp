#include "actors/runtime/naming/distro.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <unordered_map>
#include <utility>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/distro/distro_core.hpp"
#include "actors/core/distro/ring_of.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/catalog/catalog_manager.hpp"
#include "actors/runtime/naming/distro_traces.hpp"
#include "actors/runtime/node/handles.hpp"

namespace muster::runtime {

namespace {

/// Messages to oneself: carry out what the core said to all that stood in the
/// mailbox; tell changes; time passed.
struct carry_out {};
struct tell_changes {};
struct distro_tick {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::carry_out)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::tell_changes)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::distro_tick)

namespace muster::runtime {

namespace {

using distro_impl = distro_actor::extend<caf::reacts_to<carry_out>,
                                         caf::reacts_to<tell_changes>,
                                         caf::reacts_to<distro_tick>>;

/// Deadlines are looked at, and members, this often.
constexpr milliseconds tick_every{100};
/// Longer than an election, but shorter than a heartbeat takes to be overdue.
constexpr milliseconds majority_lost_after{3'000};

std::ptrdiff_t count_down(const distro::ring_ptr& ring) {
  return ring ? std::ranges::count(ring->all(), true, &distro::peer::down) : 0;
}

/// Whether at least half of the members are down.
bool is_minority(const distro::ring_ptr& ring) {
  return ring && 2 * count_down(ring) >= std::ssize(ring->all());
}

class distro_state {
public:
  static constexpr const char* actor_name = "distro";

  distro_state(distro_impl::pointer self, distro_parts parts);
  distro_state(const distro_state&) = delete;
  distro_state& operator=(const distro_state&) = delete;
  /// The supervisor may have cleared the handle before this actor stored it.
  ~distro_state() { parts_.handles.distro.store({}); }

  void changed(const publications_changed& m);
  caf::result<distro::call_answer> call(const call_elsewhere& m);
  void receive(const distro_in& m);
  void unsent(const distro_unsent& m);
  void tick();
  void tell();
  void carry_out_now();

private:
  using orders_by_service = std::map<service_key, std::vector<distro::order>>;
  using service_job = std::function<void(const result<caf::actor>&)>;

  steady_time now() const { return parts_.context.serving.now(); }
  void note_stall();
  void find_shown();
  void follow_members();
  void hold_expiry();
  void follow_majority();
  bool may_have_lost_clients() const;
  void pass_on_successors(const naming::publication& removal);
  void later();
  /// Runs `job` with a service's actor, which is made if need be. The jobs of
  /// one service run in order.
  void with_service(const service_key& key, service_job job);
  void run_jobs(const service_key& key, const result<caf::actor>& service);
  void give(const service_key& key, std::vector<distro::order> orders);
  void serve(distro::output::incoming in);
  template <class Answer, class M>
  void ask_service(const distro::output::incoming& in, M message);
  void answered(const distro::output::incoming& in,
                const distro::call_answer& answer);
  bool has_joined() const;
  void check_ready();
  void report_ready();

  distro_impl::pointer self_;
  distro_parts parts_;
  distro::distro_core core_;
  api::member_list_ptr members_;
  /// Who waits for the end of a call.
  std::unordered_map<std::uint64_t, reply> callers_;
  distro_traces to_tell_, heard_;
  /// Batches of the load that no service has acknowledged yet. Later changes do
  /// not count, because a busy cluster always has some in flight.
  std::size_t unshown_ = 0;
  /// Services that missed a batch of the load. The next tick sends it again.
  std::set<service_key> to_repeat_;
  /// What waits for services that are being opened.
  std::map<service_key, std::vector<service_job>> jobs_;
  /// These two are by the clock that keeps running while the process stalls.
  steady_time ran_at_ = parts_.context.time.steady();
  steady_time calls_late_until_ = ran_at_;
  steady_time expiry_held_until_{};
  /// After a stall, all members are compared before anything is removed.
  steady_time removals_held_until_{};
  bool carry_sent_ = false;
  bool tell_armed_ = false;
  bool load_checked_ = false;
  bool ready_ = false;
};

distro_state::distro_state(distro_impl::pointer self, distro_parts parts)
    : self_(self), parts_(std::move(parts)),
      core_(parts_.share.sharing.self, parts_.share.settings,
            parts_.share.revisions, now()) {
  // In this order: what a service tells nobody, because nobody is there, is in
  // its view when that is read.
  parts_.handles.distro.store(self_);
  find_shown();
  const auto& earlier = parts_.share.remembered;
  const auto today = to_unix_ms(parts_.context.time.wall());
  const auto ago = today - std::min(today, earlier.until);
  core_.remember(earlier.publications,
                 now() - milliseconds(static_cast<std::int64_t>(ago)));
  tick();
}

/// What services show is what a predecessor knew.
void distro_state::find_shown() {
  for (const auto& space : parts_.context.services.spaces())
    for (const auto& slot : parts_.context.services.in_space(space))
      for (auto& p : naming::publications_of(*slot->view()))
        core_.found(std::move(p));
}

void distro_state::follow_members() {
  auto members = parts_.context.members.load();
  if (!members || members == members_)
    return;
  members_ = std::move(members);
  auto ring = distro::ring_of(*members_);
  // Members can count as down before Raft shows the loss of the majority, and
  // their clients must not be adopted in between.
  const auto before = parts_.share.ring.load();
  const bool has_lost_most =
      ready_ && is_minority(ring) && !is_minority(before);
  // A member that keeps turning suspicious must not prolong the hold forever.
  const bool has_regained_member = count_down(ring) < count_down(before);
  if (has_lost_most || (parts_.share.holds_expiry && has_regained_member))
    hold_expiry();
  parts_.share.ring.store(ring);
  core_.set_members(std::move(ring), now());
}

/// Once members are back, distro needs a comparison to learn what they have
/// heard.
void distro_state::hold_expiry() {
  expiry_held_until_ =
      parts_.context.time.steady() + parts_.share.settings.verify_every;
}

void distro_state::follow_majority() {
  const auto at = parts_.context.time.steady();
  const auto& partitions = parts_.handles.figures.partitions;
  const auto since =
      partitions.empty() ? 0 : partitions.front().leaderless_since.get();
  if (ready_ && since != 0
      && (at < expiry_held_until_
          || at - steady_time{milliseconds{since}} >= majority_lost_after))
    hold_expiry();
  // Without replicas there is no election that could show a lost majority.
  if (ready_ && !parts_.handles.stores_work
      && parts_.handles.steps_aside_for == fitness::ailment::none)
    hold_expiry();
  const bool holds = at < expiry_held_until_;
  core_.hold_removals((holds || at < removals_held_until_) && ready_);
  if (parts_.share.holds_expiry.exchange(holds) == holds)
    return;
  if (holds)
    spdlog::warn("ephemeral instances do not expire until this node has "
                 "contact with a majority again");
  else
    spdlog::info("ephemeral instances expire again");
}

// -- inputs -------------------------------------------------------------------

/// Whether a fault has made clients move. Other members may then be impaired
/// too, and still lack the new registrations.
bool distro_state::may_have_lost_clients() const {
  auto& node = parts_.context;
  return (node.drives_clients_away && node.drives_clients_away())
         || node.serving.stalled_recently() || parts_.share.holds_expiry;
}

/// A client has moved, and this node removes its old registration. A member
/// whose link to the new owner is failing must not get only the removal.
void distro_state::pass_on_successors(const naming::publication& removal) {
  const auto removed = core_.known().find(distro::name_of(removal));
  const auto slot = parts_.context.services.find(removal.service->view());
  const auto view = removed && slot ? slot->view() : nullptr;
  if (!view)
    return;
  // A client moves all instances of a service together.
  const auto& moved = *removed->instances.front();
  for (const auto& host : view->hosts)
    if (host->registered->port == moved.port
        && host->registered->ip == moved.ip)
      core_.pass_on({removal.service->view(), host->client_id}, now());
}

void distro_state::changed(const publications_changed& m) {
  for (const auto& p : m.all) {
    if (p->removed() && may_have_lost_clients())
      pass_on_successors(*p);
    core_.changed(p, now());
    to_tell_.add(*p->service, p->client_id, m.trace);
  }
  later();
}

caf::result<distro::call_answer> distro_state::call(const call_elsewhere& m) {
  to_tell_.add(m.call.service, m.call.client_id, m.trace);
  callers_.emplace(core_.call(m.to, m.call, now()), reply{self_});
  later();
  return caf::delegated<distro::call_answer>{};
}

void distro_state::receive(const distro_in& m) {
  note_stall();
  heard_.add_from(m.body);
  core_.receive(m.from, m.body, now());
  later();
}

void distro_state::unsent(const distro_unsent& m) {
  core_.unsent(m.to, now());
  later();
}

void distro_state::note_stall() {
  const auto at = parts_.context.time.steady();
  const auto timeout = parts_.share.settings.call_timeout;
  if (at - std::exchange(ran_at_, at) >= timeout) {
    calls_late_until_ = at + timeout;
    removals_held_until_ = at + parts_.share.settings.verify_every;
    core_.hold_removals(ready_);
  }
}

void distro_state::tick() {
  note_stall();
  parts_.share.revisions.observe(to_unix_ms(parts_.context.time.wall()));
  follow_members();
  follow_majority();
  if (load_checked_ && parts_.context.outsider) {
    ready_ = load_checked_ = false;
    parts_.share.is_outdated = true;
    core_.invalidate_load();
  }
  if (!ready_ && (parts_.context.outsider || parts_.context.join_reason.load()))
    core_.mark_incomplete();
  core_.tick(now());
  parts_.handles.figures.publications.set(core_.size());
  parts_.handles.figures.distro_mailbox.set(self_->mailbox().size());
  carry_out_now();
  to_repeat_.clear();
  self_->delayed_send(self_, tick_every, distro_tick{});
}

void distro_state::tell() {
  tell_armed_ = false;
  carry_out_now();
}

// -- effects ------------------------------------------------------------------

void distro_state::later() {
  if (!std::exchange(carry_sent_, true))
    self_->send(self_, carry_out{});
}

void distro_state::carry_out_now() {
  carry_sent_ = false;
  auto out = core_.take_output(now());
  orders_by_service orders;
  for (auto& o : out.orders) {
    // The majority takes these clients over. A claim by this node would bring
    // back those that have ended there. The core repeats the order later.
    if (o.kind == distro::order::what::adopt && parts_.share.holds_expiry
        && o.publication->from.owner != parts_.share.sharing.self)
      o.kind = distro::order::what::abandon;
    orders[*o.publication->service].push_back(std::move(o));
  }
  for (auto& [key, all] : orders)
    give(key, std::move(all));
  for (auto& in : out.calls)
    serve(std::move(in));
  for (auto& ended : out.answers)
    if (auto caller = callers_.extract(ended.id))
      caller.mapped().deliver(std::move(ended.answer));
  const auto peer_sender = parts_.handles.peer_sender.load();
  for (auto& m : out.messages) {
    if (peer_sender)
      self_->send(peer_sender, distro_out{m.to, to_tell_.appended_to(m.body)});
    else
      core_.unsent(m.to, now());
  }
  heard_.clear();
  if (!core_.flush_due())
    to_tell_.clear();
  if (!peer_sender && !out.messages.empty())
    later();
  if (core_.flush_due() && !std::exchange(tell_armed_, true))
    self_->delayed_send(self_, parts_.share.settings.flush_every,
                        tell_changes{});
  check_ready();
}

void distro_state::with_service(const service_key& key, service_job job) {
  if (const auto waiting = jobs_.find(key); waiting != jobs_.end()) {
    waiting->second.push_back(std::move(job));
    return;
  }
  if (const auto slot = parts_.context.services.find(key.view()))
    if (const auto actor = slot->actor()) {
      job(caf::actor_cast<caf::actor>(actor));
      return;
    }
  const auto root = parts_.context.namespaces();
  if (!root) {
    job(fail(errc::unavailable, "the namespaces actor is restarting"));
    return;
  }
  jobs_[key].push_back(std::move(job));
  self_
      ->request(root, parts_.context.naming.request_timeout,
                api::open_service{{}, key})
      .then(
          [this, key](const api::service_opened& opened) {
            if (const auto actor = opened.slot->actor())
              run_jobs(key, caf::actor_cast<caf::actor>(actor));
            else
              run_jobs(key,
                       fail(errc::unavailable, "the service is restarting"));
          },
          [this, key](const caf::error& e) {
            run_jobs(key, std::unexpected(api::from_caf(e)));
          });
}

void distro_state::run_jobs(const service_key& key,
                            const result<caf::actor>& service) {
  const auto waiting = jobs_.extract(key);
  for (const auto& job : waiting.mapped())
    job(service);
}

/// What a service does not acknowledge is given to its successor.
void distro_state::give(const service_key& key,
                        std::vector<distro::order> orders) {
  const bool is_of_load =
      !ready_ && (!load_checked_ || to_repeat_.contains(key));
  unshown_ += is_of_load ? 1 : 0;
  trace_context cause;
  for (const auto& each : orders)
    if (!cause.is_sampled())
      cause = heard_.find(key, each.publication->client_id);
  const auto shown = [this, is_of_load](const api::done&) {
    if (is_of_load && --unshown_ == 0)
      later();
  };
  const auto failed = [this, key, is_of_load](const error& why) {
    core_.missed(key);
    if (!is_of_load)
      return;
    --unshown_;
    // A service beyond this node's limits would keep it from ever being ready.
    if (why.code != errc::resource_exhausted)
      to_repeat_.insert(key);
  };
  with_service(
      key, [this, shown, failed, m = distro_orders{std::move(orders), cause}](
               const result<caf::actor>& service) {
        if (!service)
          return failed(service.error());
        self_->request(*service, parts_.context.naming.request_timeout, m)
            .then(shown,
                  [failed](const caf::error& e) { failed(api::from_caf(e)); });
      });
}

/// Whether the other members would respond to this node now.
bool distro_state::has_joined() const {
  if (!parts_.share.has_joined || parts_.context.outsider)
    return false;
  // A removed node sees all members as down, until it has probed them again.
  return !parts_.share.is_outdated
         || std::ranges::any_of(members_->all, [this](const auto& m) {
              return m.id != members_->self
                     && m.state == cluster::member_state::up;
            });
}

void distro_state::check_ready() {
  if (ready_ || !core_.loaded() || !has_joined())
    return;
  if (!load_checked_) {
    follow_members();
    core_.reload_if_incomplete(now());
    load_checked_ = core_.loaded();
    later();
    return;
  }
  if (unshown_ > 0 || !to_repeat_.empty())
    return;
  ready_ = true;
  parts_.share.remembered = {};
  report_ready();
}

void distro_state::report_ready() {
  const auto report = [this] {
    // The node may have been removed in the meantime.
    if (!ready_)
      return;
    spdlog::info("loaded {} registrations of ephemeral instances",
                 core_.size());
    parts_.share.is_outdated = false;
    parts_.ready();
  };
  // Consul's API and DNS read the services through the catalog. A catalog actor
  // that is starting reads all of them by itself.
  if (const auto catalog = parts_.context.catalog_manager())
    self_
        ->request(catalog, parts_.context.naming.request_timeout,
                  api::catch_up_catalog{{}, api::catalog_input::instances})
        .then([report](const api::done&) { report(); },
              // The next tick checks again.
              [this](const caf::error&) { ready_ = false; });
  else
    report();
}

// -- calls of other nodes -----------------------------------------------------

void distro_state::serve(distro::output::incoming in) {
  using what = distro::client_call::what;
  const auto& c = in.call;
  const bool registers = !c.instances.empty();
  // A node that got no response has done the change itself, and the client may
  // have undone it since. One that still waits does it after this refusal.
  const bool is_change = registers || c.kind == what::retract;
  if (is_change && parts_.context.time.steady() < calls_late_until_) {
    answered(in, {{errc::unavailable, "the responsible node has stalled"}});
    return;
  }
  if (!registers && !jobs_.contains(c.service)
      && !parts_.context.services.find(c.service.view())) {
    answered(in, {});
    return;
  }
  api::request_meta meta{heard_.find(c.service, c.client_id)};
  // The node can also stall while the change is on its way to the service.
  if (is_change)
    meta.deadline = ran_at_ + parts_.share.settings.call_timeout;
  switch (c.kind) {
  case what::publish:
    ask_service<api::done>(
        in, api::publish_instances{meta, c.client_id, {}, c.instances, true});
    return;
  case what::retract:
    ask_service<api::done>(in, api::retract_instances{meta, c.client_id, true});
    return;
  case what::beat:
    ask_service<api::beat_answer>(
        in, api::beat_instance{meta, c.client_id,
                               registers ? c.instances.front()
                                         : naming::instance_ptr{},
                               true});
    return;
  }
}

template <class Answer, class M>
void distro_state::ask_service(const distro::output::incoming& in, M message) {
  const auto failed = [this, in](const error& e) { answered(in, {e}); };
  with_service(in.call.service, [this, in, failed, m = std::move(message)](
                                    const result<caf::actor>& service) {
    if (!service)
      return failed(service.error());
    self_->request(*service, parts_.context.naming.request_timeout, m)
        .then(
            [this, in](const Answer& a) {
              distro::call_answer out;
              if constexpr (std::is_same_v<Answer, api::beat_answer>) {
                out.known = a.known;
                out.interval = a.interval;
              }
              answered(in, out);
            },
            [failed](const caf::error& e) { failed(api::from_caf(e)); });
  });
}

void distro_state::answered(const distro::output::incoming& in,
                            const distro::call_answer& answer) {
  core_.answer(in, answer);
  later();
}

distro_impl::behavior_type
run_distro(distro_impl::stateful_pointer<holder<distro_state>> self,
           const distro_parts& parts) {
  auto& s = self->state.it.emplace(self, parts);
  drop_unexpected(self);
  return {
      [&s](const publications_changed& m) { s.changed(m); },
      [&s](const call_elsewhere& m) { return s.call(m); },
      [&s](const distro_in& m) { s.receive(m); },
      [&s](const distro_unsent& m) { s.unsent(m); },
      [&s](carry_out) { s.carry_out_now(); },
      [&s](tell_changes) { s.tell(); },
      [&s](distro_tick) { s.tick(); },
  };
}

} // namespace

distro_actor spawn_distro(caf::actor_system& system, distro_parts parts) {
  return system.spawn(run_distro, std::move(parts));
}

} // namespace muster::runtime
