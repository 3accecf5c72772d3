// A state worker by itself, one message after the other.
#include <doctest/doctest.h>

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/event_based_actor.hpp>
#include <caf/scheduler/test_coordinator.hpp>
#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>

#include "actors/api/config_index.hpp"
#include "actors/api/errors.hpp"
#include "actors/core/base/error_reason.hpp"
#include "actors/core/cluster/partition_view.hpp"
#include "actors/core/model/command_set.hpp"
#include "actors/runtime/raft/state_worker.hpp"
#include "muster/command.pb.h"
#include "storage/memory/memory_store.hpp"

namespace muster::test {
namespace {

constexpr partition_id group{1};
constexpr partition_id served_group{2};
constexpr std::uint64_t backlog = 1'000;

struct stepped_config : caf::actor_system_config {
  stepped_config() { set("scheduler.policy", caf::atom("testing")); }
};

/// The group's tables are not shown, as before they are dropped.
struct stepped_worker {
  storage::memory_log_store logs;
  storage::memory_state_store tables;
  api::config_index index{1U << 20};
  cluster::partition_view view;
  cluster::partition_view served_view;
  std::vector<error> stops;
  std::function<void()> on_event = [] {};
  stepped_config config;
  caf::actor_system system{config};
  runtime::state_worker_actor worker = runtime::spawn_state_worker(
      system,
      {.logs = logs,
       .tables = tables,
       .index = index,
       .partitions = 1,
       .route = [this](const model::event&) { on_event(); },
       .view =
           [this](partition_id of) {
             return of == group ? &view : &served_view;
           },
       .stop_for_upgrade = [this](const error& why) { stops.push_back(why); },
       .detached = false});

  ~stepped_worker() {
    caf::anon_send_exit(worker, caf::exit_reason::user_shutdown);
    worker = nullptr;
    run();
  }

  caf::scheduler::test_coordinator& scheduler() {
    return dynamic_cast<caf::scheduler::test_coordinator&>(system.scheduler());
  }
  void run() { scheduler().run(); }
  /// Stops as soon as something is applied to that partition.
  void run_until_applied(partition_id partition) {
    while (stored_index(partition) == 0)
      REQUIRE(scheduler().try_run_once());
  }

  /// An entry that writes a config.
  static raft::entry entry_at(std::uint64_t at, std::uint32_t command_set = 0) {
    pb::Command command;
    command.set_command_set(command_set);
    command.set_time_ms(1);
    auto& body = *command.mutable_config_publish();
    body.mutable_key()->set_namespace_id("public");
    body.mutable_key()->set_group("g");
    body.mutable_key()->set_data_id("d");
    body.set_content("c");
    body.set_md5("m");
    body.set_type("text");
    return {term_id{1}, log_index{at}, raft::entry_kind::command,
            std::make_shared<const std::string>(command.SerializeAsString())};
  }
  static std::vector<raft::entry> entries_in(std::uint64_t first,
                                             std::uint64_t last) {
    std::vector<raft::entry> all;
    for (auto at = first; at <= last; ++at)
      all.push_back(entry_at(at));
    return all;
  }
  void apply(std::uint64_t at) { commit(at, {entry_at(at)}); }
  /// Entries before the given ones are read from the log.
  void commit(std::uint64_t upto, std::vector<raft::entry> entries,
              partition_id partition = group) {
    auto work = std::make_shared<runtime::apply_work>();
    work->partition = partition;
    work->upto = log_index{upto};
    work->entries = std::move(entries);
    caf::anon_send(worker, runtime::apply_committed{std::move(work)});
  }
  template <class Message>
  void send(Message m) {
    caf::anon_send(worker, std::move(m));
  }

