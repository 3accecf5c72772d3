#include "actors/runtime/raft/replica.hpp"

#include <algorithm>
#include <chrono>
#include <iterator>
#include <random>
#include <set>
#include <utility>

#include <caf/exit_reason.hpp>
#include <caf/send.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/cluster/member_name.hpp"
#include "actors/core/model/check.hpp"
#include "actors/core/model/describe.hpp"
#include "actors/core/raft/members.hpp"
#include "actors/runtime/node/messages.hpp"
#include "actors/runtime/scheduler/scheduler.hpp"
#include "actors/support/trace/commands.hpp"

namespace muster::runtime {

namespace {

constexpr auto load_timeout = std::chrono::seconds(30);
constexpr milliseconds forwarder_tick_interval{100};

/// So many election waits a sole voter with peers listens whether others lead:
/// connections to them and an election take a few.
constexpr int alone_after_waits = 5;

/// A follower whose disk hangs keeps at most this much in memory. It ignores
/// further appends, which the leader sends again later.
constexpr std::size_t unsynced_bytes_max = std::size_t{16} << 20U;
constexpr std::size_t held_messages_max = 16'384;

/// The shell's business: the core draws no numbers.
std::uint64_t draw() {
  std::random_device source;
  return (std::uint64_t{source()} << 32U) ^ source();
}

} // namespace

void replica_state::start(replica_parts parts) {
  parts_.emplace(std::move(parts));
  forwarder_.emplace(self_, forwarder_parts());
  // A replica is of no use without these: it stops, and is started anew
  // together with their successors.
  self_->set_down_handler([this](const caf::down_msg&) {
    self_->quit(caf::exit_reason::unhandled_exception);
  });
  self_->monitor(parts_->writer);
  self_->monitor(parts_->worker);
  if (has_others())
    self_->monitor(parts_->peer_sender);
  self_->request(parts_->worker, load_timeout, settle_group{parts_->partition})
      .then([this](const raft::log_position& at) { settled(at.index); },
            [this](const caf::error& e) { cannot_start(e); });
}

leader_forwarder_parts replica_state::forwarder_parts() {
  return {.partition = parts_->partition,
          .client = draw(),
          .time = parts_->time,
          .times = parts_->times,
          .calls_max = parts_->proposals_max,
          .leader =
              [this] {
                return guessed_leader_.value != 0 ? guessed_leader_
                                                  : any_leader();
              },
          .here =
              [this] {
                return leads() ? caf::actor_cast<member_actor>(self_)
                               : member_actor{};
              },
          .peer_sender = [this] { return parts_->peer_sender; },
          .shows = [this](log_index index) { return shows(index); },
          .parked = [this] { schedule_forwarder_tick(); },
          .own_term = [this] { return has_input() ? core_->term() : term_id{}; },
          .applied = [this] { return applied_; },
          .refused_writes = &parts_->figures.refused_writes};
}

void replica_state::schedule_forwarder_tick() {
  if (!has_others() && !std::exchange(is_forwarder_tick_due_, true))
    self_->delayed_send(self_, forwarder_tick_interval, forwarder_tick{});
}

void replica_state::on_forwarder_tick() {
  is_forwarder_tick_due_ = false;
  forwarder_->tick();
  if (forwarder_->is_busy())
    schedule_forwarder_tick();
}

bool replica_state::shows(log_index index) {
  return index <= applied_ || (answers_at_once_ && parts_->view.admit(index));
}

node_id replica_state::other_leader() const {
  const auto leader = any_leader();
  return leader == parts_->self ? node_id{} : leader;
}

/// A replica that was given up hears of no new leader, so its remaining calls try
/// the voters in turn. A voter that does not lead refuses them without effect.
void replica_state::guess_leader() {
  auto voters = core_->members().voters;
  std::erase(voters, parts_->self);
  if (!voters.empty())
    guessed_leader_ = voters[guesses_++ % voters.size()];
}

void replica_state::cannot_start(const caf::error& e) {
  spdlog::error("partition {}: cannot read the stored data: {}",
                parts_->partition.value, api::from_caf(e).message);
  self_->quit(caf::exit_reason::unhandled_exception);
}

/// The log is looked at after the tables: it may have been compacted to them.
void replica_state::settled(log_index applied) {
  self_->request(parts_->writer, load_timeout, load_group{parts_->partition})
      .then([this, applied](
                const raft::stored_group& stored) { loaded(stored, applied); },
            [this](const caf::error& e) { cannot_start(e); });
}

void replica_state::loaded(const raft::stored_group& stored,
                           log_index applied) {
  if (applied > stored.last) {
    cannot_start(
        api::to_caf({errc::data_loss, "the database is ahead of the Raft log, "
                                      "so the end of the log was lost"}));
    return;
  }
  raft::fsm::settings s;
  s.self = parts_->self;
  s.members = parts_->members;
  s.heartbeat_every = parts_->times.heartbeat_every;
  s.election_after = parts_->times.election_after;
  s.election_stagger = parts_->times.election_stagger;
  s.election_rotation = parts_->partition.value;
  s.seed = draw();
  s.uncommitted_max = parts_->proposals_max;
  if (parts_->has_peers && stored.last > log_index{})
    s.alone_after = alone_after_waits * s.election_after;
  // What is compacted away is in the tables.
  applied_ = std::max(applied, stored.snapshot.last.index);
  core_.emplace(std::move(s), stored, applied_);
  on_tick();
}

void replica_state::follow_fitness(const fitness::cluster_view& fitness) {
  core_->set_unfit(fitness.own.steps_aside);
  if (!fitness.own.steps_aside || !leads())
    return;
  std::set<node_id> fit;
  for (const auto& peer : fitness.peers)
    if (peer.is_fit)
      fit.insert(peer.id);
  core_->transfer_to_fit(fit);
}

void replica_state::on_disconnected(const peer_disconnected& m) {
  if (!has_input())
    return;
  core_->tick(now());
  core_->connection_closed(m.member);
  carry_out(core_->take_output());
}

void replica_state::on_tick(const fitness::cluster_view* fitness) {
  report_leadership();
  if (parts_->was_removed != nullptr && *parts_->was_removed)
    core_->trust_sole_voter();
  if (given_up_) {
    if (forwarder_->has_parked())
      guess_leader();
    forwarder_->tick();
    parts_->figures.leaderless_since.set(0);
  }
  if (!has_input())
    return;
  core_->tick(now());
  if (fitness != nullptr)
    follow_fitness(*fitness);
  carry_out(core_->take_output(), true);
  note_contact();
  if (has_others()) {
    parts_->figures.mailbox.set(self_->mailbox().size());
    forwarder_->tick();
    announce();
  }
  note_figures();
}

void replica_state::note_figures() {
  auto& f = parts_->figures;
  f.held.set(1);
  f.leads.set(leads() ? 1 : 0);
  f.term.set(core_->term().value);
  f.commit.set(core_->commit().value);
  f.applied.set(applied_.value);
  f.leader.set(core_->leader().value);
  f.leader_heard.set(std::max(
      f.leader_heard.get(),
      static_cast<std::uint64_t>(last_contact_.time_since_epoch().count())));
  note_lag();
  const auto& voters = core_->members().voters;
  if (const auto told = f.voters.load(); !told || *told != voters)
    f.voters = std::make_shared<const std::vector<node_id>>(voters);
  if (any_leader().value != 0)
    f.leaderless_since.set(0);
  else if (f.leaderless_since.get() == 0)
    f.leaderless_since.set(
        static_cast<std::uint64_t>(now().time_since_epoch().count()));
}

/// After a pause or a lost contact, the first messages may have waited in the
/// sockets, and say nothing about the present.
void replica_state::note_contact() {
  const auto timeout = parts_->times.election_after;
  const auto ends_gap = [timeout](steady_time& previous, steady_time latest) {
    const auto earlier = std::exchange(previous, latest);
    return earlier != steady_time{} && latest - earlier >= timeout;
  };
  const bool was_paused = ends_gap(ticked_at_, now());
  const bool was_cut_off =
      ends_gap(core_contact_, core_->last_contact()) && !leads();
  if (was_paused || was_cut_off)
    contact_doubted_until_ = ticked_at_ + timeout / 2;
  if (ticked_at_ >= contact_doubted_until_)
    last_contact_ = core_contact_;
}

void replica_state::note_lag() {
  // A standalone node gets no ticks, and is its own majority.
  if (!has_others())
    last_contact_ = now();
  const auto as_figure = [](steady_time time) {
    return static_cast<std::uint64_t>(time.time_since_epoch().count());
  };
  lag_.observe(core_->group_commit(), applied_, last_contact_);
  auto& figures = parts_->figures;
  figures.current_at.set(as_figure(lag_.current_at()));
  figures.behind_since.set(
      as_figure(lag_.behind_since().value_or(steady_time{})));
}

bool replica_state::is_backlogged() const {
  return bytes_unsynced_ >= unsynced_bytes_max
         || core_->held_messages() >= held_messages_max;
}

void replica_state::on_messages(const raft_in& m) {
  if (!has_input())
    return; // said again, if it matters
  const auto passes_by = [this](const raft::message& each) {
    return ((unwanted_ && core_->is_spared()) || is_backlogged())
           && std::holds_alternative<raft::append_request>(each.body);
  };
  for (const auto& each : m.messages)
    if (!passes_by(each))
      core_->step(each);
  carry_out(core_->take_output());
}

// -- writes -------------------------------------------------------------------

result<void> replica_state::check(const pb::Command& command) const {
  if (const auto fine = model::check_command(command); !fine)
    return fine;
  const auto set = model::command_set(command);
  return set == 1 ? result<void>{}
                  : cluster::check_all_apply(*parts_->cluster(), set);
}

caf::result<model::outcome> replica_state::propose(const api::propose& m) {
  if (const auto fine = check(*m.command); !fine)
    return api::to_caf(fine.error());
  if (spdlog::should_log(spdlog::level::debug))
    spdlog::debug("write requested on this node: {}",
                  model::describe(*m.command));
  auto command = trace::with_context(m.command, m.meta.trace);
  const bool is_forwarded =
      leads() ? forwarder_->should_queue(bytes_in_progress_ + bytes_committed_)
              : has_others();
  return is_forwarded ? forwarder_->pass(command, m.meta.deadline)
                      : take(std::move(command), false);
}

/// Another member looked at the command already; this one looks again, since it
/// came over the wire.
caf::result<model::outcome> replica_state::propose(const propose_here& m) {
  // A leader that has just started may not know every member's version yet.
  // The node that forwarded the write has checked them.
  if (const auto fine = check(*m.command);
      !fine && fine.error().code != errc::unavailable)
    return api::to_caf(fine.error());
  return take(m.command, true, m.bound);
}

caf::result<model::outcome>
replica_state::propose(const api::propose_in_term& m) {
  if (const auto fine = check(*m.command); !fine)
    return api::to_caf(fine.error());
  if (m.term == 0 || m.term != reported_term_)
    return api::to_caf({errc::unavailable, "the partition's leader changed"});
  if (spdlog::should_log(spdlog::level::debug))
    spdlog::debug("write requested on this node: {}",
                  model::describe(*m.command));
  // Like a write from another member, it is never passed on.
  return take(m.command, true, {term_id{m.term}});
}

caf::result<model::outcome>
replica_state::take(std::shared_ptr<const pb::Command> command, bool by_other,
                    term_binding bound) {
  if (!leads())
    return api::to_caf({errc::unavailable, "the partition has no leader yet"});
  trace::span traced(trace::context_of(*command), "raft commit",
                     by_other ? trace::kind::server : trace::kind::internal);
  if (traced)
    command = trace::with_context(std::move(command), traced.context());
  command = model::with_command_set(std::move(command));
  auto payload =
      std::make_shared<const std::string>(command->SerializeAsString());
  if (collected_.size() + waiting_.size() >= parts_->proposals_max
      || bytes_in_progress_ + bytes_committed_ + payload->size()
             > parts_->proposal_bytes_max)
    return api::to_caf(
        {errc::resource_exhausted, "too many writes in progress"});
  if (collected_.empty())
    self_->send(self_, flush_proposals{});
  bytes_in_progress_ += payload->size();
  collected_.push_back({std::move(command), std::move(payload), reply{self_},
                        by_other, std::move(traced), bound});
  return caf::delegated<model::outcome>{};
}

void replica_state::hold(const hold_proposals& m) {
  held_until_ = now() + m.at_most;
  flush();
}

result<raft::log_position> replica_state::append(collected& proposal) {
  const auto term = proposal.bound.term;
  if (!leads() || (term != term_id{} && term != core_->term()))
    return fail(errc::unavailable, "not the leader");
  const auto client = proposal.command->client();
  const auto ticket = proposal.command->ticket();
  // The follower learns the outcome when it applies the first attempt.
  if (ticket != 0 && !tickets_.is_new(term, client, ticket))
    return fail(errc::unknown, "the write may already have been applied");
  const auto position = core_->propose(std::move(proposal.payload));
  if (position && ticket != 0)
    tickets_.add(term, client, ticket, proposal.bound.oldest_ticket);
  return position;
}

void replica_state::flush() {
  if (const auto left = held_until_ - now();
      held_until_ != steady_time{} && left.count() > 0) {
    self_->delayed_send(self_, left, flush_proposals{});
    return;
  }
  for (auto& c : std::exchange(collected_, {})) {
    const auto bytes = c.payload->size();
    const auto position = append(c);
    if (!position) {
      bytes_in_progress_ -= bytes;
      c.traced.fail(position.error().code);
      // Leadership goes elsewhere: the next leader does it.
      if (position.error().code == errc::unavailable && has_others()
          && !c.passed)
        forwarder_->park(c.command, std::move(c.to));
      else
        c.to.fail(position.error());
      continue;
    }
    c.traced.set("muster.partition", parts_->partition.value)
        .set("raft.term", position->term.value)
        .set("raft.index", position->index.value);
    waiting_.push_back({*position, std::move(c.command), bytes, std::move(c.to),
                        std::move(c.traced)});
  }
  if (has_input())
    carry_out(core_->take_output());
}

void replica_state::on_written(const log_written& m) {
  for (; !unsynced_.empty() && unsynced_.front().number <= m.write;
       unsynced_.pop_front())
    bytes_unsynced_ -= unsynced_.front().bytes;
  core_->written(m.write);
  carry_out(core_->take_output());
  install();
}

void replica_state::on_applied(const applied_upto& m) {
  applied_ = std::max(applied_, m.position.index);
  applied_term_ = std::max(applied_term_, m.position.term);
  while (!committed_.empty() && committed_.front().upto <= applied_) {
    bytes_committed_ -= committed_.front().bytes;
    committed_.pop_front();
  }
  note_figures();
  report_leadership();
  answer_reads();
  for (const auto& write : m.forwarded)
    forwarder_->applied(write.sequence, write.outcome);
  forwarder_->retry_lost(m.position.term, m.watched_since);
  forwarder_->answer_late();
  // The no-op of the own term is applied: nothing older is left to catch up.
  if (!announced_ && leads() && m.position.term == core_->term()) {
    announced_ = true;
    caf::anon_send(parts_->starter, replica_ready{parts_->partition});
  }
}

// -- reads --------------------------------------------------------------------

caf::result<log_index> replica_state::read(const api::read_barrier&) {
  if (!core_)
    return api::to_caf({errc::unavailable, "the partition is starting"});
  return leads() || !has_others() ? begin_read(false) : forwarder_->pass_read();
}

caf::result<log_index> replica_state::read(const read_here& m) {
  if (m.by_several && (!core_ || core_->members().voters.size() < 2))
    return api::to_caf(
        {errc::unavailable, "this node is the partition's only voter"});
  // The caller waits until its own tables have reached the index.
  if (has_input() && m.caller_term != term_id{})
    if (const auto index = core_->read_index_for(m.caller, m.caller_term))
      return *index;
  return begin_read(true);
}

caf::result<log_index> replica_state::begin_read(bool by_other) {
  if (!has_input())
    return api::to_caf({errc::unavailable, "the partition is starting"});
  const auto context = ++read_context_;
  if (const auto asked = core_->read_index(context); !asked)
    return api::to_caf(asked.error());
  reads_.push_back({context, log_index{~0ULL}, reply{self_}, by_other});
  carry_out(core_->take_output());
  return caf::delegated<log_index>{};
}

void replica_state::answer_reads() {
  std::erase_if(reads_, [this](waiting_read& r) {
    if (r.index > applied_)
      return false;
    r.to.deliver(r.index);
    return true;
  });
}

// -- effects ------------------------------------------------------------------

/// Every member has a replica of partition 0, and no commit waits for its
/// learners. In a large cluster, their messages would be most of a write's cost.
void replica_state::send_messages(std::vector<raft::message> messages,
                                  bool is_tick) {
  const auto partition = parts_->partition;
  const auto& members = core_->members();
  if (partition == meta_partition && !is_tick && !members.learners.empty()
      && leads()) {
    const auto for_learners =
        std::ranges::stable_partition(messages, [&](const auto& each) {
          return raft::is_voter(members, each.to);
        });
    if (!for_learners.empty())
      self_->send(parts_->peer_sender,
                  raft_out{partition,
                           {std::make_move_iterator(for_learners.begin()),
                            std::make_move_iterator(for_learners.end())},
                           true});
    messages.erase(for_learners.begin(), for_learners.end());
  }
  if (!messages.empty())
    self_->send(parts_->peer_sender, raft_out{partition, std::move(messages)});
}

void replica_state::carry_out(raft::output out, bool is_tick) {
  // The order is the core's: write first, then apply what got committed.
  if (out.write != 0) {
    append_log m;
    m.batch.group = parts_->partition;
    m.batch.state = out.state;
    m.batch.entries = std::move(out.entries);
    m.write = out.write;
    m.queued = now();
    auto& write = unsynced_.emplace_back(out.write);
    for (const auto& entry : m.batch.entries)
      write.bytes += entry.payload ? entry.payload->size() : 0;
    bytes_unsynced_ += write.bytes;
    self_->send(parts_->writer, std::move(m));
  }
  if (!out.messages.empty() && has_others())
    send_messages(std::move(out.messages), is_tick);
  for (const auto& f : out.fetches)
    self_
        ->request(parts_->worker, parts_->times.answer_wait,
                  read_log{parts_->partition, f.from, f.bytes_max})
        .then(
            [this, f](const log_entries& found) {
              core_->fetched(f, found.rows);
              carry_out(core_->take_output());
            },
            [this, f](const caf::error&) { core_->fetch_failed(f.follower); });
  for (const auto follower : out.snapshots)
    send_to(follower);
  if (out.became)
    lead_or_follow();
  if (out.diverged.value_or(false))
    caf::anon_send(
        parts_->starter,
        rebuild_group{parts_->partition,
                      "its Raft log has diverged from the majority's"});
  if (out.commit)
    send_apply(out);
  for (const auto& ready : out.reads)
    for (auto& r : reads_)
      if (r.context == ready.context)
        r.index = ready.index;
  if (!out.reads.empty())
    answer_reads();
}

void replica_state::report_leadership() {
  const std::uint64_t term =
      leads() && applied_term_ == core_->term() ? applied_term_.value : 0;
  if (std::exchange(reported_term_, term) != term)
    parts_->on_leadership(term);
}

/// Role or leader changed.
void replica_state::lead_or_follow() {
  report_leadership();
  if (spdlog::should_log(spdlog::level::debug))
    spdlog::debug("partition {}, term {}: {}", parts_->partition.value,
                  core_->term().value,
                  leads() ? "this node leads"
                  : any_leader().value == 0
                      ? "no leader yet"
                      : cluster::member_name(parts_->cluster(), any_leader())
                            + " leads");
  if (!leads()) {
    for (auto& w : waiting_)
      bytes_in_progress_ -= w.bytes;
    std::ranges::move(waiting_, std::back_inserter(stale_));
    waiting_.clear();
    for (auto& r : std::exchange(reads_, {})) {
      if (r.by_other || !has_others())
        r.to.fail({errc::unavailable, "the partition's leader changed"});
      else
        forwarder_->park_read(std::move(r.to));
    }
  }
  if (has_others())
    forwarder_->leader_changed();
}

void replica_state::send_apply(raft::output& out) {
  auto work = std::make_shared<apply_work>();
  work->partition = parts_->partition;
  work->upto = *out.commit;
  work->own_client = forwarder_->client();
  work->entries = std::move(out.committed);
  const auto is_done = [&](const waiting_proposal& w) {
    return w.at.index <= work->upto;
  };
  std::size_t bytes = 0;
  while (!waiting_.empty() && is_done(waiting_.front())) {
    bytes += waiting_.front().bytes;
    work->waiting.push_back(std::move(waiting_.front()));
    waiting_.pop_front();
  }
  if (bytes != 0) {
    bytes_in_progress_ -= bytes;
    bytes_committed_ += bytes;
    committed_.push_back({work->upto, bytes});
  }
  if (!stale_.empty()) {
    const auto rest = std::ranges::partition(stale_, is_done);
    std::move(stale_.begin(), rest.begin(), std::back_inserter(work->waiting));
    stale_.erase(stale_.begin(), rest.begin());
    std::ranges::sort(work->waiting, {}, [](const auto& w) {
      return std::pair{w.at.index, w.at.term};
    });
  }
  for (auto& w : work->waiting)
    w.traced.end();
  self_->send(parts_->worker, apply_committed{std::move(work)});
}

/// A follower is ready once it has applied what was committed when it asked.
void replica_state::announce() {
  const auto leader = other_leader();
  // What no leader agreed with yet may be what only this node ever heard of.
  if (announced_ || announcing_ || leader.value == 0 || !core_->is_in_touch())
    return;
  announcing_ = true;
  self_
      ->request(parts_->peer_sender, parts_->times.answer_wait,
                read_at{leader, parts_->partition})
      .then(
          [this](log_index index) {
            announcing_ = false;
            // Given up meanwhile, its tables are not to be shown again.
            if (announced_ || given_up_ || applied_ < index)
              return;
            announced_ = true;
            caf::anon_send(parts_->starter, replica_ready{parts_->partition});
          },
          [this](const caf::error&) { announcing_ = false; });
}

namespace {

using replica_ptr = replica_impl::stateful_pointer<replica_state>;

replica_impl::behavior_type replica(replica_ptr self,
                                    const replica_parts& parts) {
  scheduling::add_trait(*self, scheduling::trait::runs_on_caller);
  scheduling::add_trait(*self, scheduling::trait::urgent);
  auto& s = self->state;
  s.start(parts);
  return {
      [&s](const api::propose& m) { return s.propose(m); },
      [&s](const api::read_barrier& m) { return s.read(m); },
      [&s](const raft_tick& m) { s.on_tick(m.fitness.get()); },
      [&s](const peer_disconnected& m) { s.on_disconnected(m); },
      [&s](forwarder_tick) { s.on_forwarder_tick(); },
      [&s](const raft_in& m) { s.on_messages(m); },
      [&s](const propose_here& m) { return s.propose(m); },
      [&s](const api::propose_in_term& m) { return s.propose(m); },
      [&s](const read_here& m) { return s.read(m); },
      [&s](const log_written& m) { s.on_written(m); },
      [&s](const applied_upto& m) { s.on_applied(m); },
      [&s](const flush_proposals&) { s.flush(); },
      [&s](const hold_proposals& m) { s.hold(m); },
      [&s](get_group) { return s.status(); },
      [&s](const change_group& m) { return s.change(m); },
      [&s](const hand_over& m) { return s.hand_over_to(m); },
      [&s](const get_removal_permit& m) { return s.removal_permit(m); },
      [&s](const give_up_group& m) { return s.give_up(m); },
      [&s](make_way) { return s.leave_to_learn(); },
      [&s](answer_at_once) { s.answer_elsewhere(); },
      [&s](const plan_cut& m) { return s.plan(m); },
      [&s](const log_cut& m) { s.on_cut(m); },
      [&s](const describe_snapshot& m) { return s.describe(m); },
      [&s](const weigh_snapshot& m) { return s.weigh(m); },
      [&s](const take_snapshot& m) { return s.accept(m); },
  };
}

} // namespace

member_actor spawn_replica(caf::actor_system& system, replica_parts parts) {
  return system.spawn(replica, std::move(parts));
}

} // namespace muster::runtime
