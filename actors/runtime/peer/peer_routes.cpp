// The peer sender's routes around broken links. While the direct link to a
// member does not work, a third member passes on everything for it.
#include <algorithm>
#include <string>
#include <utility>

#include <spdlog/spdlog.h>

#include "actors/runtime/fitness/wire.hpp"
#include "actors/runtime/peer/peer_sender_state.hpp"
#include "actors/runtime/peer/peer_sockets.hpp"

namespace muster::runtime {

namespace {

constexpr milliseconds relay_retry_interval{400};
constexpr milliseconds direct_response_max{300};
/// The fitness monitor may not have noticed yet why a new relay is needed.
constexpr milliseconds relay_lifetime_min{1'500};

} // namespace

/// A report that all is well waits for the next heartbeats, because messages of
/// its own would be a large part of an idle node's work.
void peer_sender_state::on_fitness(const fitness_measured& measured) {
  fitness_ = measured.view;
  const auto& own = fitness_->own;
  if (!own.takes_work || !own.unreached.empty())
    flush_later();
  for (auto& [id, target] : links_) {
    if (!target.wanted)
      continue;
    if (const auto* judged = fitness_->find(id))
      follow_route(target, *judged);
    if (target.has_route())
      to_wire(own, target.outbox.add_report());
    // Reports over the direct connection show when it works again.
    if (target.is_relayed() && target.peer_receiver) {
      pb::RaftTraffic traffic;
      traffic.set_from(parts_->self.value);
      to_wire(own, *traffic.mutable_fitness());
      send_traffic(target, traffic.SerializeAsString());
    }
  }
  sample_packets();
}

void peer_sender_state::sample_packets() {
  const auto now = parts_->time.steady();
  const auto monitor = parts_->handles.fitness_monitor.load();
  if (now < next_packet_sample_ || !monitor)
    return;
  // Measurements come a little early or late, and must not skip a sample.
  constexpr fitness::limits thresholds;
  next_packet_sample_ =
      now + thresholds.loss_sample - thresholds.report_every / 2;
  for (auto& [id, target] : links_) {
    if (!target.wanted || !target.peer_receiver)
      continue;
    const auto socket = socket_to(self_->system(), target.peer_receiver.node());
    if (const auto counts =
            socket ? target.packets.take(*socket) : std::nullopt)
      self_->send(monitor, packets_sent{id, *counts});
  }
}

void peer_sender_state::follow_route(link& target,
                                     const fitness::peer_view& judged) {
  const auto now = parts_->time.steady();
  if (target.is_relayed()) {
    const bool is_offered =
        std::ranges::find(judged.relays, target.via) != judged.relays.end();
    if (directly_linked(target.via) != nullptr
        && (is_offered
            || (!judged.needs_relay
                && now - target.relayed_since < relay_lifetime_min)))
      return;
    stop_relaying(target, !judged.link_works);
  }
  if (judged.relays.empty() || target.is_trying_relay
      || now < target.next_relay_attempt)
    return;
  target.next_relay_attempt = now + relay_retry_interval;
  try_relay(target, judged.relays[target.failed_relays % judged.relays.size()]);
}

/// The member's response to a hello proves the route, and passes the same
/// checks as over a direct connection.
void peer_sender_state::try_relay(link& target, node_id via) {
  target.is_trying_relay = true;
  greet_through(target, via, [this, &target, via](const result<void>& greeted) {
    target.failed_relays = greeted ? 0 : target.failed_relays + 1;
    if (greeted)
      relay_unless_direct_works(target, via);
    else
      target.is_trying_relay = false;
  });
}

/// A member that was only busy or paused responds on all routes at once.
void peer_sender_state::relay_unless_direct_works(link& target, node_id via) {
  const auto use_relay = [this, &target, via] {
    target.is_trying_relay = false;
    if (target.wanted && !target.is_relayed())
      start_relaying(target, via);
  };
  // Most hellos pass a lossy link.
  const auto* judged = fitness_->find(target.peer.id);
  if (!target.peer_receiver || (judged != nullptr && judged->is_lossy)) {
    use_relay();
    return;
  }
  self_->request(target.peer_receiver, direct_response_max, own_hello(target))
      .then([&target](const peer_hello&) { target.is_trying_relay = false; },
            [use_relay](const caf::error&) { use_relay(); });
}

void peer_sender_state::greet_through(
    link& target, node_id via, std::function<void(const result<void>&)> done) {
  const auto* relay = directly_linked(via);
  if (relay == nullptr) {
    done(std::unexpected(no_way(via)));
    return;
  }
  self_
      ->request(relay->peer_receiver, peer_hello_timeout,
                relayed(target.peer.id, own_hello(target), peer_hello_timeout))
      .then(
          [this, &target, done,
           sent = parts_->time.wall()](const std::string& response) {
            pb::PeerHello hello;
            if (!hello.ParseFromString(response) || !hello.relays())
              done(fail(errc::unimplemented,
                        "its version accepts no relayed traffic"));
            else
              done(read_hello(target, {response}, sent));
          },
          [done](const caf::error& failure) {
            done(std::unexpected(api::from_caf(failure)));
          });
}

void peer_sender_state::probe_through_relay(link& target) {
  greet_through(target, target.via,
                [this, &target, via = target.via](const result<void>& greeted) {
                  if (greeted || target.via != via)
                    return;
                  tell_membership(peer_missed{target.peer.id});
                  ++target.failed_relays;
                  stop_relaying(target, true);
                });
}

/// The other end has noticed the broken link first. Responses to its calls must
/// not go into that link.
void peer_sender_state::on_relayed(const relayed_from& arrival) {
  auto* target = directly_linked(arrival.from);
  const auto* judged = fitness_ ? fitness_->find(arrival.from) : nullptr;
  if (target != nullptr && judged != nullptr
      && 2 * judged->link_silent_for >= parts_->link_silence
      && directly_linked(arrival.via) != nullptr)
    start_relaying(*target, arrival.via);
}

void peer_sender_state::start_relaying(link& target, node_id via) {
  spdlog::debug("traffic for member {} passes through member {}",
                target.peer.address(), links_.at(via).peer.address());
  // What was sent over the direct connection is stuck there.
  if (target.peer_receiver) {
    clear_outbox(target);
    restart_calls(target);
  }
  target.via = via;
  target.relayed_since = parts_->time.steady();
  target.bytes_past_relay = 0;
  target.responses_expire.reset();
  target.breaker->reset();
  publish_links();
  flush_later();
}

void peer_sender_state::stop_relaying(link& target, bool has_failed) {
  target.via = {};
  if (has_failed)
    clear_outbox(target);
  // Even if the direct link works again, the relay may have failed meanwhile.
  restart_calls(target);
  publish_links();
}

/// Both ends retry their calls in flight instead of waiting for the timeout.
/// The other end cannot tell by itself which route its responses have taken.
void peer_sender_state::restart_calls(link& target) {
  calls_.lost(target.peer.id);
  send_for_client(target, peer_calls::loss_notice());
}

/// Beyond the link's window the traffic is dropped, and its senders retry.
void peer_sender_state::send_relayed(node_id next_hop, node_id to,
                                     std::string traffic) {
  auto* hop = linked(next_hop);
  const bool is_sent =
      hop != nullptr
      && (hop->is_relayed() ? send_past_relay(*hop, to, std::move(traffic))
                            : hop->outbox.add_relayed(to, std::move(traffic)));
  if (!is_sent)
    parts_->handles.figures.peer_messages_dropped.add();
  flush_later();
}

/// When a member stalls, the others start to relay for it at the same time, and
/// can choose each other. Their direct connections still work then.
bool peer_sender_state::send_past_relay(link& hop, node_id to,
                                        std::string traffic) {
  if (!hop.peer_receiver
      || hop.bytes_past_relay >= parts_->unread_bytes_max / 2)
    return false;
  hop.bytes_past_relay += traffic.size();
  pb::RaftTraffic batch;
  batch.set_from(parts_->self.value);
  auto& wrapped = *batch.add_relayed();
  wrapped.set_to(to.value);
  wrapped.set_traffic(std::move(traffic));
  send_traffic(hop, batch.SerializeAsString());
  return true;
}

// -- as the third member ------------------------------------------------------

void peer_sender_state::pass_on(const relay_traffic& passing) {
  send_relayed(passing.to, passing.to, *passing.traffic);
}

caf::result<std::string>
peer_sender_state::pass_on(const relay_request& passing) {
  pb::RelayedRequest request;
  if (!request.ParseFromString(passing.request))
    return api::to_caf(
        {errc::invalid_argument, "cannot parse a relayed request"});
  const node_id member{request.to()};
  const auto* target = directly_linked(member);
  if (target == nullptr)
    return api::to_caf(no_way(member));
  const auto forward = [&](auto message, auto encode) {
    const auto caller = share(reply{self_});
    self_
        ->request(target->peer_receiver, milliseconds{request.timeout_ms()},
                  std::move(message))
        .then(encode(caller), fail_with(caller));
    return caf::delegated<std::string>{};
  };
  const auto unchanged = [](const owed_reply& caller) {
    return [caller](const std::string& bytes) { caller->deliver(bytes); };
  };
  switch (request.request_case()) {
  case pb::RelayedRequest::kHello:
    return forward(peer_hello{request.hello()}, [](const owed_reply& caller) {
      return
          [caller](const peer_hello& hello) { caller->deliver(hello.bytes); };
    });
  case pb::RelayedRequest::kOffer:
    return forward(peer_offer{request.offer()}, [](const owed_reply& caller) {
      return [caller](std::uint64_t verdict) {
        caller->deliver(std::to_string(verdict));
      };
    });
  case pb::RelayedRequest::kPull:
    return forward(peer_pull{request.pull()}, unchanged);
  case pb::RelayedRequest::kPlacement:
    return forward(peer_placement{request.placement()}, unchanged);
  case pb::RelayedRequest::kClients:
    return forward(peer_clients{request.clients()}, unchanged);
  case pb::RelayedRequest::REQUEST_NOT_SET:
    break;
  }
  return api::to_caf(
      {errc::unimplemented, "this version cannot relay the request"});
}

} // namespace muster::runtime
