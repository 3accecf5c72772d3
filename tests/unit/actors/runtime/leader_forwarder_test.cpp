#include <doctest/doctest.h>

#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <caf/event_based_actor.hpp>
#include <caf/scoped_actor.hpp>

#include "actors/runtime/raft/leader_forwarder.hpp"
#include "tests/harness/support/stepped_clock.hpp"
#include "tests/unit/actors/runtime/spawn_function.hpp"
#include "tests/unit/actors/runtime/whole_node.hpp"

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
            return forwarder->pass(m.command, m.meta.deadline);
          },
          [forwarder](caf::tick_atom) { forwarder->tick(); }};
}

errc forward_through(test::whole_node& host, const std::vector<errc>& codes) {
  auto& system = host.node->system();
  const auto leader =
      test::spawn_function(system, [codes] { return scripted_leader(codes); });
  const auto follower =
      test::spawn_function(system, [&](caf::event_based_actor* self) {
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
constexpr std::size_t large_bytes = std::size_t{1} << 20U;

api::propose numbered_write(int number, std::size_t bytes = large_bytes) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(1);
  auto& body = *command->mutable_config_publish();
  const auto key = large_key(number);
  body.mutable_key()->set_namespace_id(key.space);
  body.mutable_key()->set_group(key.group);
  body.mutable_key()->set_data_id(key.data_id);
  body.set_content(std::string(bytes, 'x'));
  body.set_md5("md5");
  body.set_type("text");
  return {{}, std::move(command)};
}

/// A forwarder whose leader responds only when the test says so.
class paced_writes {
public:
  paced_writes() = default;
  paced_writes(const paced_writes&) = delete;
  paced_writes& operator=(const paced_writes&) = delete;
  ~paced_writes() {
    caf::anon_send_exit(follower_, caf::exit_reason::kill);
    client_->wait_for(follower_);
  }

  /// Sends `count` writes whose callers wait for `timeout`.
  void send(int count, milliseconds timeout, std::size_t bytes = large_bytes) {
    for (int i = 0; i < count; ++i) {
      auto write = numbered_write(sent_++, bytes);
      write.meta.deadline = time.steady() + timeout;
      requests_.push_back(client_->request(follower_, caf::infinite,
                                           caf::put_atom_v, std::move(write)));
    }
    tick();
  }

  /// The leader applies its next `count` writes, and takes `each` for one.
  void apply(int count, milliseconds each) {
    for (int i = 0; i < count; ++i) {
      time.pass(each);
      leader_->receive([this](const runtime::propose_here& m) {
        applied.push_back(m.command->config_publish().key().data_id());
        return model::outcome{};
      });
      tick();
    }
  }

  /// Waits for the results of all writes since the last call.
  std::vector<errc> results() {
    std::vector<errc> out;
    for (auto& each : std::exchange(requests_, {}))
      each.receive(
          [&](const model::outcome& done) { out.push_back(done.code); },
          [&](const caf::error& e) { out.push_back(api::from_caf(e).code); });
    return out;
  }

  test::stepped_clock time;
  std::vector<std::string> applied;

private:
  void tick() {
    client_->request(follower_, caf::infinite, caf::tick_atom_v)
        .receive([] {}, [](const caf::error& e) { FAIL(to_string(e)); });
  }

  test::whole_node host_;
  caf::scoped_actor client_{host_.node->system()};
  caf::scoped_actor leader_{host_.node->system()};
  caf::actor follower_ = test::spawn_function(
      host_.node->system(), [this](caf::event_based_actor* actor) {
        return forwarding_node(actor, time,
                               caf::actor_cast<caf::actor>(leader_), false);
      });
  std::vector<decltype(client_->request(follower_, caf::infinite,
                                        caf::put_atom_v, api::propose{}))>
      requests_;
  int sent_ = 0;
};

std::vector<errc> accepted_and_refused(std::size_t accepted,
                                       std::size_t refused) {
  std::vector out(accepted, errc::ok);
  out.resize(accepted + refused, errc::resource_exhausted);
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

TEST_CASE("a burst that just meets its deadline is applied whole, in order") {
  paced_writes writes;
  writes.send(7, milliseconds{5'000});
  writes.apply(7, milliseconds{700});
  CHECK(writes.results() == accepted_and_refused(7, 0));
  CHECK(writes.applied
        == std::vector<std::string>{"0", "1", "2", "3", "4", "5", "6"});
}

TEST_CASE("a small write does not wait behind queued large ones") {
  paced_writes writes;
  writes.send(6, milliseconds{5'000});
  writes.send(1, milliseconds{5'000}, 100);
  writes.apply(7, milliseconds{1});
  CHECK(writes.results() == accepted_and_refused(7, 0));
  CHECK(writes.applied
        == std::vector<std::string>{"0", "1", "2", "3", "6", "4", "5"});
}

TEST_CASE("a queued write waits as long as its caller does") {
  paced_writes writes;
  writes.send(7, std::chrono::minutes(10));
  writes.apply(7, std::chrono::minutes(1));
  CHECK(writes.results() == accepted_and_refused(7, 0));
}

TEST_CASE("writes are refused early only while the partition is overloaded") {
  paced_writes writes;
  // The fifth write misses its deadline in the queue.
  writes.send(5, milliseconds{100});
  writes.apply(1, milliseconds{100});
  writes.apply(3, milliseconds{0});
  REQUIRE(writes.results() == accepted_and_refused(4, 1));

  // The first response leaves 3.6 s, less than twice 1.4 s and the margin.
  writes.send(7, milliseconds{5'000});
  writes.apply(1, milliseconds{1'400});
  writes.apply(3, milliseconds{0});
  CHECK(writes.results() == accepted_and_refused(4, 3));

  writes.time.pass(milliseconds{10'000});
  writes.send(7, milliseconds{5'000});
  writes.apply(7, milliseconds{700});
  CHECK(writes.results() == accepted_and_refused(7, 0));
}

TEST_CASE("a leader refuses its own clients' writes behind a stalled backlog") {
  // The replica takes one window directly, and one from its forwarder.
  constexpr int admitted = 8;
  test::whole_node host;
  host.node->hold_writes(std::chrono::hours(1));
  caf::scoped_actor self{host.node->system()};
  const auto partition = host.holder(large_key(0));
  for (int number = 0; number < admitted; ++number)
    caf::anon_send(host.node->replica(partition), numbered_write(number));
  auto late = numbered_write(admitted);
  late.meta.deadline = host.node->time().steady() + milliseconds{200};
  auto refusal = errc::ok;
  self->request(host.node->replica(partition), caf::infinite, late)
      .receive([](const model::outcome&) {},
               [&](const caf::error& e) { refusal = api::from_caf(e).code; });
  CHECK(refusal == errc::resource_exhausted);
  CHECK(host.node->figures().partitions[partition.value].refused_writes == 1);

  host.node->hold_writes({});
  host.wait([&] { return host.publish(self, large_key(-1), "x").has_value(); });
  for (int number = 0; number <= admitted; ++number)
    CHECK(host.content(self, large_key(number)).empty()
          == (number == admitted));
}
