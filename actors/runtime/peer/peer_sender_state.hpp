#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <vector>

#include <caf/typed_event_based_actor.hpp>

#include "actors/core/base/backoff.hpp"
#include "actors/runtime/base/accept.hpp"
#include "actors/runtime/peer/packet_counter.hpp"
#include "actors/runtime/peer/peer.hpp"
#include "actors/runtime/peer/peer_calls.hpp"
#include "actors/runtime/peer/peer_outbox.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "muster/peer.pb.h"

/// Internals of the peer sender. Other code uses peer.hpp.
namespace muster::runtime {

/// Messages to oneself: send what was collected; let time pass; connect.
struct flush_traffic {};
struct release_traffic {};
struct pass_time {};
struct connect_peer {
  node_id to;
};
struct probe_peers {};

} // namespace muster::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::flush_traffic)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::release_traffic)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::pass_time)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::connect_peer)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(::muster::runtime::probe_peers)

namespace muster::runtime {

/// Wraps a request for the member `target`, so that another can pass it on.
template <class Request>
peer_relay relayed(node_id target, const Request& request,
                   milliseconds timeout) {
  pb::RelayedRequest out;
  out.set_to(target.value);
  out.set_timeout_ms(static_cast<std::uint64_t>(timeout.count()));
  if constexpr (std::is_same_v<Request, peer_hello>)
    out.set_hello(request.bytes);
  else if constexpr (std::is_same_v<Request, peer_offer>)
    out.set_offer(request.offer);
  else if constexpr (std::is_same_v<Request, peer_pull>)
    out.set_pull(request.pull);
  else if constexpr (std::is_same_v<Request, peer_placement>)
    out.set_placement(request.call);
  else
    out.set_clients(request.call);
  return {out.SerializeAsString()};
}

using gate_impl = peer_sender_actor::extend<
    caf::reacts_to<flush_traffic>, caf::reacts_to<pass_time>,
    caf::reacts_to<connect_peer>, caf::reacts_to<probe_peers>,
    caf::reacts_to<peer_received>, caf::reacts_to<release_traffic>>;

class peer_sender_state {
public:
  static inline const char* name = "peer_sender";

  explicit peer_sender_state(gate_impl::pointer self);

  void start(peer_parts parts) {
    parts_.emplace(std::move(parts));
    self_->set_down_handler([this](const caf::down_msg& m) { on_down(m); });
    follow_members();
    tick();
    self_->delayed_send(self_, parts_->probe_every, probe_peers{});
  }

  void collect(const raft_out& m);
  void collect(const distro_out& m);
  void collect(const checksum_out& m);
  void flush_later();
  void flush();
  void release_held();
  void tick();
  void follow_members();
  void connect(node_id to);
  void probe();
  void greeted(const peer_greeted& m) {
    if (links_.contains(m.from))
      connect(m.from);
  }
  void received(const peer_received& m);
  caf::result<model::outcome> propose(const propose_at& m);
  caf::result<log_index> read(const read_at& m);
  caf::result<std::string> read(const read_partition_at& m);
  /// Of the other node's peer receiver, which answers so.
  void answer(const send_call_response& m);
  void answered(const calls_completed& m) {
    for (const auto& each : m.answers)
      calls_.answered(m.by, *each);
  }
  template <class Answer, class M>
  caf::result<Answer> ask(node_id to, const M& m,
                          milliseconds timeout = peer_answer_timeout);

