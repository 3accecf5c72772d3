#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include <caf/event_based_actor.hpp>
#include <caf/exit_reason.hpp>
#include <caf/io/middleman.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/stateful_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/base/released_errors.hpp"
#include "actors/core/cluster/directory_age.hpp"
#include "actors/core/cluster/peer_checks.hpp"
#include "actors/core/cluster/record.hpp"
#include "actors/core/raft/wire.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/cluster/balancer.hpp"
#include "actors/runtime/fitness/wire.hpp"
#include "actors/runtime/node/supervisor.hpp"
#include "actors/runtime/peer/peer.hpp"
#include "actors/runtime/peer/peer_calls.hpp"
#include "actors/runtime/peer/peer_sockets.hpp"
#include "actors/runtime/peer/random_node_id.hpp"
#include "actors/runtime/scheduler/scheduler.hpp"
#include "muster/command.pb.h"
#include "muster/peer.pb.h"
#include "muster/query.pb.h"

namespace muster::runtime {

namespace {

/// So often a sender hears what was received before it would have to stop.
constexpr std::uint64_t told_shares = 64;

/// The first release does not send its address.
std::string sender_name(const pb::PeerHello& hello) {
  const auto& at = hello.address();
  return at.host().empty() ? "the node with ID " + std::to_string(hello.from())
                           : cluster::address_text(at.host(), at.http_port());
}

class peer_receiver_state {
public:
  static inline const char* name = "peer_receiver";

  explicit peer_receiver_state(caf::event_based_actor* self) : self_(self) {}

  void start(peer_parts parts) { parts_.emplace(std::move(parts)); }

  caf::result<peer_hello> greet(const peer_hello& m);
  void take(const peer_traffic& m);
  caf::result<std::uint64_t> offer(const peer_offer& m);
  caf::result<std::string> pull(const peer_pull& m);
  caf::result<std::string> place(const peer_placement& m);
  caf::result<std::string> ask_clients(const peer_clients& m);
  caf::result<std::string> join(const peer_join& m);
  caf::result<std::string> relay(const peer_relay& m);

private:
  bool is_peer(node_id node) const {
    return std::ranges::any_of(parts_->peers(),
                               [&](const auto& p) { return p.id == node; });
  }
  void warn(const pb::PeerHello& hello, const std::string& why);
  std::uint64_t connected_boot(node_id node) const {
    const auto all = parts_->handles.connected_boots.load();
    return all && all->contains(node) ? all->at(node) : 0;
  }
  member_actor replica(std::uint64_t partition) const {
    const auto& all = parts_->handles.replicas;
    return partition < all.size() ? all[partition].load() : member_actor{};
  }
  void dispatch(pb::RaftTraffic& in, bool is_direct);
  void note_heard(const pb::RaftTraffic& in, bool is_direct);
  void take_relayed(node_id via, pb::RelayedTraffic& wrapped);
  void call(partition_id partition, raft_in said);
  void serve(node_id from, pb::PeerCall& call);
  void serve_read(node_id from, pb::PeerCall& call);
  void answer_call_of(node_id from, std::uint64_t id,
                      const model::outcome& outcome, bool can_wait = false);
  void fail_call(node_id from, std::uint64_t id, const error& why);
  void send_answer(node_id to, std::shared_ptr<const pb::PeerAnswer> answer,
                   bool can_wait = false);
  void take_answers(node_id from, pb::RaftTraffic& in);
  void take_sums(node_id from, pb::RaftTraffic& in);
  void received(node_id from, std::size_t bytes);

