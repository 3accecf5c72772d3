#include "actors/runtime/cluster/placement.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <caf/send.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/cluster/member_name.hpp"
#include "actors/core/cluster/record.hpp"
#include "actors/core/cluster/zones.hpp"
#include "actors/core/raft/members.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/cluster/placement_survey.hpp"
#include "muster/command.pb.h"

namespace muster::runtime {

namespace {

/// To oneself: see how things are, if this node leads partition 0.
struct look_around {};
/// A message to self: check whether partitions wait for this node's vote.
struct check_own_votes {};

} // namespace

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::look_around)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::check_own_votes)

namespace muster::runtime {

namespace {

using placement_impl = placement_actor::extend<caf::reacts_to<look_around>,
                                               caf::reacts_to<check_own_votes>>;

constexpr milliseconds replica_timeout{2'000};
constexpr milliseconds propose_timeout{10'000};
constexpr unsigned hurried_max = 100;
/// A start is not delayed, and a long transfer does not keep the members busy.
constexpr milliseconds vote_check_interval{100};
constexpr unsigned quick_vote_checks = 30;

using record_ptr = std::shared_ptr<const pb::MembershipRecord>;

/// An order as a phrase for the log.
std::string told(const pb::GroupOrder& what,
                 const cluster::member_list_ptr& members) {
  const auto nodes = [&](const std::string& configuration) {
    std::string out;
    if (const auto all = raft::decode_configuration(configuration))
      for (const auto each : raft::everybody(*all))
        out += (out.empty() ? "" : ", ") + cluster::member_name(members, each);
    return "[" + out + "]";
  };
  if (what.has_dismissal())
    return "delete its replica";
  if (what.dismiss() != 0)
    return "reset the replica on "
           + cluster::member_name(members, node_id{what.dismiss()});
  if (what.transfer_to() != 0)
    return "transfer leadership to "
           + cluster::member_name(members, node_id{what.transfer_to()});
  return "change the replicas from " + nodes(what.from()) + " to "
         + nodes(what.to());
}

bool is_alive(const api::member& m) {
  using state = api::member_state;
  return m.state == state::up || m.state == state::draining
         || (m.state == state::starting && m.boot != 0);
}

class placement_state {
public:
  static inline const char* name = "placement";

  explicit placement_state(placement_impl::pointer self) : self_(self) {}

  void start(placement_parts parts) {
    parts_.emplace(std::move(parts));
    look_later();
    check_votes();
  }

  void look();
  void check_votes();
  caf::result<std::string> serve(const placement_here& m);
  caf::result<api::member_survey> survey(const api::survey_members& m);
  caf::result<model::outcome> change(const api::change_member& m);

private:
  /// What is being asked; ends when nobody owes an answer.
  struct question {
    std::size_t open = 1;
    /// Of who leads: whether others vote there, and the term.
    std::map<partition_id, std::pair<bool, std::uint64_t>> ranks;
    reported found;
    std::function<void(const reported&)> done;
  };
  using question_ptr = std::shared_ptr<question>;

  /// Sooner if something was ordered: until a node that is no member any more
  /// has heard of it, its clients' writes wait. What is refused again and again
  /// has time.
  void look_later(bool ordered = false) {
    hurried_ = ordered ? hurried_ + 1 : 0;
    const auto every = parts_->settings.look_every;
    self_->delayed_send(self_,
                        ordered && hurried_ < hurried_max ? every / 5 : every,
                        look_around{});
  }
  member_actor replica(partition_id partition) const {
    const auto& all = parts_->handles.replicas;
    return partition.value < all.size() ? all[partition.value].load()
                                        : member_actor{};
  }
  void confirm_lead();
  void load_record(milliseconds at_most, std::function<void(record_ptr)> done,
                   const std::function<void(const error&)>& failed);
  void report(std::function<void(const pb::PlacementReport&)> done);
  void ask_all(std::function<void(const reported&)> done);
  void ask(node_id who, const question_ptr& q);
  static void take(node_id from, const pb::PlacementReport& report,
                   question& q);
  static void close(const question_ptr& q);
  std::vector<cluster::placed_node>
  nodes_of(const pb::MembershipRecord& record) const;
  void warn_of_zones(const cluster::member_list& members, const reported& now);
  void delay_removals(std::vector<cluster::placed_node>& nodes);
  bool go_on(const record_ptr& record, const reported& now);
  void obey(const pb::GroupOrder& what, const owed_reply& to);
  void dismissed(partition_id partition,
                 const raft::log_position& removal_permit,
                 const owed_reply& to);
  void part_with(node_id who, const member_actor& leader,
                 partition_id partition, const owed_reply& to);
  void order(node_id leader, const pb::GroupOrder& what);
  void forget(node_id who);
  result<void> may_go(const pb::MembershipRecord& record, node_id who) const;
  void propose(const pb::Command& command, const owed_reply& to);
  record_ptr last_known_record() const;
  std::optional<wall_time> leaderless_since(partition_id partition) const;
  api::member_survey survey_of(const pb::MembershipRecord& record,
                               const reported& now) const;

  placement_impl::pointer self_;
  std::optional<placement_parts> parts_;
  /// Looks in a row that ordered something.
  unsigned hurried_ = 0;
  unsigned vote_checks_ = 0;             ///< in a row that found votes missing
  std::set<std::string> critical_zones_; ///< as last logged
  std::map<node_id, steady_time> leaving_since_; ///< as this leader has seen
};

// -- what this node knows -----------------------------------------------------

/// Groups that this node leads.
void placement_state::report(
    std::function<void(const pb::PlacementReport&)> done) {
  struct gathered {
    std::size_t open = 1;
    pb::PlacementReport report;
    std::function<void(const pb::PlacementReport&)> done;
  };
  auto g = std::make_shared<gathered>();
  g->done = std::move(done);
  const auto close = [g] {
    if (--g->open == 0)
      g->done(g->report);
  };
  const auto& replicas = parts_->handles.replicas;
  for (std::size_t p = 0; p < replicas.size(); ++p) {
    const auto member = replicas[p].load();
    if (parts_->handles.bound[p].load())
      g->report.add_bound(p);
    if (!member)
      continue;
    g->report.add_holds(p);
    const auto voters = parts_->handles.figures.partitions[p].voters.load();
    if (voters && !voters->empty()) {
      auto& known = *g->report.add_voters();
      known.set_group(p);
      for (const auto each : *voters)
        known.add_voters(each.value);
    }
    ++g->open;
    self_->request(member, replica_timeout, get_group{})
        .then(
            [g, close](const group_status& s) {
              if (s.led) {
                auto& out = *g->report.add_leads();
                out.set_group(s.led->group.value);
                out.set_term(s.term.value);
                out.set_members(*raft::encode(s.led->members));
                out.set_settled(s.led->settled);
                for (const auto n : s.led->caught_up)
                  out.add_caught_up(n.value);
              }
              close();
            },
            [close](const caf::error&) { close(); });
  }
  close();
}

caf::result<std::string> placement_state::serve(const placement_here& m) {
  pb::PlacementCall call;
  if (!call.ParseFromString(m.call))
    return api::to_caf(
        {errc::invalid_argument, "cannot parse a placement request"});
  auto to = share(reply{self_});
  if (!call.has_order()) {
    report([to](const pb::PlacementReport& r) {
      to->deliver(r.SerializeAsString());
    });
    return caf::delegated<std::string>{};
  }
  obey(call.order(), to);
  return caf::delegated<std::string>{};
}

void placement_state::obey(const pb::GroupOrder& what, const owed_reply& to) {
  const partition_id partition{what.group()};
  const auto member = replica(partition);
  const auto done = [to](const api::done&) { to->deliver(std::string{}); };
  const auto failed = [to](const caf::error& e) { to->fail(api::from_caf(e)); };
  const auto from = raft::decode_configuration(what.from());
  const auto target = raft::decode_configuration(what.to());
  if (what.has_dismissal())
    dismissed(
        partition,
        {term_id{what.dismissal().term()}, log_index{what.dismissal().index()}},
        to);
  else if (!member)
    to->fail({errc::unavailable,
              "the partition is not available on this node; try again"});
  else if (what.dismiss() != 0)
    part_with(node_id{what.dismiss()}, member, partition, to);
  else if (!from || !target)
    to->fail({errc::invalid_argument, "cannot parse a placement request"});
  else if (what.transfer_to() != 0)
    self_
        ->request(member, replica_timeout,
                  hand_over{node_id{what.transfer_to()}})
        .then(done, failed);
  else
    self_->request(member, replica_timeout, change_group{*from, *target})
        .then(done, failed);
}

/// The leader knows what allows the node to forget; the node, whether it may.
void placement_state::part_with(node_id who, const member_actor& leader,
                                partition_id partition, const owed_reply& to) {
  self_->request(leader, replica_timeout, get_removal_permit{who})
      .then(
          [this, who, partition, to](const raft::log_position& at) {
            pb::GroupOrder out;
            out.set_group(partition.value);
            out.mutable_dismissal()->set_term(at.term.value);
            out.mutable_dismissal()->set_index(at.index.value);
            order(who, out);
            to->deliver(std::string{});
          },
          fail_with(to));
}

void placement_state::dismissed(partition_id partition,
                                const raft::log_position& removal_permit,
                                const owed_reply& to) {
  const auto supervisor = parts_->handles.supervisor.load();
  if (!supervisor) {
    to->fail({errc::unavailable, "the node is stopping"});
    return;
  }
  caf::anon_send(supervisor, give_up_group{partition, removal_permit});
  to->deliver(std::string{});
}

// -- what all nodes know ------------------------------------------------------

void placement_state::ask_all(std::function<void(const reported&)> done) {
  auto q = std::make_shared<question>();
  q->done = std::move(done);
  for (std::uint64_t p = 0; p <= parts_->partitions; ++p)
    q->found.groups.push_back({partition_id{p}, {}, {}, false, {}});
  const auto members = parts_->context.members.load();
  for (const auto& m : members->all)
    if (m.id == parts_->self || is_alive(m))
      ask(m.id, q);
  close(q);
}

void placement_state::ask(node_id who, const question_ptr& q) {
  if (who != parts_->self && !parts_->handles.peer_sender.load())
    return;
  ++q->open;
  if (who == parts_->self) {
    report([who, q](const pb::PlacementReport& r) {
      take(who, r, *q);
      close(q);
    });
    return;
  }
  self_
      ->request(parts_->handles.peer_sender.load(), replica_timeout,
                placement_at{who, pb::PlacementCall{}.SerializeAsString()})
      .then(
          [who, q](const std::string& bytes) {
            if (pb::PlacementReport r; r.ParseFromString(bytes))
              take(who, r, *q);
            close(q);
          },
          [q](const caf::error&) { close(q); });
}

/// Of two that say they lead, the one of the later term does. But who is the
/// only voter in its own eyes may have been started without the others,
/// whatever its term.
void placement_state::take(node_id from, const pb::PlacementReport& report,
                           question& q) {
  for (const auto partition : report.holds())
    q.found.holds[from].emplace(partition);
  for (const auto partition : report.bound())
    q.found.bound[from].emplace(partition);
  for (const auto& each : report.voters())
    for (const auto voter : each.voters())
      q.found.voters[partition_id{each.group()}].emplace(voter);
  auto& groups = q.found.groups;
  for (const auto& each : report.leads()) {
    const auto members = raft::decode_configuration(each.members());
    const partition_id partition{each.group()};
    if (!members || partition.value >= groups.size())
      continue;
    cluster::placed_group other{partition, from, *members, each.settled(), {}};
    for (const auto n : each.caught_up())
      other.caught_up.emplace(n);
    const std::pair rank{members->voters.size() > 1, each.term()};
    if (auto& best = q.ranks[partition]; rank > best) {
      best = rank;
      std::swap(groups[partition.value], other);
    }
    if (other.leader.value != 0 && other.members.voters.size() == 1)
      q.found.alone[other.leader].emplace(partition);
  }
}

void placement_state::close(const question_ptr& q) {
  if (--q->open == 0)
    q->done(q->found);
}

/// As of now: what any node acknowledged is in it. A leader that has just lost
/// its majority is asked `at_most` so long.
void placement_state::load_record(
    milliseconds at_most, std::function<void(record_ptr)> done,
    const std::function<void(const error&)>& failed) {
  const auto member = replica(meta_partition);
  const auto tables = parts_->context.tables(meta_partition);
  const auto gave_up = [failed](const caf::error& e) {
    failed(api::from_caf(e));
  };
  if (!member || !tables) {
    failed({errc::unavailable, "partition 0 is starting; try again"});
    return;
  }
  self_->request(member, at_most, api::read_barrier{})
      .then(
          [this, tables, done = std::move(done), failed, gave_up](log_index) {
            api::query who{{}, meta_partition, {}};
            who.what.mutable_membership();
            self_->request(tables, replica_timeout, std::move(who))
                .then(
                    [done, failed](const api::answer& a) {
                      const auto& found = a.what->membership();
                      if (found.has_record())
                        // The answer holds the record.
                        done({a.what, &found.record()});
                      else
                        failed({errc::unavailable,
                                "the cluster is still forming; try again"});
                    },
                    gave_up);
          },
          gave_up);
}

// -- steps --------------------------------------------------------------------

void placement_state::look() {
  const auto member = replica(meta_partition);
  if (!member) {
    look_later();
    return;
  }
  self_->request(member, replica_timeout, get_group{})
      .then(
          [this](const group_status& s) {
            if (s.led)
              confirm_lead();
            else
              look_later();
          },
          [this](const caf::error&) { look_later(); });
}

void placement_state::check_votes() {
  auto& context = parts_->context;
  const auto again = [this, &context] {
    const bool is_quick =
        !context.has_its_votes && vote_checks_ < quick_vote_checks;
    self_->delayed_send(
        self_, is_quick ? vote_check_interval : parts_->settings.look_every,
        check_own_votes{});
  };
  if (context.has_its_votes || context.outsider || !context.cluster.load())
    return again();
  load_record(
      replica_timeout,
      [this, &context, again](const record_ptr& record) {
        ask_all([this, &context, record, again](const reported& now) {
          const auto* own = cluster::find(*record, parts_->self);
          const auto awaited =
              votes_awaited_by(nodes_of(*record), now, parts_->settings.rules,
                               *context.members.load());
          if (own != nullptr && own->state() != pb::MemberRecord::LEAVING
              && !awaited.contains(parts_->self) && !context.outsider)
            context.has_its_votes = true;
          vote_checks_ = context.has_its_votes ? 0 : vote_checks_ + 1;
          again();
        });
      },
      [again](const error&) { again(); });
}

void placement_state::confirm_lead() {
  load_record(
      propose_timeout,
      [this](const record_ptr& record) {
        ask_all([this, record](const reported& now) {
          look_later(go_on(record, now));
        });
      },
      [this](const error&) { look_later(); });
}

std::vector<cluster::placed_node>
placement_state::nodes_of(const pb::MembershipRecord& record) const {
  using wish = cluster::placed_node::wish;
  const auto seen = parts_->context.members.load();
  const auto patience = parts_->settings.replace_after;
  std::vector<cluster::placed_node> out;
  for (const auto& each : record.members()) {
    const node_id id{each.node()};
    const auto* m = seen->find(id);
    auto& n = out.emplace_back();
    n.id = id;
    n.wants = each.state() == pb::MemberRecord::ACTIVE     ? wish::stay
              : each.state() == pb::MemberRecord::DRAINING ? wish::drain
                                                           : wish::leave;
    n.alive = id == parts_->self || (m && is_alive(*m));
    n.zone = m ? cluster::zone_of(*m) : std::string();
    n.prefers_to_lead = m && m->wishes.prefers_to_lead;
    n.lost = m && m->state == api::member_state::down && patience.count() > 0
             && parts_->context.time.wall() - m->changed >= patience;
  }
  return out;
}

void placement_state::warn_of_zones(const cluster::member_list& members,
                                    const reported& now) {
  std::set<std::string> zones;
  for (const auto& g : now.groups) {
    // A learner of another partition is about to get a vote.
    if (!g.settled || (g.group.value != 0 && !g.members.learners.empty()))
      return;
    if (auto zone = cluster::critical_zone(members, g.members.voters))
      zones.insert(std::move(*zone));
  }
  for (const auto& zone : zones)
    if (!critical_zones_.contains(zone))
      spdlog::warn("some partitions would lose their majority with the zone "
                   "'{}'; the cluster needs more members in other zones, and "
                   "at least three zones",
                   zone);
  critical_zones_ = std::move(zones);
}

/// A drained member serves all requests, but one that has left lets them wait
/// until it has noticed that.
void placement_state::delay_removals(std::vector<cluster::placed_node>& nodes) {
  using wish = cluster::placed_node::wish;
  const auto now = parts_->context.time.steady();
  auto earlier = std::exchange(leaving_since_, {});
  for (auto& each : nodes) {
    if (each.wants != wish::leave)
      continue;
    const auto since = earlier.try_emplace(each.id, now).first->second;
    leaving_since_.emplace(each.id, since);
    if (each.alive && now - since < parts_->settings.removal_delay)
      each.wants = wish::drain;
  }
}

/// True if something was ordered.
bool placement_state::go_on(const record_ptr& record, const reported& now) {
  auto nodes = nodes_of(*record);
  delay_removals(nodes);
  const auto of = [](const auto& all, node_id node) {
    const auto found = all.find(node);
    return found != all.end() ? found->second : std::set<partition_id>{};
  };
  const auto members = parts_->context.members.load();
  for (auto& each : nodes) {
    each.holds = of(now.holds, each.id);
    each.bound = of(now.bound, each.id);
    each.alone = of(now.alone, each.id);
    each.has_backlog = has_backlog(each.id, now.groups, *members)
                       || steps_aside(each.id, parts_->handles.fitness.load());
  }
  const auto rules = rules_with_wishes(parts_->settings.rules, *members);
  const auto steps = cluster::rebalance(nodes, now.groups, rules);
  if (steps.changes.empty() && steps.moves.empty() && steps.dismissals.empty())
    warn_of_zones(*members, now);
  for (const auto& each : steps.changes) {
    pb::GroupOrder out;
    out.set_group(each.group.value);
    out.set_from(*raft::encode(each.from));
    out.set_to(*raft::encode(each.to));
    order(each.leader, out);
  }
  for (const auto& each : steps.moves) {
    pb::GroupOrder out;
    out.set_group(each.group.value);
    out.set_transfer_to(each.to.value);
    order(each.from, out);
  }
  for (const auto& each : steps.dismissals) {
    pb::GroupOrder out;
    out.set_group(each.group.value);
    out.set_dismiss(each.node.value);
    order(each.leader, out);
  }
  for (const auto each : steps.gone)
    forget(each);
  return !steps.changes.empty() || !steps.moves.empty()
         || !steps.dismissals.empty() || !steps.gone.empty();
}

/// What is lost or refused is decided anew a moment later.
void placement_state::order(node_id leader, const pb::GroupOrder& what) {
  pb::PlacementCall call;
  *call.mutable_order() = what;
  auto bytes = call.SerializeAsString();
  const auto members = parts_->context.members.load();
  const auto who = cluster::member_name(members, leader);
  const auto task = told(what, members);
  spdlog::debug("partition {}: asking member {} to {}", what.group(), who,
                task);
  const auto done = [](const std::string&) {};
  const auto failed = [partition = what.group(), who,
                       task](const caf::error& e) {
    const auto why = api::from_caf(e);
    // An order that another change has made obsolete is routine.
    spdlog::log(why.code == errc::failed_precondition ? spdlog::level::debug
                                                      : spdlog::level::info,
                "partition {}: member {} cannot {} yet: {}", partition, who,
                task, why.message);
  };
  if (leader == parts_->self)
    self_
        ->request(caf::actor_cast<placement_actor>(self_), replica_timeout,
                  placement_here{std::move(bytes)})
        .then(done, failed);
  else if (const auto peer_sender = parts_->handles.peer_sender.load())
    self_
        ->request(peer_sender, replica_timeout,
                  placement_at{leader, std::move(bytes)})
        .then(done, failed);
}

void placement_state::forget(node_id who) {
  const auto member = replica(meta_partition);
  if (!member)
    return;
  auto command = std::make_shared<pb::Command>();
  command->mutable_member_change()->set_node(who.value);
  command->mutable_member_change()->set_kind(pb::MemberChange::FORGET);
  self_->request(member, propose_timeout, api::propose{{}, std::move(command)})
      .then([](const model::outcome&) {}, [](const caf::error&) {});
}

// -- what operators ask -------------------------------------------------------

/// Of those that stay, a majority must live, or groups could not get on.
result<void> placement_state::may_go(const pb::MembershipRecord& record,
                                     node_id who) const {
  std::size_t others = 0;
  std::size_t living = 0;
  for (const auto& n : nodes_of(record)) {
    if (n.id == who || n.wants != cluster::placed_node::wish::stay)
      continue;
    ++others;
    living += n.alive && !steps_aside(n.id, parts_->handles.fitness.load());
  }
  if (living > others / 2)
    return {};
  return fail(errc::failed_precondition,
              "the cluster would have no majority: only "
                  + std::to_string(living) + " of the " + std::to_string(others)
                  + " remaining members can be reached and are fit");
}

void placement_state::propose(const pb::Command& command,
                              const owed_reply& to) {
  const auto member = replica(meta_partition);
  if (!member) {
    to->fail({errc::unavailable, "partition 0 is starting; try again"});
    return;
  }
  self_
      ->request(member, propose_timeout,
                api::propose{{}, std::make_shared<const pb::Command>(command)})
      .then([to](const model::outcome& o) { to->deliver(o); },
            [to](const caf::error& e) { to->fail(api::from_caf(e)); });
}

caf::result<model::outcome>
placement_state::change(const api::change_member& m) {
  using what = api::change_member::what;
  auto to = share(reply{self_});
  load_record(
      propose_timeout,
      [this, to, m](const record_ptr& record) {
        const auto who = cluster::member_named(*record, m.who);
        if (!who) {
          to->fail(who.error());
          return;
        }
        if (m.kind == what::lead) {
          pb::GroupOrder out;
          out.set_group(meta_partition.value);
          out.set_transfer_to(who->value);
          const auto& figures = parts_->handles.figures.partitions.front();
          order(node_id{figures.leader.get()}, out);
          to->deliver(model::outcome{});
          return;
        }
        pb::Command command;
        if (m.kind == what::add) {
          auto& member = *command.mutable_member_add()->mutable_member();
          member.set_node(who->value);
          *member.mutable_address() = cluster::address_of(m.who);
          propose(command, to);
          return;
        }
        auto& change = *command.mutable_member_change();
        change.set_node(who->value);
        change.set_kind(m.kind == what::drain ? pb::MemberChange::DRAIN
                                              : pb::MemberChange::REMOVE);
        if (cluster::find(*record, *who))
          if (const auto fine = may_go(*record, *who); !fine) {
            to->fail(fine.error());
            return;
          }
        propose(command, to);
      },
      [to](const error& e) { to->fail(e); });
  return caf::delegated<model::outcome>{};
}

/// What this node was told of the members last, or was started with.
record_ptr placement_state::last_known_record() const {
  if (auto known = parts_->context.cluster.load())
    return known;
  auto out = std::make_shared<pb::MembershipRecord>();
  const auto members = parts_->context.members.load();
  for (const auto& each : members->all) {
    auto& member = *out->add_members();
    member.set_node(each.id.value);
    *member.mutable_address() = cluster::address_of(each);
  }
  return out;
}

std::optional<wall_time>
placement_state::leaderless_since(partition_id partition) const {
  const auto& figures = parts_->handles.figures.partitions.at(partition.value);
  const auto since = figures.leaderless_since.get();
  if (since == 0)
    return std::nullopt;
  const auto& time = parts_->context.time;
  return time.wall() - (time.steady() - steady_time(milliseconds(since)));
}

api::member_survey
placement_state::survey_of(const pb::MembershipRecord& record,
                           const reported& now) const {
  api::member_survey out;
  out.groups = now.groups.size();
  const auto seen = parts_->context.members.load();
  auto awaited =
      votes_awaited_by(nodes_of(record), now, parts_->settings.rules, *seen);
  for (const auto& each : record.members()) {
    auto& row = out.rows.emplace_back();
    row.record = each;
    const node_id id{each.node()};
    if (const auto* m = seen->find(id)) {
      row.state = m->state;
      row.since = m->changed;
    }
    row.awaited_in = std::move(awaited[id]);
    row.needed_by = leaderless_groups_of(id, now);
    const auto held = now.holds.find(id);
    row.held = held != now.holds.end() ? held->second.size() : 0;
    for (const auto& g : now.groups) {
      row.votes += raft::is_voter(g.members, id) ? 1 : 0;
      row.leads += g.leader == id ? 1 : 0;
    }
  }
  for (const auto& g : now.groups)
    if (g.leader.value != 0)
      ++out.groups_known;
    else
      out.leaderless.push_back({g.group, leaderless_since(g.group)});
  return out;
}

/// Without partition 0 there is something to say, too: just then people ask.
caf::result<api::member_survey>
placement_state::survey(const api::survey_members&) {
  auto to = share(reply{self_});
  const auto show = [this, to](const record_ptr& record, bool confirmed) {
    ask_all([this, to, record, confirmed](const reported& now) {
      auto out = survey_of(*record, now);
      out.confirmed = confirmed;
      to->deliver(std::move(out));
    });
  };
  if (leaderless_since(meta_partition))
    show(last_known_record(), false);
  else
    // As long as the nodes have for their reports: who asks over HTTP waits for
    // both.
    load_record(
        replica_timeout,
        [show](const record_ptr& record) { show(record, true); },
        [this, show](const error&) { show(last_known_record(), false); });
  return caf::delegated<api::member_survey>{};
}

using placement_ptr = placement_impl::stateful_pointer<placement_state>;

placement_impl::behavior_type placement(placement_ptr self,
                                        const placement_parts& parts) {
  auto& s = self->state;
  s.start(parts);
  return {
      [&s](look_around) { s.look(); },
      [&s](check_own_votes) { s.check_votes(); },
      [&s](const placement_here& m) { return s.serve(m); },
      [&s](const api::survey_members& m) { return s.survey(m); },
      [&s](const api::change_member& m) { return s.change(m); },
  };
}

} // namespace

placement_actor spawn_placement(caf::actor_system& system,
                                placement_parts parts) {
  return system.spawn(placement, std::move(parts));
}

} // namespace muster::runtime
