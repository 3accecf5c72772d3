#include <cstdlib>
#include <map>
#include <optional>
#include <random>
#include <utility>

#include <caf/exit_reason.hpp>
#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>
#include <spdlog/spdlog.h>

#include "actors/core/base/backoff.hpp"
#include "actors/core/cluster/peer_checks.hpp"
#include "actors/core/raft/wire.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/peer/peer.hpp"
#include "actors/runtime/peer/peer_calls.hpp"
#include "actors/runtime/peer/peer_outbox.hpp"
#include "actors/runtime/peer/peer_sender_state.hpp"
#include "actors/runtime/peer/peer_sockets.hpp"
#include "actors/runtime/scheduler/scheduler.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "muster/peer.pb.h"

namespace muster::runtime {

namespace {

/// TCP, and what the middlemen say to each other before the first message.
constexpr milliseconds connect_timeout{2'000};
/// A connection over which so many probes fail is given up.
constexpr unsigned probes_lost_max = 2;
/// The padding of a connection's first hello. Without it, a link that loses
/// large packets would look whole again after each reconnection.
constexpr std::size_t jumbo_frame_bytes = 9'000;
/// See `raft_out::can_wait`.
constexpr milliseconds held_for{10};

std::uint64_t random_number() {
  std::random_device source;
  return (std::uint64_t{source()} << 32U) ^ source();
}

} // namespace

peer_sender_state::peer_sender_state(gate_impl::pointer self)
    : self_(self), calls_(random_number()) {}

error peer_sender_state::no_way(node_id to) const {
  const auto found = links_.find(to);
  return {errc::unavailable,
          found != links_.end()
              ? "member " + found->second.peer.address() + " is unreachable"
              : "the target node is not a known member"};
}

// -- connections --------------------------------------------------------------

/// Members come and go while the node runs.
void peer_sender_state::follow_members() {
  for (auto& [_, l] : links_)
    l.wanted = false;
  for (const auto& peer : parts_->peers()) {
    auto& l = links_[peer.id];
    l.peer = peer;
    l.wanted = true;
    if (!l.breaker) {
      l.breaker.emplace("peer", peer.address());
      clear_outbox(l);
    }
    connect(peer.id);
    announce(l);
  }
  for (auto& [_, l] : links_)
    if (!l.wanted)
      leave(l);
  publish_links();
}

void peer_sender_state::publish_links() {
  auto boots = std::make_shared<std::map<node_id, std::uint64_t>>();
  auto routes = std::make_shared<std::map<node_id, peer_route>>();
  auto refusal = cluster::refusal_cause::none;
  for (const auto& [id, l] : links_) {
    routes->emplace(id, peer_route{static_cast<bool>(l.peer_receiver), l.via,
                                   l.is_port_closed});
    if (l.has_route())
      boots->emplace(id, l.boot);
    else if (l.wanted && l.refusal != cluster::refusal_cause::none)
      refusal = l.refusal;
  }
  parts_->handles.connected_boots = std::move(boots);
  parts_->handles.routes = std::move(routes);
  parts_->handles.refused_as = refusal;
}

/// Sends this node's state and record without waiting for the next probe. A
/// failure is left for the probes to count.
void peer_sender_state::announce(link& l) {
  if (l.is_relayed())
    greet_through(l, l.via, [](const result<void>&) {});
  if (!l.peer_receiver)
    return;
  self_->request(l.peer_receiver, peer_hello_timeout, own_hello(l))
      .then([](const peer_hello&) {}, [](const caf::error&) {});
}

void peer_sender_state::leave(link& l) {
  l.breaker.reset();
  l.via = {};
  if (!l.peer_receiver)
    return;
  self_->demonitor(l.peer_receiver);
  l.peer_receiver = nullptr;
  clear_outbox(l);
}

void peer_sender_state::clear_outbox(link& l) const {
  l.outbox = peer_outbox({.unread_bytes = parts_->unread_bytes_max});
  l.responses_expire.reset();
}

void peer_sender_state::connect(node_id to) {
  auto& l = links_.at(to);
  if (!l.wanted || l.peer_receiver || std::exchange(l.connecting, true))
    return;
  l.delay.started(parts_->time.steady());
  const auto sockets = spawn_peer_sockets(
      self_->system(), caf::actor_cast<caf::actor>(self_), parts_->tls);
  const auto timeout =
      connect_timeout
      + (parts_->tls ? peer_socket_times{}.handshake : milliseconds{0});
  self_
      ->request(sockets, timeout, caf::connect_atom::value, l.peer.host,
                l.peer.cluster_port)
      .then(
          [this, &l, sockets](const caf::node_id&,
                              caf::strong_actor_ptr& peer_receiver,
                              const std::set<std::string>&) {
            self_->send_exit(sockets, caf::exit_reason::user_shutdown);
            l.is_port_closed = false;
            if (peer_receiver)
              greet(l, peer_receiver);
            else
              failed(l, "the port is not a Muster cluster port");
          },
          [this, &l, sockets](const caf::error& e) {
            // After an answer the socket is closed, and its number perhaps
            // another's by now.
            self_->send_exit(sockets, e == caf::sec::request_timeout
                                          ? caf::exit_reason::kill
                                          : caf::exit_reason::user_shutdown);
            l.is_port_closed = e == caf::sec::no_actor_published_at_port;
            l.replaced = false;
            l.refusal = cluster::refusal_cause::none;
            failed(l, api::from_caf(e).message);
          });
}

peer_hello peer_sender_state::own_hello(const link& l,
                                        std::size_t padding_bytes) const {
  auto hello = parts_->hello();
  hello.mutable_padding()->resize(padding_bytes);
  hello.set_to(l.peer.id.value);
  return {hello.SerializeAsString()};
}

/// If all is well, membership has heard of that node.
result<void> peer_sender_state::read_hello(link& l, const peer_hello& m,
                                           wall_time asked) {
  const auto said = std::make_shared<pb::PeerHello>();
  auto& in = *said;
  if (!in.ParseFromString(m.bytes))
    return fail(errc::data_loss, "cannot parse its handshake message");
  l.replaced = in.from() != l.peer.id.value;
  if (in.has_record())
    tell_membership(record_received{
        std::make_shared<const pb::MembershipRecord>(in.record())});
  l.refusal = cluster::refusal_cause::none;
  if (!in.refused().empty()) {
    l.refusal = static_cast<cluster::refusal_cause>(in.refusal_cause());
    return fail(errc::failed_precondition, in.refused());
  }
  const auto known = parts_->cluster();
  const auto own = parts_->hello();
  MUSTER_TRY(check_hello(in, own, l.peer.id, known.get()));
  const auto directories = parts_->directories();
  if (const auto refusal =
          cluster::check_process(in, own, {known.get(), directories.get()}))
    return fail(errc::failed_precondition, refusal->message);
  // Who is a member may know it sooner than the other one.
  if (auto fine =
          check_own_place(in.has_record() ? &in.record() : nullptr, own);
      !fine && !known)
    return fine;
  l.boot = in.boot();
  peer_seen heard{l.peer.id, facts_of(in), !in.cluster().empty()};
  if (in.time_ms() != 0)
    heard.clock_offset = cluster::clock_offset(
        asked, wall_time(milliseconds(static_cast<std::int64_t>(in.time_ms()))),
        parts_->time.wall());
  tell_membership(std::move(heard));
  tell_membership(member_greeted{said});
  return {};
}

void peer_sender_state::greet(link& l,
                              const caf::strong_actor_ptr& peer_receiver) {
  const auto handle = caf::actor_cast<caf::actor>(peer_receiver);
  self_->request(handle, peer_hello_timeout, own_hello(l, jumbo_frame_bytes))
      .then(
          [this, &l, handle, sent = parts_->time.wall()](const peer_hello& m) {
            if (const auto fine = read_hello(l, m, sent); !fine)
              failed(l, fine.error().message);
            else
              connected(l, handle);
          },
          [this, &l](const caf::error& e) {
            l.replaced = false;
            failed(l, api::from_caf(e).message);
          });
}

void peer_sender_state::connected(link& l, const caf::actor& peer_receiver) {
  l.connecting = false;
  if (!l.wanted)
    return;
  spdlog::info("member {} is connected", l.peer.address());
  l.trouble.clear();
  l.peer_receiver = peer_receiver;
  if (std::exchange(l.responses_expire, std::nullopt))
    flush_later();
  l.probes_lost = 0;
  l.breaker->reset();
  self_->monitor(peer_receiver);
  publish_links();
}

void peer_sender_state::failed(link& l, const std::string& why) {
  l.connecting = false;
  publish_links();
  if (!l.wanted)
    return;
  if (!l.is_relayed())
    l.breaker->unreachable(no_way(l.peer.id));
  const auto wait = l.delay.died(parts_->time.steady());
  // Once each, for it is tried again and again.
  if (std::exchange(l.trouble, why) != why)
    spdlog::warn("cannot connect to member {}: {}", l.peer.address(), why);
  self_->delayed_send(self_, wait, connect_peer{l.peer.id});
}

void peer_sender_state::lost(link& l, const std::string& why) {
  spdlog::warn("lost connection to member {}: {}", l.peer.address(), why);
  l.trouble = why;
  l.peer_receiver = nullptr;
  if (!l.is_relayed()) {
    clear_outbox(l);
    calls_.lost(l.peer.id);
    notify_replicas(l.peer.id);
    closed_.push_back(l.peer.id);
  }
  failed(l, why);
}

void peer_sender_state::notify_replicas(node_id closed) {
  for (const auto& cell : parts_->handles.replicas)
    if (const auto replica = cell.load())
      self_->send(replica, peer_disconnected{closed});
}

void peer_sender_state::on_down(const caf::down_msg& m) {
  for (auto& [_, l] : links_)
    if (l.peer_receiver && l.peer_receiver.address() == m.source)
      lost(l, m.reason == caf::exit_reason::user_shutdown
                  ? "the member shut down"
                  : "the connection was closed or timed out");
}

/// Asks every peer whether it lives. One that cannot be asked does not.
void peer_sender_state::probe() {
  self_->delayed_send(self_, parts_->probe_every, probe_peers{});
  for (auto& [_, l] : links_) {
    if (!l.wanted)
      continue;
    if (l.is_relayed())
      probe_through_relay(l);
    else if (!l.peer_receiver)
      tell_membership(peer_missed{l.peer.id, l.replaced});
    if (!l.peer_receiver)
      continue;
    self_->request(l.peer_receiver, peer_hello_timeout, own_hello(l))
        .then(
            [this, &l, asked = l.peer_receiver.address(),
             sent = parts_->time.wall()](const peer_hello& m) {
              const auto fine = read_hello(l, m, sent);
              if (!fine) {
                silent(l, asked, fine.error().message);
                return;
              }
              l.probes_lost = 0;
              if (l.peer_receiver)
                l.breaker->reset();
            },
            [this, &l, asked = l.peer_receiver.address()](const caf::error& e) {
              silent(l, asked, api::from_caf(e).message);
            });
  }
}

/// A probe brought nothing that can be used, for one because the other node has
/// another data directory now.
void peer_sender_state::silent(link& l, const caf::actor_addr& asked,
                               const std::string& why) {
  if (!l.is_relayed())
    tell_membership(peer_missed{l.peer.id});
  if (!l.peer_receiver || l.peer_receiver.address() != asked)
    return;
  if (++l.probes_lost < probes_lost_max) {
    if (!l.is_relayed())
      l.breaker->unreachable(no_way(l.peer.id));
    return;
  }
  self_->demonitor(l.peer_receiver);
  lost(l, why);
}

// -- traffic ------------------------------------------------------------------

void peer_sender_state::collect(const raft_out& m) {
  for (const auto& each : m.messages) {
    auto* l = linked(each.to);
    if (l == nullptr)
      continue;
    if (m.can_wait && parts_->time.steady() >= l->eager_until) {
      l->held.emplace_back(m.partition, each);
      continue;
    }
    release_held(*l);
    raft::to_wire(m.partition, each, l->outbox.add_raft());
    flush_later();
  }
  if (m.can_wait && !std::exchange(is_release_due_, true))
    self_->delayed_send(self_, held_for, release_traffic{});
}

void peer_sender_state::release_held(link& l) {
  if (l.held.empty())
    return;
  if (l.has_route())
    for (const auto& [partition, message] : l.held)
      raft::to_wire(partition, message, l.outbox.add_raft());
  l.held.clear();
  flush_later();
}

void peer_sender_state::release_held() {
  is_release_due_ = false;
  for (auto& [_, l] : links_)
    release_held(l);
}

void peer_sender_state::collect(const distro_out& m) {
  auto* l = linked(m.to);
  if (!l) {
    if (const auto distro = parts_->handles.distro.load())
      self_->send(distro, distro_unsent{m.to});
    return;
  }
  auto* out = l->outbox.add_distro(m.body->size());
  if (out == nullptr)
    return;
  out->set_from(parts_->self.value);
  out->set_to(m.to.value);
  out->set_message(*m.body);
  flush_later();
}

void peer_sender_state::collect(const checksum_out& m) {
  if (auto* l = linked(m.to)) {
    l->outbox.add(*m.sum);
    flush_later();
  }
}

void peer_sender_state::flush_later() {
  if (!std::exchange(flush_due_, true))
    self_->send(self_, flush_traffic{});
}

void peer_sender_state::flush() {
  const auto now = parts_->time.steady();
  // These add to the outboxes of their relays.
  for (auto& [_, l] : links_)
    if (l.is_relayed())
      flush(l, now);
  flush_due_ = false;
  for (auto& [_, l] : links_)
    if (l.peer_receiver && !l.is_relayed())
      flush(l, now);
}

void peer_sender_state::flush(link& l, steady_time now) {
  auto& figures = parts_->handles.figures;
  auto [bytes, has_dropped, refused_calls, refused_responses] =
      l.outbox.take(parts_->self, now);
  for (const auto id : refused_calls)
    calls_.not_sent(id);
  figures.peer_calls_refused.add(refused_calls.size() + refused_responses);
  figures.peer_messages_dropped.add(has_dropped ? 1 : 0);
  if (bytes.empty())
    return;
  if (!l.is_relayed()) {
    send_traffic(l, std::move(bytes));
    return;
  }
  // The relay's outbox limits what is unread.
  l.outbox.received(bytes.size());
  send_relayed(l.via, l.peer.id, std::move(bytes));
}

void peer_sender_state::send_traffic(const link& l, std::string bytes) {
  auto& figures = parts_->handles.figures;
  figures.peer_messages_sent.add();
  figures.peer_bytes_sent.add(bytes.size());
  // A typed actor has no other way to be the sender towards an untyped one.
  caf::actor_cast<caf::abstract_actor*>(l.peer_receiver)
      ->enqueue(self_->ctrl(), caf::make_message_id(),
                caf::make_message(peer_traffic{std::move(bytes)}),
                self_->context());
}

void peer_sender_state::received(const peer_received& m) {
  const auto& from = self_->current_sender();
  for (auto& [_, l] : links_) {
    if (!l.peer_receiver || !from
        || l.peer_receiver.address() != from->address())
      continue;
    l.outbox.received(m.bytes);
    if (l.outbox.has_queued())
      flush_later();
  }
}

void peer_sender_state::tick() {
  for (const auto& cell : parts_->handles.replicas)
    if (const auto replica = cell.load())
      self_->send(replica, raft_tick{fitness_});
  // The member's last messages may have reached a replica after the first
  // notice.
  for (const auto member : std::exchange(closed_, {}))
    if (linked(member) == nullptr)
      notify_replicas(member);
  parts_->handles.figures.peer_sender_mailbox.set(self_->mailbox().size());
  const auto now = parts_->time.steady();
  calls_.expire(now);
  for (auto& [_, l] : links_) {
    if (l.responses_expire && now >= *l.responses_expire)
      clear_outbox(l);
    // The last tick caused no traffic that could have carried the report.
    const bool is_report_overdue =
        std::exchange(l.had_report, l.outbox.has_report()) && l.had_report;
    if (l.outbox.has_queued() || is_report_overdue)
      flush_later();
  }
  self_->delayed_send(self_, parts_->tick_every, pass_time{});
}

// -- requests -----------------------------------------------------------------

caf::result<model::outcome> peer_sender_state::propose(const propose_at& m) {
  auto* l = forwarding_to(m.to);
  if (!l)
    return api::to_caf(no_way(m.to));
  auto call = begin_call(*l, peer_calls::kind::write, m.partition);
  if (m.ticket == 0) {
    call.set_command(m.command->SerializeAsString());
  } else {
    call.set_command("");
    auto& bound = *call.mutable_bound();
    bound.set_command(m.command->SerializeAsString());
    bound.set_ticket(m.ticket);
    bound.set_oldest_ticket(m.oldest_ticket);
  }
  call.set_term(m.own_term.value);
  send_for_client(*l, std::move(call));
  return caf::delegated<model::outcome>{};
}

caf::result<log_index> peer_sender_state::read(const read_at& m) {
  auto* l = forwarding_to(m.to);
  if (!l)
    return api::to_caf(no_way(m.to));
  auto call = begin_call(*l, peer_calls::kind::barrier, m.partition);
  call.set_by_several(m.by_several);
  call.set_term(m.own_term.value);
  send_for_client(*l, std::move(call));
  return caf::delegated<log_index>{};
}

caf::result<std::string> peer_sender_state::read(const read_partition_at& m) {
  auto* l = forwarding_to(m.to);
  if (!l)
    return api::to_caf(no_way(m.to));
  auto call = begin_call(*l, peer_calls::kind::read, m.partition);
  call.set_read(m.read);
  send_for_client(*l, std::move(call));
  return caf::delegated<std::string>{};
}

pb::PeerCall peer_sender_state::begin_call(link& l, peer_calls::kind what,
                                           partition_id partition) {
  auto call = calls_.begin(l.peer.id, what, reply{self_},
                           parts_->time.steady() + peer_answer_timeout);
  call.set_group(partition.value);
  return call;
}

/// A member that starts or resumes can call before this node has connected to
/// it. Without the response, its caller would wait for the whole timeout.
void peer_sender_state::answer(const send_call_response& m) {
  const auto found = links_.find(m.to);
  if (found == links_.end() || !found->second.wanted)
    return;
  auto& l = found->second;
  if (!l.has_route() && !l.responses_expire)
    l.responses_expire = parts_->time.steady() + peer_answer_timeout;
  // The caller must apply the held entries before it can use the response. It
  // learns that they are committed only after it has acknowledged them.
  release_held(l);
  l.eager_until = parts_->time.steady() + held_for;
  l.outbox.add(m.answer, parts_->time.steady());
  if (!m.can_wait)
    flush_later();
}

template <class Answer, class M>
caf::result<Answer> peer_sender_state::ask(node_id to, const M& m,
                                           milliseconds timeout) {
  const auto* l = linked(to);
  if (!l)
    return api::to_caf(no_way(to));
  const auto* relay = l->is_relayed() ? directly_linked(l->via) : nullptr;
  if (l->is_relayed() && relay == nullptr)
    return api::to_caf(no_way(to));
  auto owed = share(reply{self_});
  if (relay == nullptr)
    self_->request(l->peer_receiver, timeout, m)
        .then([owed](const Answer& answer) { owed->deliver(answer); },
              fail_with(owed));
  else
    self_->request(relay->peer_receiver, timeout, relayed(to, m, timeout))
        .then(
            [owed](const std::string& response) {
              if constexpr (std::is_same_v<Answer, std::string>)
                owed->deliver(response);
              else
                owed->deliver(
                    Answer{std::strtoull(response.c_str(), nullptr, 10)});
            },
            fail_with(owed));
  return caf::delegated<Answer>{};
}

namespace {

using peer_sender_ptr = gate_impl::stateful_pointer<peer_sender_state>;

gate_impl::behavior_type peer_sender(peer_sender_ptr self,
                                     const peer_parts& parts) {
  scheduling::add_trait(*self, scheduling::trait::runs_on_caller);
  scheduling::add_trait(*self, scheduling::trait::urgent);
  auto& s = self->state;
  s.start(parts);
  return {
      [&s](const raft_out& m) { s.collect(m); },
      [&s](const distro_out& m) { s.collect(m); },
      [&s](const checksum_out& m) { s.collect(m); },
      [&s](const propose_at& m) { return s.propose(m); },
      [&s](const read_at& m) { return s.read(m); },
      [&s](const read_partition_at& m) { return s.read(m); },
      [&s](const calls_completed& m) { s.answered(m); },
      [&s](const send_call_response& m) { s.answer(m); },
      [&s](const offer_at& m) {
        return s.ask<std::uint64_t>(m.to, peer_offer{m.offer});
      },
      [&s](const pull_at& m) {
        return s.ask<std::string>(m.to, peer_pull{m.pull});
      },
      [&s](const placement_at& m) {
        return s.ask<std::string>(m.to, peer_placement{m.call});
      },
      [&s](members_changed) { s.follow_members(); },
      [&s](const clients_at& m) {
        return s.ask<std::string>(m.to, peer_clients{m.call}, m.timeout);
      },
      [&s](const fitness_measured& m) { s.on_fitness(m); },
      [&s](const relayed_from& m) { s.on_relayed(m); },
      [&s](const relay_traffic& m) { s.pass_on(m); },
      [&s](const relay_request& m) { return s.pass_on(m); },
      [&s](flush_traffic) { s.flush(); },
      [&s](release_traffic) { s.release_held(); },
      [&s](pass_time) { s.tick(); },
      [&s](const connect_peer& m) { s.connect(m.to); },
      [&s](const peer_greeted& m) { s.greeted(m); },
      [&s](probe_peers) { s.probe(); },
      [&s](const peer_received& m) { s.received(m); },
  };
}

} // namespace

peer_sender_actor spawn_peer_sender(caf::actor_system& system,
                                    peer_parts parts) {
  return system.spawn(peer_sender, std::move(parts));
}

} // namespace muster::runtime
