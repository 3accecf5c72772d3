#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <spdlog/spdlog.h>

#include "actors/core/model/command_set.hpp"
#include "actors/core/raft/bound_writes.hpp"
#include "actors/runtime/raft/member.hpp"
#include "actors/support/trace/commands.hpp"
#include "actors/support/trace/propagation.hpp"
#include "muster/command.pb.h"

/// Writes and reads of one partition that a member which leads it does for this
/// node.
namespace muster::runtime {

/// What a `leader_forwarder` works with. The functions are called on its
/// actor's thread.
struct leader_forwarder_parts {
  partition_id partition;
  /// Names what this node passes on, so that a repetition is known: another
  /// number at each start.
  std::uint64_t client = 0;
  const clock& time;
  replica_times times;
  /// In progress at most, of writes and again of reads.
  std::size_t calls_max = 16384;
  /// Further writes wait here while the leader has this many bytes to answer.
  /// A backlog at the leader could outlast every deadline, and would still be
  /// applied, so that retries keep all writes failing.
  std::size_t window_bytes = std::size_t{4} << 20U;
  /// Writes up to this size bypass the window, so that large ones cannot make
  /// sessions and health checks expire.
  std::size_t small_write_bytes = std::size_t{8} << 10U;
  /// The partition counts as overloaded for this long after a queued write has
  /// missed its deadline or was refused.
  milliseconds overload_period{10'000};
  /// Under overload, a write must be expected this long before its deadline.
  milliseconds deadline_margin{1'000};
  /// Who leads, as far as known; 0 = nobody.
  std::function<node_id()> leader;
  /// The replica of this node, if that is who leads; else null.
  std::function<member_actor()> here;
  /// Null while it is being restarted.
  std::function<peer_sender_actor()> peer_sender;
  /// Whether readers of this node see everything up to that index.
  std::function<bool(log_index)> shows;
  /// Called when something begins to wait for a leader or for the window. Null:
  /// `tick` is called all the time.
  std::function<void()> parked{};
  /// The term of this node's replica while it takes part in its group, else 0.
  /// Null: there is no replica.
  std::function<term_id()> own_term{};
  /// How far that replica has applied its log. Null: writes are not bound to
  /// terms, because nobody calls `retry_lost`.
  std::function<log_index()> applied{};
  /// Counts the queued writes that were refused, unless it is null.
  std::atomic<std::uint64_t>* refused_writes = nullptr;
};

/// Has the leader do what was asked of this node, and answers once readers here
/// see it. Without a leader calls wait, at most `leader_wait`. A write is named,
/// so that it may be asked for again and is done once. Owned by one actor, of
/// the type that `Self` points to; everything runs on its thread.
template <class Self>
class leader_forwarder {
public:
  leader_forwarder(Self self, leader_forwarder_parts parts)
      : self_(self), parts_(std::move(parts)) {}

  /// Answers the message that is being handled. `deadline` is the caller's, if
  /// it has one.
  caf::result<model::outcome>
  pass(const std::shared_ptr<const pb::Command>& command,
       steady_time deadline = {}) {
    if (writes_.size() + late_.size() >= parts_.calls_max)
      return api::to_caf(
          {errc::resource_exhausted, "too many writes in progress"});
    auto write = named(command, reply{self_});
    if (deadline != steady_time{})
      write->deadline = deadline;
    pass_on(std::move(write), writes_);
    return caf::delegated<model::outcome>{};
  }
  caf::result<log_index> pass_read() {
    if (reads_.size() + late_.size() >= parts_.calls_max)
      return api::to_caf(
          {errc::resource_exhausted, "too many reads in progress"});
    pass_on(read_for(reply{self_}), reads_);
    return caf::delegated<log_index>{};
  }

  /// For the next leader, or this node once it takes writes again.
  void park(const std::shared_ptr<const pb::Command>& command, reply to) {
    wait(named(command, std::move(to)), writes_);
  }
  void park_read(reply to) { wait(read_for(std::move(to)), reads_); }

  /// Another member may lead now. Who was asked before leads no more, and may be
  /// dead or cut off: the next leader is asked as well.
  void leader_changed() {
    leave_old_leader(writes_);
    leave_old_leader(reads_);
    pass_queued(writes_);
    pass_parked();
  }

  /// Time passed: what failed for a moment is tried again, what waited too long
  /// is given up.
  void tick() {
    drop_overdue(writes_);
    drop_overdue(reads_);
    std::erase_if(writes_.queued,
                  [this](const auto& p) { return refuses_late(*p, writes_); });
    pass_parked();
    if (refused_ != 0 && !is_overloaded())
      spdlog::info("partition {} has stopped refusing writes; it refused {}",
                   parts_.partition.value, std::exchange(refused_, 0));
  }

  /// The client ID in the writes that this forwarder passes on.
  std::uint64_t client() const { return parts_.client; }

  /// This node has applied one of those writes. A small one then needs no
  /// response, but the window waits for the leader. Call `answer_late` next.
  void applied(std::uint64_t sequence, const model::outcome& outcome) {
    if (const auto bound = bound_.take(sequence))
      complete(bound, outcome, writes_);
    else if (const auto found = writes_.asked.find(sequence);
             found != writes_.asked.end() && found->second->bytes == 0)
      complete(std::shared_ptr{found->second}, outcome, writes_);
  }

  /// Sends the writes again that an earlier leader did not commit. Call it
  /// after `applied`; see `raft::bound_writes::take_lost`.
  void retry_lost(term_id applied_term, log_index watched_since) {
    const auto lost = bound_.take_lost(applied_term, watched_since);
    for (const auto& write : lost) {
      write->unbind();
      if (writes_.take_back(*write))
        wait(write, writes_);
    }
    if (!lost.empty())
      pass_parked();
  }

  /// Readers may see more now.
  void answer_late() {
    std::erase_if(late_, [this](late_answer& a) {
      if (!parts_.shows(a.index))
        return false;
      if (a.outcome)
        a.to.deliver(std::move(*a.outcome));
      else
        a.to.deliver(a.index);
      return true;
    });
  }

  /// Whether something waits for a leader.
  bool has_parked() const {
    return !writes_.parked.empty() || !reads_.parked.empty();
  }

  /// Whether a leader with this many unapplied bytes should queue its own
  /// clients' writes here too.
  bool should_queue(std::size_t backlog_bytes) const {
    return backlog_bytes >= parts_.window_bytes || !writes_.queued.empty();
  }

  /// Whether `tick` or `answer_late` still has work to do.
  bool is_busy() const {
    return has_parked() || !writes_.queued.empty() || !late_.empty()
           || refused_ != 0;
  }

private:
  /// Done elsewhere; answered once it is shown here too.
  struct late_answer {
    log_index index;
    std::optional<model::outcome> outcome; ///< none: a read
    reply to;
  };
  /// What the member that leads has to do, or does.
  struct passed {
    std::uint64_t number = 0; ///< in the order in which they came
    steady_time until;
    reply to;
    /// Somebody was asked and did not say that nothing happened.
    bool perhaps_done = false;
    /// Who was asked last, and which time that was: the failure of an earlier
    /// time is no news.
    node_id asked{};
    std::uint64_t turn = 0;
    /// Of a write while it is in `bound_`, else 0.
    std::uint64_t ticket = 0;
    /// Its share of the window; none for a read or a small write.
    std::size_t bytes = 0;
    steady_time deadline{};
    bool was_queued = false;
    bool is_complete = false;
    steady_time sent{}; ///< the last time
  };
  struct passed_write : passed {
    using answer = model::outcome;
    std::shared_ptr<const pb::Command> command;
    trace::span traced;

    /// None of its attempts had any effect.
    void unbind() {
      this->ticket = 0;
      this->perhaps_done = false;
    }
    propose_here for_here() const { return {command}; }
    late_answer late(const answer& o) {
      traced.end();
      return {o.index, o, std::move(this->to)};
    }
  };
  struct passed_read : passed {
    using answer = log_index;

    static read_here for_here() { return {}; }
    late_answer late(const answer& index) {
      return {index, {}, std::move(this->to)};
    }
  };
  /// All of one kind.
  template <class Passed>
  struct passing {
    /// Of a leader; by number.
    std::map<std::uint64_t, std::shared_ptr<Passed>> asked;
    std::vector<std::shared_ptr<Passed>> parked; ///< for the next leader
    std::deque<std::shared_ptr<Passed>> queued;  ///< for room in the window
    std::size_t asked_bytes = 0;
    /// How long the leader took for its last response.
    steady_time::duration latency{};

    std::size_t size() const {
      return asked.size() + parked.size() + queued.size();
    }
    /// Returns false if the call was not in `asked`.
    bool take_back(const Passed& p) {
      if (asked.erase(p.number) == 0)
        return false;
      asked_bytes -= p.bytes;
      return true;
    }
  };

  steady_time now() const { return parts_.time.steady(); }

  term_id own_term() const {
    return parts_.own_term ? parts_.own_term() : term_id{};
  }

  read_at for_other(const passed_read&, node_id leader) const {
    return {leader, parts_.partition, false, own_term()};
  }
  propose_at for_other(const passed_write& write, node_id leader) const {
    return {.to = leader,
            .partition = parts_.partition,
            .command = write.command,
            .own_term = write.bytes == 0 ? own_term() : term_id{},
            .ticket = write.ticket,
            .oldest_ticket = write.ticket != 0 ? bound_.oldest_ticket() : 0};
  }

  /// Returns false if the call must not be sent now. A write whose attempts
  /// may have had an effect keeps its way of detecting repetitions.
  static bool begin_attempt(const std::shared_ptr<passed_read>&, bool) {
    return true;
  }
  bool begin_attempt(const std::shared_ptr<passed_write>& write, bool is_here) {
    const auto term = own_term();
    if (write->ticket != 0)
      return !is_here && bound_.repeat(write->ticket, term);
    if (!is_here && parts_.applied && term != term_id{} && term != unbound_term_
        && write->bytes == 0 && !write->perhaps_done) {
      write->ticket = ++number_;
      bound_.bind(write->ticket, write, term, parts_.applied());
    }
    return true;
  }

  /// Notes the failure of a bound write's attempt, also of an earlier one.
  /// Returns true if the write has been sent again, or is parked for that.
  static bool retry_unbound(const std::shared_ptr<passed_read>&, std::uint64_t,
                            term_id, const error&) {
    return false;
  }
  bool retry_unbound(const std::shared_ptr<passed_write>& write,
                     std::uint64_t ticket, term_id term, const error& why) {
    const bool is_refused = is_refusal(*write, why);
    if (!(is_refused || nothing_happened(why)) || !bound_.refuse(ticket))
      return false;
    write->unbind();
    // An older version refuses every bound write.
    if (is_refused)
      unbound_term_ = term;
    if (!is_refused && writes_.asked.contains(write->number))
      return false;
    if (writes_.take_back(*write))
      wait(write, writes_);
    pass_parked();
    return true;
  }

  /// Nothing was done there; another member may be asked.
  static bool nothing_happened(const error& e) {
    return e.code == errc::unavailable || e.code == errc::resource_exhausted;
  }

  /// The leader has checked the command and not appended it. A refusal for a
  /// member's version can end soon, but callers need it at once to fall back.
  static bool is_refusal(const passed_write&, const error& e) {
    return e.code == errc::failed_precondition
           || e.code == errc::invalid_argument || e.code == errc::unimplemented;
  }
  static bool is_refusal(const passed_read&, const error&) { return false; }

  /// Asked twice, it is done once.
  std::shared_ptr<passed_write>
  named(const std::shared_ptr<const pb::Command>& command, reply to) {
    auto copy = std::make_shared<pb::Command>(*model::with_command_set(command));
    copy->set_client(parts_.client);
    copy->set_sequence(++number_);
    trace::span traced(trace::context_of(*copy), "forward to leader",
                       trace::kind::client);
    if (traced)
      copy->set_traceparent(trace::format_traceparent(traced.context()));
    auto out = std::make_shared<passed_write>(
        passed_write{{number_, now() + parts_.times.leader_wait, std::move(to)},
                     std::move(copy), std::move(traced)});
    if (const auto bytes = out->command->ByteSizeLong();
        bytes > parts_.small_write_bytes)
      out->bytes = bytes;
    out->deadline = now() + parts_.times.answer_wait;
    return out;
  }

  std::shared_ptr<passed_read> read_for(reply to) {
    return std::make_shared<passed_read>(passed_read{
        {++number_, now() + parts_.times.leader_wait, std::move(to)}});
  }

  template <class Passed>
  void pass_on(std::shared_ptr<Passed> p, passing<Passed>& all) {
    if (p->bytes == 0
        || (all.queued.empty() && all.asked_bytes < parts_.window_bytes)) {
      ask(std::move(p), all);
      return;
    }
    p->was_queued = true;
    all.queued.push_back(std::move(p));
    if (parts_.parked)
      parts_.parked();
  }

  template <class Passed>
  void pass_queued(passing<Passed>& all) {
    while (!all.queued.empty() && all.asked_bytes < parts_.window_bytes) {
      auto p = std::move(all.queued.front());
      all.queued.pop_front();
      if (!refuses_late(*p, all))
        ask(std::move(p), all);
    }
  }

  bool is_overloaded() const { return now() < overloaded_until_; }

  void note_overload() { overloaded_until_ = now() + parts_.overload_period; }

  /// Refuses a queued call whose response would come too late. An estimate can
  /// refuse a write that would have succeeded, so it applies only once writes
  /// have really been late.
  template <class Passed>
  bool refuses_late(Passed& p, const passing<Passed>& all) {
    const auto needed = is_overloaded()
                            ? 2 * all.latency + parts_.deadline_margin
                            : steady_time::duration{};
    if (now() + needed < p.deadline)
      return false;
    note_overload();
    const std::string remedy = "send fewer large writes at once, and check that "
                               "a majority of the members is running";
    if (parts_.refused_writes != nullptr)
      ++*parts_.refused_writes;
    if (refused_++ == 0)
      spdlog::warn("partition {} cannot apply its writes in time, and refuses "
                   "some; {}",
                   parts_.partition.value, remedy);
    give_up(p, {errc::resource_exhausted,
                "too many writes in progress; " + remedy});
    return true;
  }

  template <class Passed>
  void ask(std::shared_ptr<Passed> p, passing<Passed>& all) {
    const auto leader = parts_.leader();
    const auto here = parts_.here();
    const auto peer_sender = here ? peer_sender_actor{} : parts_.peer_sender();
    if (leader.value == 0 || (!here && !peer_sender)
        || !begin_attempt(p, static_cast<bool>(here))) {
      wait(std::move(p), all);
      return;
    }
    p->asked = leader;
    p->sent = now();
    const auto turn = ++p->turn;
    all.asked.emplace(p->number, p);
    all.asked_bytes += p->bytes;
    // An answer is one also if it comes after somebody else was asked.
    const auto done = [this, p, &all](const typename Passed::answer& answer) {
      complete(p, answer, all);
      answer_late();
    };
    const auto failed = [this, p, turn, &all, ticket = p->ticket,
                         term = own_term()](const caf::error& e) {
      const auto why = api::from_caf(e);
      if ((api::is_ours(e) && retry_unbound(p, ticket, term, why))
          || turn != p->turn || !all.take_back(*p))
        return;
      pass_queued(all);
      if (api::is_ours(e) && is_refusal(*p, why) && !p->perhaps_done) {
        give_up(*p, why);
        return;
      }
      if (!api::is_ours(e) || !nothing_happened(why))
        p->perhaps_done = true;
      // A read changes nothing, and the name of a command makes it safe to ask
      // again.
      if (now() < p->until)
        this->wait(p, all);
      else
        give_up(*p, why);
    };
    const auto at_most = parts_.times.answer_wait;
    if (here)
      self_->request(here, at_most, p->for_here()).then(done, failed);
    else
      self_->request(peer_sender, at_most, for_other(*p, leader))
          .then(done, failed);
  }

  template <class Passed>
  void complete(const std::shared_ptr<Passed>& p,
                const typename Passed::answer& answer, passing<Passed>& all) {
    if (std::exchange(p->is_complete, true))
      return;
    bound_.take(std::exchange(p->ticket, 0));
    all.latency = now() - p->sent;
    if (p->was_queued && now() >= p->deadline)
      note_overload();
    if (!all.take_back(*p)) {
      std::erase(all.parked, p);
      std::erase(all.queued, p);
    }
    late_.push_back(p->late(answer));
    pass_queued(all);
  }

  template <class Passed>
  void wait(std::shared_ptr<Passed> p, passing<Passed>& all) {
    all.parked.push_back(std::move(p));
    if (parts_.parked)
      parts_.parked();
  }

  template <class Passed>
  void leave_old_leader(passing<Passed>& all) {
    std::erase_if(all.asked, [&, leader = parts_.leader()](const auto& each) {
      const auto& p = each.second;
      if (p->asked == leader)
        return false;
      p->perhaps_done = true;
      all.asked_bytes -= p->bytes;
      wait(p, all);
      return true;
    });
  }

  template <class Passed>
  void pass_parked(passing<Passed>& all) {
    for (auto& p : std::exchange(all.parked, {}))
      pass_on(std::move(p), all);
  }
  void pass_parked() {
    if (parts_.leader().value == 0)
      return;
    pass_parked(writes_);
    pass_parked(reads_);
  }

  template <class Passed>
  void drop_overdue(passing<Passed>& all) {
    std::erase_if(all.parked, [this](const auto& p) {
      if (now() < p->until)
        return false;
      give_up(*p, {errc::unavailable, "the partition has no leader; check that "
                                      "a majority of the members is running"});
      return true;
    });
  }

  void give_up(passed_write& w, const error& why) {
    w.traced.fail(why.code);
    if (bound_.take(std::exchange(w.ticket, 0)) || w.perhaps_done)
      w.to.fail({errc::unknown, "the partition's leader did not respond; the "
                                "write may or may not have been applied"});
    else
      w.to.fail(why);
  }
  static void give_up(passed_read& r, const error& why) { r.to.fail(why); }

  Self self_;
  leader_forwarder_parts parts_;
  passing<passed_write> writes_;
  passing<passed_read> reads_;
  raft::bound_writes<std::shared_ptr<passed_write>> bound_;
  /// Its leader has refused a bound write.
  term_id unbound_term_;
  std::vector<late_answer> late_;
  std::uint64_t number_ = 0;
  steady_time overloaded_until_{};
  std::size_t refused_ = 0; ///< since the overload began
};

} // namespace muster::runtime
