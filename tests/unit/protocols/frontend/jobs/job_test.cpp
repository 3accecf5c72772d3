#include "protocols/frontend/jobs/job.hpp"

#include <algorithm>
#include <atomic>
#include <memory>
#include <random>
#include <stdexcept>
#include <string>
#include <vector>

#include <caf/send.hpp>
#include <doctest/doctest.h>

#include "actors/api/fenced_proposal.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "tests/unit/actors/runtime/whole_cluster.hpp"

using namespace muster;
using namespace muster::test;
using boost::asio::awaitable;

namespace {

constexpr partition_id first_partition{0};

/// What the rounds of a test job have seen. Read by the test's thread.
struct observed {
  std::atomic<bool> is_held{false};    ///< rounds do not end while it is set
  std::atomic<bool> is_waiting{false}; ///< a round is being held
  std::atomic<int> started{0}, ended{0}, overlaps{0}, superseded{0};
  std::atomic<int> work{0}, work_done{0};
  std::atomic<std::uint64_t> term{0};
  /// A round that was held creates this namespace, if it is not empty.
  std::string writes;
  std::atomic<int> accepted{0}, rejected{0};
};

std::shared_ptr<const pb::Command> new_namespace(const std::string& id) {
  auto command = std::make_shared<pb::Command>();
  command->set_time_ms(1);
  command->mutable_namespace_put()->set_id(id);
  command->mutable_namespace_put()->set_name(id);
  return command;
}

awaitable<bool> observe(std::shared_ptr<observed> seen,
                        frontend::job_round& round) {
  const int work = seen->work;
  seen->term = round.term();
  if (seen->started++ != seen->ended)
    ++seen->overlaps;
  const auto pause = common::actor_bridge::here().open_inbox();
  co_await pause->wait(round.node().time().steady() + poll_every);
  while (seen->is_held) {
    seen->is_waiting = true;
    co_await pause->wait(round.node().time().steady() + poll_every);
  }
  if (seen->is_waiting.exchange(false) && !seen->writes.empty()) {
    frontend::proposal write{first_partition, new_namespace(seen->writes)};
    const auto done = co_await round.propose(std::move(write));
    ++(done ? seen->accepted : seen->rejected);
  }
  seen->superseded += round.is_superseded() ? 1 : 0;
  seen->work_done = work;
  ++seen->ended;
  co_return true;
}

/// A job on a node, with the I/O thread that it needs.
struct running_job {
  running_job(whole_node& on, api::job_spec spec)
      : node(*on.node), pool({.threads = 1}, node.system(), node.time()),
        job({node, node.job_host(), pool}, std::move(spec)) {
    pool.start();
  }
  running_job(const running_job&) = delete;
  running_job& operator=(const running_job&) = delete;
  ~running_job() {
    seen->is_held = false;
    job.stop_within(deadline);
  }

  void start() {
    job.start([shared = seen](frontend::job_round& round) {
      return observe(shared, round);
    });
  }

  /// Returns once a round is in progress that will not end by itself.
  void hold_round() {
    whole_node::wait([&] { return !seen->is_waiting; });
    seen->is_held = true;
    job.wake();
    whole_node::wait([&] { return seen->is_waiting.load(); });
  }

  api::job_status status() const { return node.job_host().status().at(0); }

  runtime::node& node;
  common::io_pool pool;
  const std::shared_ptr<observed> seen = std::make_shared<observed>();
  frontend::job job;
};

void kill_actors(const runtime::node& node, const std::string& kind) {
  for (const auto& [name, actor] : node.actors())
    if (name == kind)
      caf::anon_send_exit(actor, caf::exit_reason::kill);
}

result<model::outcome> propose_in(runtime::node& node, std::uint64_t term,
                                  const std::string& id) {
  result<model::outcome> out = fail(errc::unknown, "no response");
  const caf::scoped_actor self{node.system()};
  self->request(node.job_host().replica(first_partition).actor, deadline,
                api::propose_in_term{{}, new_namespace(id), term})
      .receive([&](const model::outcome& o) { out = o; },
               [&](const caf::error& e) {
                 out = std::unexpected(api::from_caf(e));
               });
  return out;
}

bool is_fenced(const result<model::outcome>& done) {
  return !done && done.error().code == errc::unavailable;
}

} // namespace

TEST_CASE("a standalone node is the leader, and row changes wake its jobs") {
  whole_node n;
  running_job j(n, {.name = "test",
                    .scope = jobs::scope::leader,
                    .tables = {table_id::name_space}});
  j.start();
  n.wait([&] { return j.status().rounds > 0; });
  CHECK(j.job.leads());
  CHECK(j.seen->term.load() != 0);
  CHECK(j.status().is_active);
  CHECK(to_unix_ms(j.status().last_success) > 0);
  j.seen->work = 1;
  REQUIRE(propose_in(*n.node, j.seen->term, "one"));
  n.wait([&] { return j.seen->work_done == 1; });
}

