// What clients, distro and Raft may send to a member that reads slowly.
#include <doctest/doctest.h>

#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "actors/runtime/peer/peer_outbox.hpp"

using namespace muster;
using namespace std::chrono_literals;

namespace {

struct slow_link {
  static constexpr std::size_t mib = std::size_t{1} << 20U;

  void respond(std::uint64_t id, std::size_t bytes) {
    auto response = std::make_shared<pb::PeerAnswer>();
    response->set_id(id);
    response->set_read(std::string(bytes, 'r'));
    outbox.add(std::move(response), now);
  }
  void write(std::uint64_t id, std::size_t bytes) {
    pb::PeerCall call;
    call.set_id(id);
    call.set_command(std::string(bytes, 'w'));
    outbox.add(std::move(call), now);
  }
  void heartbeat() { outbox.add_raft().mutable_heartbeat()->set_commit(1); }
  void append(std::size_t bytes) {
    outbox.add_raft().mutable_append_request()->add_entries()->set_payload(
        std::string(bytes, 'e'));
  }
  pb::RaftTraffic flush() {
    last = outbox.take(node_id{1}, now);
    unread += last.bytes.size();
    pb::RaftTraffic out;
    REQUIRE(out.ParseFromString(last.bytes));
    return out;
  }
  void read_all() { outbox.received(std::exchange(unread, 0)); }

  runtime::peer_outbox outbox;
  runtime::peer_outbox::batch last;
  steady_time now{};
  std::size_t unread = 0;
};

} // namespace

TEST_CASE_FIXTURE(slow_link, "outbox: large responses wait behind Raft") {
  for (std::uint64_t id = 1; id <= 60; ++id)
    respond(id, mib);
  std::uint64_t next = 1;
  while (next <= 60) {
    heartbeat();
    append(mib);
    respond(100, 10);
    const auto sent = flush();
    CHECK_FALSE(last.has_dropped_raft);
    CHECK(sent.messages_size() == 2);
    REQUIRE(sent.answers_size() == 5);
    for (const auto& each : sent.answers())
      if (each.id() != 100)
        CHECK(each.id() == next++);
    CHECK(flush().answers().empty());
    read_all();
  }
  CHECK_FALSE(outbox.has_queued());
}

TEST_CASE_FIXTURE(slow_link, "outbox: one item may exceed every window") {
  respond(1, 70 * mib);
  heartbeat();
  append(mib);
  const auto sent = flush();
  CHECK(sent.answers_size() == 1);
  CHECK(sent.messages_size() == 2);
  CHECK_FALSE(last.has_dropped_raft);
}

TEST_CASE_FIXTURE(slow_link, "outbox: writes keep their order") {
  write(1, 5 * mib);
  write(2, mib);
  write(3, 10);
  CHECK(flush().calls_size() == 1);
  read_all();
  const auto sent = flush();
  REQUIRE(sent.calls_size() == 2);
  CHECK(sent.calls(0).id() == 2);
  CHECK(sent.calls(1).id() == 3);
}

TEST_CASE_FIXTURE(slow_link, "outbox: what waits too long is refused") {
  respond(1, 5 * mib);
  respond(2, mib);
  write(3, mib);
  auto outcome = std::make_shared<pb::PeerAnswer>();
  outcome->set_id(4);
  outcome->mutable_outcome()->set_data(std::string(mib, 'o'));
  outbox.add(std::move(outcome), now);
  flush();
  now += 999ms;
  CHECK(flush().answers().empty());
  now += 1ms;
  const auto sent = flush();
  CHECK(sent.calls().empty());
  CHECK(last.refused_calls == std::vector<std::uint64_t>{3});
  REQUIRE(sent.answers_size() == 2);
  CHECK(sent.answers(0).failed());
  CHECK(errc(sent.answers(0).outcome().code()) == errc::resource_exhausted);
  // The write has been applied, so its caller must not be told otherwise.
  CHECK(errc(sent.answers(1).outcome().code()) == errc::unknown);
}

TEST_CASE_FIXTURE(slow_link, "outbox: the queue has a limit") {
  for (std::uint64_t id = 1; id <= 70; ++id)
    write(id, mib);
  CHECK(flush().calls_size() == 4);
  CHECK(last.refused_calls == std::vector<std::uint64_t>{69, 70});
}

TEST_CASE_FIXTURE(slow_link, "outbox: Raft loses entries before heartbeats") {
  append(63 * mib);
  flush();
  append(2 * mib);
  heartbeat();
  respond(1, 10);
  const auto sent = flush();
  CHECK(last.has_dropped_raft);
  REQUIRE(sent.messages_size() == 1);
  CHECK(sent.messages(0).has_heartbeat());
  CHECK(sent.answers_size() == 1);
  CHECK(outbox.add_distro(10) == nullptr);
  read_all();
  CHECK(outbox.add_distro(20 * mib) != nullptr);
  CHECK(outbox.add_distro(20 * mib) == nullptr);
}