  caf::event_based_actor* self_;
  std::optional<peer_parts> parts_;
  /// Bytes that came and were not reported yet. What is left of a connection
  /// that was lost is too little to matter to the next one.
  std::map<node_id, std::uint64_t> untold_;
  /// When the fitness monitor was last notified of each member's traffic.
  std::map<std::pair<node_id, bool>, steady_time> noted_at_;
  /// Why nodes were refused last: they come again and again.
  std::map<node_id, std::string> refused_;
  /// Members with a clone that could still pass for them after they stop.
  std::set<node_id> cloned_;
};

caf::error refused(std::string why) {
  return api::to_caf({errc::failed_precondition, std::move(why)});
}

caf::error no_replica() {
  return api::to_caf(
      {errc::unavailable,
       "the partition is not available on this node; try again"});
}

void peer_receiver_state::warn(const pb::PeerHello& hello,
                               const std::string& why) {
  constexpr std::size_t remembered_max = 64;
  if (refused_.size() >= remembered_max)
    refused_.clear();
  if (std::exchange(refused_[node_id{hello.from()}], why) != why)
    spdlog::warn("refused a connection from {}: {}", sender_name(hello), why);
}

/// Who is refused is told why, and who the members are.
caf::result<peer_hello> peer_receiver_state::greet(const peer_hello& m) {
  const auto said = std::make_shared<pb::PeerHello>();
  auto& in = *said;
  if (!in.ParseFromString(m.bytes))
    return refused("cannot parse the handshake message");
  const node_id from{in.from()};
  auto own = parts_->hello();
  own.set_to(from.value);
  const auto known = parts_->cluster();
  const auto membership = parts_->handles.membership.load();
  if (membership && in.has_record())
    self_->send(membership,
                record_received{
                    std::make_shared<const pb::MembershipRecord>(in.record())});
  auto fine = check_hello(in, own, from, known.get());
  if (fine && !is_peer(from))
    fine = fail(errc::failed_precondition,
                sender_name(in) + " is not in the member list of "
                    + sender_name(own));
  const auto directories = parts_->directories();
  const cluster::peer_knowledge about{known.get(), directories.get(),
                                      connected_boot(from)};
  if (auto refusal =
          fine ? cluster::check_process(in, own, about) : std::nullopt) {
    fine = fail(errc::failed_precondition, refusal->message);
    own.set_refusal_cause(std::to_underlying(refusal->cause));
    if (refusal->cause == cluster::refusal_cause::second_process
        && (!directories || cluster::check_age(*directories, in)))
      cloned_.insert(from);
    if (membership)
      self_->send(membership, peer_refused{std::move(*refusal)});
  }
  if (!fine) {
    // Members contact a joining node before it knows them.
    if (known || !parts_->peers().empty())
      warn(in, fine.error().message);
    own.set_refused(fine.error().message);
  } else {
    // Without a refusal, this cause tells the member that it has a clone.
    if (cloned_.erase(from) != 0)
      own.set_refusal_cause(
          std::to_underlying(cluster::refusal_cause::second_process));
    if (membership)
      self_->send(membership, member_greeted{said});
    if (const auto peer_sender = parts_->handles.peer_sender.load())
      self_->send(peer_sender, peer_greeted{from});
  }
  return peer_hello{own.SerializeAsString()};
}

void peer_receiver_state::take(const peer_traffic& m) {
  pb::RaftTraffic in;
  if (!in.ParseFromString(m.bytes)) {
    spdlog::warn("dropped a message from another node: cannot parse it");
    return;
  }
  parts_->handles.figures.peer_messages_received.add();
  parts_->handles.figures.peer_bytes_received.add(m.bytes.size());
  dispatch(in, true);
  if (const node_id from{in.from()}; is_peer(from)) {
    for (auto& each : *in.mutable_relayed())
      take_relayed(from, each);
    received(from, m.bytes.size());
  }
}

void peer_receiver_state::take_relayed(node_id via,
                                       pb::RelayedTraffic& wrapped) {
  const auto peer_sender = parts_->handles.peer_sender.load();
  if (!peer_sender)
    return;
  if (const node_id to{wrapped.to()}; to != parts_->self) {
    self_->send(peer_sender,
                relay_traffic{to, std::make_shared<const std::string>(
                                      std::move(*wrapped.mutable_traffic()))});
    return;
  }
  pb::RaftTraffic in;
  if (!in.ParseFromString(wrapped.traffic()))
    return;
  self_->send(peer_sender, relayed_from{node_id{in.from()}, via});
  dispatch(in, false);
}

/// Any traffic shows that a link works, also while reports wait behind it.
void peer_receiver_state::note_heard(const pb::RaftTraffic& in,
                                     bool is_direct) {
  const node_id from{in.from()};
  const auto now = parts_->time.steady();
  auto& noted_at = noted_at_[{from, is_direct}];
  if (!in.has_fitness() && 4 * (now - noted_at) < parts_->link_silence)
    return;
  noted_at = now;
  parts_->handles.figures.peer_receiver_mailbox.set(self_->mailbox().size());
  peer_heard heard{from, is_direct};
  if (in.has_fitness())
    heard.reported = from_wire(in.fitness());
  if (const auto monitor = parts_->handles.fitness_monitor.load())
    self_->send(monitor, std::move(heard));
}

void peer_receiver_state::dispatch(pb::RaftTraffic& in, bool is_direct) {
  std::map<partition_id, raft_in> by_group;
  for (auto& each : *in.mutable_messages()) {
    auto read = raft::from_wire(std::move(each));
    if (read && read->second.to == parts_->self && is_peer(read->second.from))
      by_group[read->first].messages.push_back(std::move(read->second));
  }
  for (auto& [partition, messages] : by_group)
    if (const auto to = replica(partition.value))
      self_->send(to, std::move(messages));
    else
      call(partition, std::move(messages));
  if (const auto distro = parts_->handles.distro.load())
    for (auto& each : *in.mutable_distro())
      if (const node_id from{each.from()};
          node_id{each.to()} == parts_->self && is_peer(from))
        self_->send(distro,
                    distro_in{from, std::move(*each.mutable_message())});
  if (const node_id from{in.from()}; is_peer(from)) {
    for (auto& each : *in.mutable_calls())
      serve(from, each);
    take_answers(from, in);
    take_sums(from, in);
    note_heard(in, is_direct);
  }
}

void peer_receiver_state::take_answers(node_id from, pb::RaftTraffic& in) {
  const auto peer_sender = parts_->handles.peer_sender.load();
  if (!peer_sender || in.answers().empty())
    return;
  calls_completed out{from, {}};
  for (auto& each : *in.mutable_answers())
    out.answers.push_back(
        std::make_shared<const pb::PeerAnswer>(std::move(each)));
  self_->send(peer_sender, std::move(out));
}

void peer_receiver_state::take_sums(node_id from, pb::RaftTraffic& in) {
  const auto comparer = parts_->handles.comparer.load();
  if (!comparer)
    return;
  for (auto& each : *in.mutable_sums())
    self_->send(comparer,
                checksum_received{from, std::make_shared<const pb::TablesSum>(
                                            std::move(each))});
}

/// Not for each: that would be as many messages again.
void peer_receiver_state::received(node_id from, std::size_t bytes) {
  auto& untold = untold_[from];
  untold += bytes;
  const auto& sender = self_->current_sender();
  if (untold < parts_->unread_bytes_max / told_shares || !sender)
    return;
  self_->send(caf::actor_cast<caf::actor>(sender),
              peer_received{std::exchange(untold, 0)});
}

/// It may be a member again; what is said is said again.
void peer_receiver_state::call(partition_id partition, raft_in said) {
  if (const auto supervisor = parts_->handles.supervisor.load())
    self_->send(supervisor, group_called{partition, std::move(said)});
}

void peer_receiver_state::serve_read(node_id from, pb::PeerCall& call) {
  const auto id = call.id();
  auto what = std::make_shared<pb::Query>();
  if (!what->ParseFromString(call.read())
      || what->what_case() == pb::Query::WHAT_NOT_SET) {
    fail_call(from, id,
              {errc::invalid_argument, "cannot parse the forwarded read"});
    return;
  }
  const auto to = parts_->handles.partition_server.load();
  if (!to) {
    fail_call(from, id,
              {errc::unavailable, "this node cannot serve reads; try again"});
    return;
  }
  self_
      ->request(to, peer_answer_timeout,
                read_partition{partition_id{call.group()}, std::move(what)})
      .then(
          [this, from, id](const std::string& bytes) {
            auto answer = std::make_shared<pb::PeerAnswer>();
            answer->set_id(id);
            answer->set_read(bytes);
            send_answer(from, std::move(answer));
          },
          [this, from, id](const caf::error& e) {
            fail_call(from, id, api::from_caf(e));
          });
}

void peer_receiver_state::serve(node_id from, pb::PeerCall& call) {
  if (call.has_read()) {
    serve_read(from, call);
    return;
  }
  const auto id = call.id();
  const auto to = replica(call.group());
  if (!to) {
    fail_call(from, id,
              {errc::unavailable,
               "the partition is not available on this node; try again"});
    return;
  }
  if (!call.has_command()) {
    self_
        ->request(to, peer_answer_timeout,
                  read_here{call.by_several(), from, term_id{call.term()}})
        .then(
            [this, from, id](log_index index) {
              model::outcome reached;
              reached.index = index;
              answer_call_of(from, id, reached);
            },
            [this, from, id](const caf::error& e) {
              fail_call(from, id, api::from_caf(e));
            });
    return;
  }
  auto command = std::make_shared<pb::Command>();
  const auto& bound = call.bound();
  if (!command->ParseFromString(call.has_bound() ? bound.command()
                                                 : call.command())) {
    fail_call(from, id,
              {errc::invalid_argument, "cannot parse the forwarded write"});
    return;
  }
  propose_here proposal{command};
  if (call.has_bound()) {
    command->clear_sequence();
    command->set_ticket(bound.ticket());
    proposal.bound = {term_id{call.term()}, bound.oldest_ticket()};
  }
  self_->request(to, peer_answer_timeout, std::move(proposal))
      .then(
          [this, from, id,
           can_wait = call.term() != 0](const model::outcome& outcome) {
            answer_call_of(from, id, outcome, can_wait);
          },
          [this, from, id](const caf::error& e) {
            fail_call(from, id, api::write_error(e));
          });
}

void peer_receiver_state::answer_call_of(node_id from, std::uint64_t id,
                                         const model::outcome& outcome,
                                         bool can_wait) {
  auto answer = std::make_shared<pb::PeerAnswer>();
  answer->set_id(id);
  to_wire(outcome, *answer->mutable_outcome());
  send_answer(from, std::move(answer), can_wait);
}

void peer_receiver_state::fail_call(node_id from, std::uint64_t id,
                                    const error& why) {
  auto answer = std::make_shared<pb::PeerAnswer>();
  answer->set_id(id);
  answer->set_failed(true);
  store_status(why, *answer->mutable_outcome());
  send_answer(from, std::move(answer));
}

void peer_receiver_state::send_answer(
    node_id to, std::shared_ptr<const pb::PeerAnswer> answer, bool can_wait) {
  if (const auto peer_sender = parts_->handles.peer_sender.load())
    self_->send(peer_sender,
                send_call_response{to, std::move(answer), can_wait});
}

caf::result<std::uint64_t> peer_receiver_state::offer(const peer_offer& m) {
  const auto to = parts_->handles.snapshot_receiver.load();
  if (!to)
    return no_replica();
  return self_->delegate(to, consider_offer{m.offer});
}

caf::result<std::string> peer_receiver_state::pull(const peer_pull& m) {
  const auto from = parts_->handles.snapshot_sender.load();
  if (!from)
    return no_replica();
  return self_->delegate(from, give_part{m.pull});
}

caf::result<std::string> peer_receiver_state::place(const peer_placement& m) {
  const auto to = parts_->handles.placement.load();
  if (!to)
    return no_replica();
  return self_->delegate(to, placement_here{m.call});
}

caf::result<std::string> peer_receiver_state::join(const peer_join& m) {
  const auto to = parts_->handles.joiner.load();
  if (!to)
    return api::to_caf({errc::unavailable, "the node is starting or stopping"});
  self_->delegate(to, m);
  return caf::delegated<std::string>{};
}

caf::result<std::string> peer_receiver_state::relay(const peer_relay& m) {
  const auto to = parts_->handles.peer_sender.load();
  if (!to)
    return api::to_caf({errc::unavailable, "the node is starting or stopping"});
  return self_->delegate(to, relay_request{m.request});
}

caf::result<std::string>
peer_receiver_state::ask_clients(const peer_clients& m) {
  pb::ClientsCall call;
  if (!call.ParseFromString(m.call))
    return api::to_caf(
        {errc::invalid_argument, "cannot parse a request about clients"});
  if (const auto handler = parts_->handles.questions.load();
      handler && call.has_question()) {
    (*handler)(call.question(),
               [to = share(reply{self_})](result<std::string> answer) {
                 if (!answer)
                   return to->fail(answer.error());
                 pb::ClientsReport report;
                 report.set_answer(std::move(*answer));
                 to->deliver(report.SerializeAsString());
               });
    return caf::delegated<std::string>{};
  }
  const auto streams = parts_->handles.clients.load();
  return serve_clients_call(call, streams.get()).SerializeAsString();
}

using receiver_ptr = caf::stateful_actor<peer_receiver_state>*;

caf::behavior peer_receiver(receiver_ptr self, const peer_parts& parts) {
  scheduling::add_trait(*self, scheduling::trait::runs_on_caller);
  scheduling::add_trait(*self, scheduling::trait::urgent);
  auto& s = self->state;
  s.start(parts);
  // A newer node may send such a message, and CAF would print it to stdout.
  drop_unexpected(self);
  return {
      [&s](const peer_hello& m) { return s.greet(m); },
      [&s](const peer_traffic& m) { s.take(m); },
      [&s](const peer_offer& m) { return s.offer(m); },
      [&s](const peer_pull& m) { return s.pull(m); },
      [&s](const peer_placement& m) { return s.place(m); },
      [&s](const peer_clients& m) { return s.ask_clients(m); },
      [&s](const peer_join& m) { return s.join(m); },
      [&s](const peer_relay& m) { return s.relay(m); },
  };
}

} // namespace

cluster::member_facts facts_of(const pb::PeerHello& hello) {
  cluster::placement_wishes wishes;
  if (hello.has_replicas())
    wishes = {hello.weight(), hello.replicas(), hello.prefers_to_lead()};
  return {.boot = hello.boot(),
          .version = hello.version(),
          .sdk_port = static_cast<std::uint16_t>(hello.sdk_port()),
          .datacenter = hello.datacenter(),
          .region = hello.region(),
          .zone = hello.zone(),
          .wishes = wishes,
          .serving = hello.serving(),
          .draining = hello.draining(),
          .shows = {hello.shows().begin(), hello.shows().end()},
          .compares = hello.compares(),
          .checks = static_cast<cluster::check_support>(hello.check_support()),
          .command_set = hello.command_set(),
          .applied = log_index{hello.applied()}};
}

result<void> check_hello(const pb::PeerHello& theirs, const pb::PeerHello& own,
                         node_id from, const pb::MembershipRecord* known) {
  const auto refuse = [](std::string why) {
    return fail(errc::failed_precondition, std::move(why));
  };
  // Both nodes log the text, so it names both.
  const auto other = sender_name(theirs);
  const auto self = sender_name(own);
  if (theirs.protocol() != peer_protocol)
    return refuse(other + " and " + self
                  + " use different versions of the cluster protocol; upgrade "
                    "the older node");
  if (theirs.to() != own.from())
    return refuse(other + " expected another member at the address of " + self
                  + "; check the member lists and data directories");
  if (node_id{theirs.from()} != from)
    return refuse("another node (" + other
                  + ") responds at this address; check the member lists and "
                    "data directories");
  if (theirs.partitions() != own.partitions())
    return refuse("storage.partitions is " + std::to_string(own.partitions())
                  + " on " + self + " but "
                  + std::to_string(theirs.partitions()) + " on " + other
                  + "; it must be the same on all members");
  if (!theirs.cluster().empty() && !own.cluster().empty()
      && theirs.cluster() != own.cluster())
    return refuse(self + " and " + other + " are in different clusters ("
                  + own.cluster() + " and " + theirs.cluster() + ")");
  const auto* member = known != nullptr ? cluster::find(*known, from) : nullptr;
  if (member != nullptr && !member->incarnation().empty()
      && member->incarnation() != theirs.incarnation())
    return refuse(other
                  + " joined the cluster with another data directory; if that "
                    "was lost, remove the member and add it again");
  return {};
}

result<void> check_own_place(const pb::MembershipRecord* record,
                             const pb::PeerHello& own) {
  if (record == nullptr
      || cluster::is_member(*record, node_id{own.from()}, own.incarnation()))
    return {};
  return fail(
      errc::failed_precondition,
      "this node, with its current data directory, is not a member of cluster "
          + record->id());
}

void allow_peers(caf::actor_system_config& config) {
  config.load<caf::io::middleman>();
  // Workers would only copy a string, at the cost of a switch of threads.
  config.set("middleman.workers", std::size_t{0});
  use_random_node_id(config);
  config.add_message_type<peer_hello>("muster_peer_hello")
      .add_message_type<peer_traffic>("muster_peer_traffic")
      .add_message_type<peer_received>("muster_peer_received")
      .add_message_type<peer_offer>("muster_peer_offer")
      .add_message_type<peer_pull>("muster_peer_pull")
      .add_message_type<peer_placement>("muster_peer_placement")
      .add_message_type<peer_clients>("muster_peer_clients")
      .add_message_type<peer_join>("muster_peer_join")
      .add_message_type<peer_relay>("muster_peer_relay");
}

peer_parts peers_of(const supervisor_parts& parts) {
  const auto known = [&context = parts.context] {
    return context.cluster.load();
  };
  const auto hello = [self = parts.self, partitions = parts.partitions,
                      incarnation = parts.cluster->incarnation, known,
                      address = cluster::address_of(parts.cluster->self),
                      security = parts.cluster->security,
                      &tables = parts.tables, &context = parts.context,
                      &machine = parts.time.machine(),
                      facts = parts.own_facts] {
    const auto now = facts();
    pb::PeerHello out;
    out.set_protocol(peer_protocol);
    out.set_from(self.value);
    out.set_partitions(partitions);
    out.set_incarnation(incarnation);
    if (const auto record = known()) {
      out.set_cluster(record->id());
      *out.mutable_record() = *record;
    }
    out.set_boot(now.boot);
    out.set_version(now.version);
    out.set_sdk_port(now.sdk_port);
    out.set_datacenter(now.datacenter);
    out.set_region(now.region);
    out.set_zone(now.zone);
    out.set_weight(now.wishes.weight);
    out.set_replicas(now.wishes.replicas);
    out.set_prefers_to_lead(now.wishes.prefers_to_lead);
    out.set_serving(now.serving);
    out.set_draining(now.draining);
    out.mutable_shows()->Assign(now.shows.begin(), now.shows.end());
    if (const auto age = context.directory_age.load())
      *out.mutable_age() = *age;
    *out.mutable_address() = address;
    out.set_compares(now.compares);
    out.set_check_support(std::to_underlying(now.checks));
    out.set_command_set(now.command_set);
    out.set_active_command_set(tables.active_command_set());
    out.set_applied(now.applied.value);
    *out.mutable_security() = security;
    out.set_time_ms(to_unix_ms(machine.wall()));
    out.set_relays(true);
    return out;
  };
  const auto peers = [&context = parts.context, self = parts.self] {
    auto all = context.members.load()->all;
    std::erase_if(all, [self](const auto& m) { return m.id == self; });
    return all;
  };
  return {.self = parts.self,
          .peers = peers,
          .handles = parts.handles,
          .time = parts.time.machine(),
          .hello = hello,
          .cluster = known,
          .directories =
              [&context = parts.context] { return context.directories.load(); },
          .tls = parts.cluster->tls,
          .probe_every = parts.cluster->probe_every,
          // Twice per heartbeat, so that none is late by much.
          .tick_every = parts.cluster->times.heartbeat_every / 2,
          .link_silence = parts.cluster->fitness.link_silence};
}

caf::actor spawn_peer_receiver(caf::actor_system& system, peer_parts parts) {
  return system.spawn(peer_receiver, std::move(parts));
}

result<void> publish_peer_receiver(caf::actor_system& system,
                                   const caf::actor& peer_receiver,
                                   const std::string& address,
                                   std::uint16_t port,
                                   tls_credentials_ptr tls) {
  caf::scoped_actor self{system};
  const auto sockets = spawn_peer_sockets(
      system, caf::actor_cast<caf::actor>(self), std::move(tls));
  result<void> done;
  self->request(sockets, peer_answer_timeout, caf::publish_atom::value, port,
                caf::actor_cast<caf::strong_actor_ptr>(peer_receiver),
                std::set<std::string>{}, address, true)
      .receive([](std::uint16_t) {},
               [&](const caf::error& e) {
                 done = fail(errc::unavailable,
                             "cannot listen on the cluster port " + address
                                 + ":" + std::to_string(port) + ": "
                                 + api::from_caf(e).message);
               });
  self->send_exit(sockets, caf::exit_reason::user_shutdown);
  return done;
}

} // namespace muster::runtime