TEST_CASE("wake-ups during a round cause another round") {
  whole_node n;
  running_job j(n, {.name = "test"});
  j.start();
  j.hold_round();
  for (int i = 0; i < 10; ++i) {
    ++j.seen->work;
    j.job.wake();
  }
  j.seen->is_held = false;
  n.wait([&] { return j.seen->work_done == 10; });
  CHECK(j.seen->overlaps.load() == 0);
}

TEST_CASE("a job waits until the node serves") {
  whole_node n;
  n.node->keep_closed(true);
  running_job waits(n, {.name = "waits"});
  running_job runs(n, {.name = "runs",
                       .timing = {.interval = 1ms},
                       .state = api::runs_while::running});
  waits.start();
  runs.start();
  n.wait([&] { return runs.seen->ended >= 5; });
  CHECK(waits.seen->started.load() == 0);
  n.node->keep_closed(false);
  n.wait([&] { return waits.seen->ended > 0; });
}

TEST_CASE("rounds that fail or throw are retried and counted") {
  whole_node n;
  running_job j(n, {.name = "test", .timing = {.retry_min = 1ms}});
  j.job.start_blocking([tries = 0](frontend::job_round&) mutable {
    if (++tries == 2)
      throw std::runtime_error("thrown by a test");
    return tries > 3;
  });
  n.wait([&] { return j.status().last_success != wall_time{}; });
  CHECK(j.status().rounds == 4);
  CHECK(j.status().failures == 3);
}

TEST_CASE("killing a job's actors loses no wake-up, and rounds never overlap") {
  for (unsigned seed = 1; seed <= 6; ++seed) {
    CAPTURE(seed);
    std::mt19937 random(seed);
    whole_node n;
    running_job j(n, {.name = "test",
                      .scope = jobs::scope::leader,
                      .tables = {table_id::name_space}});
    j.start();
    n.wait([&] { return j.seen->ended > 0; });
    // Few kills for each node, because restarts back off.
    for (int step = 1; step <= 4; ++step) {
      const auto* victim = random() % 3 == 0 ? "job_supervisor" : "job";
      const bool kills_first = random() % 2 == 0;
      if (random() % 2 == 0)
        j.hold_round();
      if (kills_first)
        kill_actors(*n.node, victim);
      j.seen->work = step;
      if (random() % 2 == 0)
        j.job.wake();
      else
        REQUIRE(propose_in(*n.node, j.seen->term, "n" + std::to_string(step)));
      if (!kills_first)
        kill_actors(*n.node, victim);
      j.seen->is_held = false;
      n.wait([&] { return j.seen->work_done == step; });
    }
    CHECK(j.seen->overlaps.load() == 0);
  }
}

TEST_CASE("killing the watch actor loses no wake-up of a job") {
  whole_node n;
  running_job j(n, {.name = "test",
                    .scope = jobs::scope::leader,
                    .tables = {table_id::name_space}});
  j.start();
  n.wait([&] { return j.seen->ended > 0; });
  // Each even step shows that the job has subscribed to the new actor.
  for (int step = 1; step <= 4; ++step) {
    if (step % 2 == 1)
      kill_actors(*n.node, "row_watch");
    j.seen->work = step;
    REQUIRE(propose_in(*n.node, j.seen->term, "n" + std::to_string(step)));
    n.wait([&] { return j.seen->work_done == step; });
  }
  CHECK(j.seen->overlaps.load() == 0);
}

TEST_CASE("a restarted actor waits for the round that is in progress") {
  whole_node n;
  running_job j(n, {.name = "test"});
  running_job ticks(n, {.name = "ticks", .timing = {.interval = 1ms}});
  j.start();
  ticks.start();
  j.hold_round();
  const auto before = n.node->actors();
  kill_actors(*n.node, "job");
  n.wait([&] {
    return std::ranges::none_of(n.node->actors(), [&](const auto& each) {
      return each.first == "job"
             && std::ranges::find(before, each) != before.end();
    });
  });
  const int ticked = ticks.seen->ended;
  n.wait([&] { return ticks.seen->ended > ticked + 5; });
  j.seen->work = 1;
  j.seen->is_held = false;
  n.wait([&] { return j.seen->work_done == 1; });
  CHECK(j.seen->overlaps.load() == 0);
}