  std::uint64_t applied() {
    run();
    return stored_index(group);
  }
  std::uint64_t stored_index(partition_id partition) {
    return tables.applied(partition).value().index.value;
  }
  std::vector<std::string> rows() {
    const auto all = tables.export_group(group);
    std::vector<std::string> found;
    REQUIRE((*all)->read({}, [&](table_id, auto key, auto value) {
      found.push_back(std::string{key} + std::string{value});
      return true;
    }));
    return found;
  }
  bool has_rows() { return !rows().empty(); }
};

} // namespace

TEST_CASE(
    "state worker: nothing is written again to tables that were dropped") {
  stepped_worker w;
  w.send(runtime::settle_group{group});
  SUBCASE("of what came before") {
    // Work waits for more to come; the drop does not.
    w.apply(1);
    w.send(runtime::drop_group{group});
  }
  SUBCASE("of what comes after") {
    w.send(runtime::drop_group{group});
    w.apply(1);
  }
  CHECK(w.applied() == 0);
  CHECK(!w.has_rows());
  // The next replica says that it begins.
  w.send(runtime::settle_group{group});
  w.apply(1);
  CHECK(w.applied() == 1);
  CHECK(w.has_rows());
}

TEST_CASE("state worker: it stops before a command of a newer version") {
  stepped_worker w;
  const std::vector entries{
      stepped_worker::entry_at(1),
      stepped_worker::entry_at(2, model::newest_commands + 1),
      stepped_worker::entry_at(3)};
  SUBCASE("in one batch") {
    w.commit(3, entries);
  }
  SUBCASE("one by one") {
    for (const auto& each : entries)
      w.commit(each.index.value, {each});
  }
  SUBCASE("while it replays the log") {
    const raft::append_batch stored{
        group, raft::hard_state{term_id{1}, node_id{}}, entries};
    REQUIRE(w.logs.append({&stored, 1}));
    w.commit(3, {});
  }
  CHECK(w.applied() == 1);
  w.apply(4);
  CHECK(w.applied() == 1);
  CHECK(w.has_rows());
  REQUIRE(w.stops.size() == 1);
  CHECK(
      w.stops[0].message.starts_with("partition 1: cannot apply log entry 2"));
}

TEST_CASE("state worker: a backlog does not delay a served partition") {
  stepped_worker w;
  w.served_view.begin(true);
  const auto entries = stepped_worker::entries_in(1, backlog);
  const raft::append_batch stored{
      group, raft::hard_state{term_id{1}, node_id{}}, entries};
  REQUIRE(w.logs.append({&stored, 1}));
  SUBCASE("in one batch") {
    w.commit(backlog, entries);
  }
  SUBCASE("one by one") {
    for (const auto& each : entries)
      w.commit(each.index.value, {each});
  }
  SUBCASE("partly in the log") {
    w.commit(backlog, stepped_worker::entries_in(backlog / 2, backlog));
  }
  w.run_until_applied(group);
  w.commit(1, {stepped_worker::entry_at(1)}, served_group);
  w.run_until_applied(served_group);
  CHECK(w.stored_index(group) < backlog / 2);
  CHECK(w.applied() == backlog);

  stepped_worker at_once;
  at_once.view.begin(true);
  at_once.commit(backlog, entries);
  at_once.run_until_applied(group);
  CHECK(at_once.stored_index(group) == backlog);
  CHECK(w.rows() == at_once.rows());
}

TEST_CASE("state worker: a backlog ends when its log is given up") {
  stepped_worker w;
  const raft::append_batch stored{group,
                                  raft::hard_state{term_id{1}, node_id{}},
                                  stepped_worker::entries_in(1, backlog)};
  REQUIRE(w.logs.append({&stored, 1}));
  w.commit(backlog, {stepped_worker::entry_at(backlog)});
  w.run_until_applied(group);
  const auto before = w.stored_index(group);
  REQUIRE(w.logs.give_up(group, {term_id{1}, log_index{backlog}}));
  CHECK(w.applied() == before);
  // The worker still runs.
  w.send(runtime::drop_group{group});
  CHECK(w.applied() == 0);
}

TEST_CASE("state worker: no backlog is applied on top of a snapshot") {
  stepped_worker w;
  w.commit(backlog, stepped_worker::entries_in(1, backlog));
  w.run_until_applied(group);
  w.send(runtime::install_tables{group,
                                 {{term_id{1}, log_index{backlog + 1}}, {}},
                                 w.tables.import_group(group)});
  CHECK(w.applied() == backlog + 1);
  CHECK(!w.has_rows());
}

TEST_CASE("state worker: a snapshot counts as installed after its events") {
  stepped_worker w;
  w.view.begin(true);
  w.apply(1);
  w.run();
  caf::scoped_actor replica{w.system};
  int events = 0;
  w.on_event = [&] {
    ++events;
    CHECK(!replica->has_next_message());
  };
  replica->send(w.worker,
                runtime::install_tables{group,
                                        {{term_id{1}, log_index{2}}, {}},
                                        w.tables.import_group(group)});
  w.run();
  CHECK(events > 0);
  CHECK(replica->has_next_message());
}

TEST_CASE("an error keeps its reason between actors") {
  for (const auto reason : {error_reason::none, error_reason::tenant_quota}) {
    const error sent{errc::resource_exhausted, "text", reason};
    CHECK(api::from_caf(api::to_caf(sent)) == sent);
  }
  // Released versions read only this form.
  CHECK(api::to_caf({errc::internal, "text"})
            .context()
            .match_elements<std::string>());
}

TEST_CASE("configs that are larger than a shard do not overfill the index") {
  constexpr std::size_t limit = 1U << 20U;
  api::config_index index(limit);
  auto version = std::make_shared<config_version>();
  version->content.resize(limit / 5);
  auto snapshot = std::make_shared<config_snapshot>();
  snapshot->formal = version;
  for (int i = 0; i < 100; ++i) {
    const config_key key{"public", "g", std::to_string(i)};
    index.publish(key, snapshot);
    CHECK(index.find(key.view()).has_value());
  }
  CHECK(index.bytes() <= limit);
  CHECK(index.size() == 4);
}

} // namespace muster::test
