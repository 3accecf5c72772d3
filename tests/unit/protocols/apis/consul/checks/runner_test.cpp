// The check job on a real node, against a listener of the test's own.
#include <doctest/doctest.h>

#include <deque>
#include <map>
#include <mutex>
#include <set>

#include <caf/send.hpp>

#include "protocols/apis/consul/checks/finding.hpp"
#include "protocols/apis/consul/checks/heartbeat_channel.hpp"
#include "protocols/apis/consul/checks/runner.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "tests/unit/actors/runtime/whole_node.hpp"
#include "tests/unit/protocols/apis/consul/checks/snapshots.hpp"
#include "tests/unit/protocols/apis/consul/checks/target.hpp"

using namespace muster;
using namespace muster::consul::checks;

namespace {

struct running_checks : test::whole_node {
  running_checks() {
    pool.start();
    rows.put_host("H");
  }
  ~running_checks() {
    if (runner)
      runner->stop();
    pool.stop();
  }

  runner_dependencies dependencies(std::string networks) {
    return {{*node, node->job_host(), pool},
            [this] {
              const std::lock_guard lock(mutex);
              return rows.table_snapshot();
            },
            [this] { return node->members(); },
            [this](const std::vector<pb::CatalogChange>& all, leadership) {
              const std::lock_guard lock(mutex);
              for (const auto& each : all)
                proposed[each.check_update().status()].insert(
                    each.check_update().id());
            },
            std::move(networks)};
  }
  void add(const std::string& address) {
    auto check = test::check_of("tcp", address);
    check.set_id(std::to_string(++added));
    const std::lock_guard lock(mutex);
    rows.put(check);
  }
  /// How many checks were ever proposed with that status.
  std::size_t count(pb::CheckRecord::Status status) {
    const std::lock_guard lock(mutex);
    return proposed[status].size();
  }
  void kill(const std::string& kind) {
    caf::actor found;
    wait([&] {
      for (const auto& [name, actor] : node->actors())
        if (name == kind && actor != killed)
          found = actor;
      return static_cast<bool>(found);
    });
    caf::scoped_actor self{node->system()};
    self->send_exit(found, caf::exit_reason::kill);
    self->wait_for(found);
    killed = found;
  }

  std::mutex mutex;
  test::table_snapshots rows;
  std::map<pb::CheckRecord::Status, std::set<std::string>> proposed;
  std::size_t added = 0;
  caf::actor killed;
  common::io_pool pool{{.threads = 2}, node->system(), node->time()};
  std::shared_ptr<frontend::check_runner> runner;
};

} // namespace

TEST_CASE_FIXTURE(running_checks,
                  "killing the runner's actor loses no check and fails none") {
  test::target app;
  app.serve("");
  CHECK_FALSE(start_runner(dependencies("nonsense")));
  runner = start_runner(dependencies("127.0.0.1")).value();
  add(app.at("localhost"));
  wait([&] { return count(passing) == added; });
  for (const auto* kind : {"job", "job", "job_supervisor"}) {
    add(app.at());
    kill(kind);
    add(app.at());
    wait([&] { return count(passing) == added; });
  }
  CHECK(count(critical) == 0);
  // Only a check that is still probed notices that its target has gone.
  app.heard();
  wait([&] { return count(critical) == added; });
}

TEST_CASE("a batch of heartbeats is limited by their number and their size") {
  const auto batch_length = [](std::size_t waiting, std::size_t output_bytes) {
    heartbeat_channel::request one;
    one.heartbeats.add_changes()->mutable_check_update()->set_output(
        std::string(output_bytes, 'x'));
    return heartbeat_channel::batch_length(
        std::deque<heartbeat_channel::request>(waiting, one));
  };
  CHECK(batch_length(3, 10) == 3);
  CHECK(batch_length(300, 10) == 256);
  CHECK(batch_length(300, 64 << 10) == 4);
  CHECK(batch_length(2, 512 << 10) == 1);
}