TEST_CASE("a round cannot write in a later term of the same leader") {
  whole_node n;
  running_job j(n, {.name = "test", .scope = jobs::scope::leader});
  j.seen->writes = "late";
  j.start();
  j.hold_round();
  const std::uint64_t old_term = j.seen->term;
  kill_actors(*n.node, "replica");
  n.wait([&] {
    return n.node->group(first_partition).term > old_term && j.job.leads();
  });
  CHECK(is_fenced(propose_in(*n.node, old_term, "late")));
  j.seen->is_held = false;
  n.wait([&] { return j.seen->term > old_term; });
  CHECK(j.seen->rejected.load() == 1);
  CHECK(j.seen->superseded.load() == 1);
  const auto now = propose_in(*n.node, j.seen->term, "late");
  CHECK((now && now->code == errc::ok && !now->existed));
}

TEST_CASE("a job moves with the leadership, and the old round is fenced") {
  whole_cluster c;
  std::vector<std::unique_ptr<running_job>> all;
  for (const auto& each : c.nodes) {
    all.push_back(std::make_unique<running_job>(
        *each, api::job_spec{.name = "test", .scope = jobs::scope::leader}));
    all.back()->seen->writes = "late";
    all.back()->seen->is_held = true;
    all.back()->start();
  }
  std::size_t old = 0;
  whole_node::wait([&] {
    old = (old + 1) % all.size();
    return all[old]->seen->is_waiting.load();
  });
  for (const auto& each : all)
    each->seen->is_held = each == all[old];
  const auto& seen = *all[old]->seen;
  const std::uint64_t old_term = seen.term;
  c.cut(old);
  whole_node::wait([&] {
    return std::ranges::any_of(
        all, [&](const auto& each) { return each->seen->term > old_term; });
  });
  c.mend(old);
  // Now an ordinary proposal would be forwarded to the new leader.
  whole_node::wait([&] {
    const auto group = all[old]->node.group(first_partition);
    return group.term > old_term && group.leader.value != 0;
  });
  CHECK(is_fenced(propose_in(all[old]->node, old_term, "late")));
  all[old]->seen->is_held = false;
  whole_node::wait([&] { return seen.ended > 0; });
  CHECK(seen.superseded.load() > 0);
  CHECK(seen.rejected.load() == 1);
  CHECK(seen.accepted.load() == 0);
}

TEST_CASE("stopping the job or the node supersedes the round in progress") {
  whole_node n;
  running_job j(n, {.name = "test", .timing = {.interval = 1ms}});
  j.seen->is_held = true;
  j.start();
  n.wait([&] { return j.seen->started == 1; });
  SUBCASE("the job") {
    j.job.stop();
  }
  SUBCASE("the node") {
    n.node->stop();
  }
  CHECK(!j.job.stop_within(0ms));
  j.seen->is_held = false;
  CHECK(j.job.stop_within(deadline));
  CHECK(j.seen->superseded.load() == 1);
  CHECK(j.seen->started.load() == 1);
  CHECK(n.node->job_host().status().empty());
}

TEST_CASE("a blocking round is interrupted by its token, or abandoned") {
  whole_node n;
  running_job j(n, {.name = "test"});
  const auto seen = j.seen;
  seen->is_held = true;
  j.job.start_blocking([seen](frontend::job_round& round) {
    ++seen->started;
    const bool is_released = poll_until(
        [&] { return round.is_superseded() && !seen->is_held; }, deadline);
    seen->superseded += is_released ? 1 : 0;
    return true;
  });
  n.wait([&] { return seen->started == 1; });
  SUBCASE("interrupted") {
    seen->is_held = false;
    j.job.stop();
  }
  SUBCASE("abandoned") {
    CHECK(!j.job.stop_within(0ms));
    seen->is_held = false;
    CHECK(j.job.stop_within(deadline));
  }
  CHECK(seen->superseded.load() == 1);
}

TEST_CASE("a suspended integration has no rounds until it is resumed") {
  using jobs::integration;
  whole_node n;
  auto& host = n.node->job_host();
  jobs::integration_set suspended;
  host.set_suspended(suspended.set(jobs::bit_of(integration::kafka)));
  const jobs::timing often{.interval = milliseconds{1}};
  running_job kafka(
      n, {.name = "kafka", .timing = often, .integration = integration::kafka});
  running_job other(
      n,
      {.name = "other", .timing = often, .integration = integration::webhooks});
  kafka.start();
  other.start();
  whole_node::wait([&] { return other.seen->ended >= 5; });
  CHECK(kafka.seen->started == 0);
  CHECK(host.is_suspended(integration::kafka));
  host.set_suspended({});
  whole_node::wait([&] { return kafka.seen->ended > 0; });
}
