#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/runtime/raft/leader_forwarder.hpp"
#include "tests/support/stepped_clock.hpp"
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
                              const caf::actor& leader, bool ticks = true) {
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
                    .parked =
                        [self, ticks] {
                          if (ticks)
                            self->send(self, caf::tick_atom_v);
                        }});
  return {[forwarder](caf::put_atom) {
            return forwarder->pass(std::make_shared<const pb::Command>());
          },
          [forwarder](caf::put_atom, const api::propose& m) {
            return forwarder->pass(m.command);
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

config_key large_key(int number) {
  return {"public", "g", std::to_string(number)};
}

/// Four of these fill the forwarder's window.
api::propose large_write(int number) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(1);
  auto& body = *command->mutable_config_publish();
  const auto key = large_key(number);
  body.mutable_key()->set_namespace_id(key.space);
  body.mutable_key()->set_group(key.group);
  body.mutable_key()->set_data_id(key.data_id);
  body.set_content(std::string(std::size_t{1} << 20U, 'x'));
  body.set_md5("md5");
  body.set_type("text");
  return {{}, std::move(command)};
}

/// A leader that takes `latency` for each write, and one at a time.
caf::behavior slow_leader(test::stepped_clock* time, milliseconds latency,
                          std::vector<std::string>* applied) {
  return {[=](const runtime::propose_here& m) {
    time->pass(latency);
    applied->push_back(m.command->config_publish().key().data_id());
    return model::outcome{};
  }};
}

/// Sends all writes before the leader starts, and returns their results.
std::vector<errc> forward_burst(int count, milliseconds latency,
                                std::vector<std::string>& applied) {
  test::whole_node host;
  test::stepped_clock time;
  auto& system = host.node->system();
  caf::scoped_actor self{system};
  const auto leader = system.spawn([&](caf::event_based_actor* actor) {
    actor->set_default_handler(caf::skip);
    return caf::behavior{[&, actor](caf::open_atom) {
      actor->become(slow_leader(&time, latency, &applied));
    }};
  });
  const auto follower = system.spawn([&](caf::event_based_actor* actor) {
    return forwarding_node(actor, time, leader, false);
  });
  const auto send = [&](int number) {
    return self->request(follower, caf::infinite, caf::put_atom_v,
                         large_write(number));
  };
  std::vector<decltype(send(0))> requests;
  requests.reserve(static_cast<std::size_t>(count));
  for (int number = 0; number < count; ++number)
    requests.push_back(send(number));
  self->request(follower, caf::infinite, caf::tick_atom_v)
      .receive([] {}, [](const caf::error& e) { FAIL(to_string(e)); });
  self->send(leader, caf::open_atom_v);
  std::vector<errc> out;
  for (auto& each : requests)
    each.receive(
        [&](const model::outcome& done) { out.push_back(done.code); },
        [&](const caf::error& e) { out.push_back(api::from_caf(e).code); });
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

TEST_CASE("a fast leader gets a whole burst of large writes, in order") {
  std::vector<std::string> applied;
  CHECK(forward_burst(7, milliseconds{1}, applied) == std::vector(7, errc::ok));
  CHECK(applied == std::vector<std::string>{"0", "1", "2", "3", "4", "5", "6"});
}

TEST_CASE("a slow leader gets no write that it would finish too late") {
  std::vector<std::string> applied;
  const auto refused = errc::resource_exhausted;
  CHECK(forward_burst(7, std::chrono::seconds(25), applied)
        == std::vector{errc::ok, errc::ok, errc::ok, errc::ok, refused, refused,
                       refused});
  CHECK(applied == std::vector<std::string>{"0", "1", "2", "3"});
}

TEST_CASE("a leader refuses its own clients' writes behind a stalled backlog") {
  // The replica takes one window directly, and one from its forwarder.
  constexpr int admitted = 8;
  test::whole_node host;
  host.node->hold_writes(std::chrono::hours(1));
  caf::scoped_actor self{host.node->system()};
  const auto partition = host.holder(large_key(0));
  for (int number = 0; number < admitted; ++number)
    caf::anon_send(host.node->replica(partition), large_write(number));
  const auto late =
      host.propose(self, partition, large_write(admitted).command);
  REQUIRE_FALSE(late);
  CHECK(late.error().code == errc::resource_exhausted);

  host.node->hold_writes({});
  host.wait([&] { return host.publish(self, large_key(-1), "x").has_value(); });
  for (int number = 0; number <= admitted; ++number)
    CHECK(host.content(self, large_key(number)).empty()
          == (number == admitted));
}
