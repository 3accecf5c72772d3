#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <vector>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/runtime/raft/leader_forwarder.hpp"
#include "tests/unit/runtime/whole_node.hpp"

using namespace muster;

namespace {

/// Fails with these codes in turn, and then applies the write.
caf::behavior scripted_leader(const std::vector<errc>& failures) {
  return {
      [failures, turn = std::size_t{0}](
          const runtime::propose_here&) mutable -> caf::result<model::outcome> {
        if (turn == failures.size())
          return model::outcome{};
        return api::to_caf({failures[turn++], "the leader's reason"});
      }};
}

caf::behavior forwarding_node(caf::event_based_actor* self,
                              const muster::clock& time,
                              const caf::actor& leader) {
  const auto forwarder =
      std::make_shared<runtime::leader_forwarder<caf::event_based_actor*>>(
          self, runtime::leader_forwarder_parts{
                    .partition = partition_id{0},
                    .time = time,
                    .times = {.leader_wait = std::chrono::minutes(1),
                              .answer_wait = std::chrono::minutes(1)},
                    .leader = [] { return node_id{2}; },
                    .here =
                        [leader] {
                          return caf::actor_cast<runtime::member_actor>(leader);
                        },
                    .peer_sender = [] { return runtime::peer_sender_actor{}; },
                    .shows = [](log_index) { return true; },
                    .parked = [self] { self->send(self, caf::tick_atom_v); }});
  return {[forwarder](caf::put_atom) {
            return forwarder->pass(std::make_shared<const pb::Command>());
          },
          [forwarder](caf::tick_atom) { forwarder->tick(); }};
}

errc forward_through(test::whole_node& host, const std::vector<errc>& codes) {
  auto& system = host.node->system();
  const auto leader = system.spawn([codes] { return scripted_leader(codes); });
  const auto follower = system.spawn([&](caf::event_based_actor* self) {
    return forwarding_node(self, host.node->time(), leader);
  });
  auto out = errc::ok;
  caf::scoped_actor self{system};
  self->request(follower, caf::infinite, caf::put_atom_v)
      .receive([](const model::outcome&) {},
               [&out](const caf::error& e) { out = api::from_caf(e).code; });
  for (const auto& each : {follower, leader})
    caf::anon_send_exit(each, caf::exit_reason::kill);
  self->wait_for(follower, leader);
  return out;
}

} // namespace

TEST_CASE("a leader's refusal of a forwarded write reaches the caller") {
  test::whole_node host;
  for (const auto refusal : {errc::failed_precondition, errc::invalid_argument,
                             errc::unimplemented}) {
    CHECK(forward_through(host, {refusal}) == refusal);
    CHECK(forward_through(host, {errc::unavailable, refusal}) == refusal);
  }
}

TEST_CASE("a refusal is not reported for a write that may have been applied") {
  test::whole_node host;
  CHECK(forward_through(host, {errc::unknown, errc::failed_precondition})
        == errc::ok);
}