  // peer_routes.cpp
  void on_fitness(const fitness_measured& measured);
  void on_relayed(const relayed_from& arrival);
  void pass_on(const relay_traffic& passing);
  caf::result<std::string> pass_on(const relay_request& passing);

private:
  /// Nobody waits long for a peer that came back.
  static constexpr milliseconds reconnect_longest{1'000};

  struct link {
    cluster::member peer;
    /// Else it was a member once. Links stay: answers may be on their way.
    bool wanted = true;
    caf::actor peer_receiver; ///< null while there is no connection
    bool connecting = false;
    /// Its host has refused the last attempt to connect.
    bool is_port_closed = false;
    unsigned probes_lost = 0;
    std::uint64_t boot = 0; ///< of the process that was last accepted there
    /// Why its last response refused this node.
    cluster::refusal_cause refusal = cluster::refusal_cause::none;
    bool replaced = false; ///< another node answered there last
    std::string trouble;   ///< why it was not reached last
    backoff delay{reconnect_longest};
    /// Holds only responses while there is no connection.
    peer_outbox outbox;
    /// Raft messages that can wait.
    std::vector<std::pair<partition_id, raft::message>> held;
    /// Nothing is held until then, because a response needs those messages.
    steady_time eager_until{};
    /// A fitness report was waiting in the outbox at the last tick.
    bool had_report = false;
    /// When those responses are dropped, because their callers have given up.
    std::optional<steady_time> responses_expire;
    /// Guards forwarded writes and reads only. Failed connections and probes
    /// open it; slow calls do not, because their cause may be a partition
    /// without a leader. Present while the peer is a member.
    std::optional<breakers::breaker> breaker;
    /// The member that passes on all traffic for this one, or 0.
    node_id via;
    steady_time relayed_since{};
    /// Other members' traffic that has taken the direct connection since then.
    std::size_t bytes_past_relay = 0;
    steady_time next_relay_attempt{};
    std::size_t failed_relays = 0; ///< in a row
    bool is_trying_relay = false;
    packet_counter packets;

    bool is_relayed() const { return via != node_id{}; }
    bool has_route() const { return peer_receiver || is_relayed(); }
  };

  // peer_routes.cpp
  void sample_packets();
  void follow_route(link& target, const fitness::peer_view& judged);
  void try_relay(link& target, node_id via);
  void relay_unless_direct_works(link& target, node_id via);
  void greet_through(link& target, node_id via,
                     std::function<void(const result<void>&)> done);
  void probe_through_relay(link& target);
  void start_relaying(link& target, node_id via);
  void stop_relaying(link& target, bool has_failed);
  void restart_calls(link& target);
  void send_relayed(node_id next_hop, node_id to, std::string traffic);
  bool send_past_relay(link& hop, node_id to, std::string traffic);

  void release_held(link& l);
  void flush(link& l, steady_time now);
  void send_traffic(const link& l, std::string bytes);
  void notify_replicas(node_id closed);
  void greet(link& l, const caf::strong_actor_ptr& peer_receiver);
  void connected(link& l, const caf::actor& peer_receiver);
  void failed(link& l, const std::string& why);
  void lost(link& l, const std::string& why);
  void silent(link& l, const caf::actor_addr& asked, const std::string& why);
  void leave(link& l);
  void clear_outbox(link& l) const;
  void announce(link& l);
  void publish_links();
  result<void> read_hello(link& l, const peer_hello& m, wall_time asked);
  peer_hello own_hello(const link& l, std::size_t padding_bytes = 0) const;
  void on_down(const caf::down_msg& m);
  error no_way(node_id to) const;
  pb::PeerCall begin_call(link& l, peer_calls::kind what,
                          partition_id partition);
  template <class Item>
  void send_for_client(link& l, Item item) {
    l.outbox.add(std::move(item), parts_->time.steady());
    flush_later();
  }
  template <class Message>
  void tell_membership(Message m) {
    if (const auto to = parts_->handles.membership.load())
      self_->send(to, std::move(m));
  }
  link* linked(node_id to) {
    const auto found = links_.find(to);
    return found != links_.end() && found->second.has_route() ? &found->second
                                                              : nullptr;
  }
  /// Traffic passes through at most one relay.
  link* directly_linked(node_id to) {
    auto* l = linked(to);
    return l != nullptr && !l->is_relayed() ? l : nullptr;
  }

  /// The link for a forwarded call; null if there is none or it is guarded.
  link* forwarding_to(node_id to) {
    auto* l = linked(to);
    // The breaker is closed while probes succeed, so its lock is not needed.
    return l != nullptr
                   && (l->probes_lost == 0 || l->is_relayed()
                       || l->breaker->admit())
               ? l
               : nullptr;
  }

  gate_impl::pointer self_;
  std::optional<peer_parts> parts_;
  std::map<node_id, link> links_;
  peer_calls calls_;
  /// Null until the first measurement.
  fitness::cluster_view_ptr fitness_;
  steady_time next_packet_sample_{};
  /// The members whose connections have closed since the last tick.
  std::vector<node_id> closed_;
  bool flush_due_ = false;
  bool is_release_due_ = false;
};

} // namespace muster::runtime
