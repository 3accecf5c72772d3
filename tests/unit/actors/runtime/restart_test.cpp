// Ephemeral instances from one process to the next: the actors on real threads,
// and what becomes of the instances in virtual time.
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <caf/scoped_actor.hpp>
#include <caf/send.hpp>
#include <doctest/doctest.h>

#include "actors/core/distro/journal.hpp"
#include "actors/runtime/naming/distro.hpp"
#include "tests/harness/support/memory_records.hpp"
#include "tests/unit/actors/runtime/naming_harness.hpp"
#include "tests/unit/actors/runtime/whole_node.hpp"

using namespace muster;
using namespace muster::test;

namespace {

const service_key key{"public", "g", "s"};
using texts = std::vector<std::string>;

/// A standalone node whose records stay when it starts again.
struct lasting_node {
  lasting_node() {
    node.options.journal.file = &file;
    node.options.journal.write_after = milliseconds{1};
    restart();
  }

  void restart() {
    node.begin();
    node.wait_serving();
    asker.emplace(node.node->system());
  }
  void end() {
    asker.reset();
    node.node.reset();
  }

  template <class Answer, class Handle, class M>
  Answer ask(const Handle& to, const M& message) {
    Answer out{};
    (*asker)
        ->request(to, deadline, message)
        .receive([&](const Answer& a) { out = a; },
                 [](const caf::error& e) { FAIL(api::from_caf(e).message); });
    return out;
  }

  void beat(const std::string& ip) {
    const auto opened = ask<api::service_opened>(node.node->namespaces(),
                                                 api::open_service{{}, key});
    ask<api::done>(opened.slot->actor(), publish(ip));
  }

  api::connection_actor connect(const std::string& id) {
    api::client_info info;
    info.connection_id = id;
    auto made =
        node.node->connect(std::move(info), std::make_shared<recording_sink>());
    REQUIRE(made);
    return *made;
  }

  texts list() const {
    const auto slot = node.node->services().find(key.view());
    return slot ? ips(slot->view()) : texts{};
  }
  std::size_t written() {
    // The file belongs to the journal's actor: read it only when that has
    // ended.
    return distro::read_journal(file).publications.size();
  }

  memory_records file;
  whole_node node;
  std::optional<caf::scoped_actor> asker;
};

/// A service as the start leaves it for its actor: instances by client.
void recall(naming_node& node,
            const std::vector<std::pair<std::string, std::string>>& all) {
  std::vector<naming::publication_ptr> publications;
  for (const auto& [client, ip] : all) {
    auto p = std::make_shared<naming::publication>();
    p->service = std::make_shared<const service_key>(key);
    p->client_id = client;
    p->from = {1, {node_id{1}, 1}, false};
    auto i = *at(ip);
    i.cluster = default_cluster;
    p->instances.push_back(
        std::make_shared<const naming::instance>(std::move(i)));
    publications.push_back(std::move(p));
  }
  for (const auto& view : distro::views_of(publications))
    node.services.insert(view->key)->publish(view);
}

} // namespace

TEST_CASE("restart: a node serves with the instances it had") {
  lasting_node n;
  n.beat("1.1.1.1");
  const auto client = n.connect("old");
  n.ask<api::done>(client, api::client_publish{{}, key, {at("1.1.1.2")}});
  const texts both{"1.1.1.1", "1.1.1.2"};
  CHECK(n.list() == both);
  // Streams end before the node does, as in a graceful shutdown.
  n.node.node->drain();
  caf::anon_send(client, api::stream_closed{});
  n.end();
  CHECK(n.written() == 2);
  n.restart();
  CHECK(n.list() == both);
  n.ask<api::done>(n.connect("new"),
                   api::client_publish{{}, key, {at("1.1.1.2")}});
  CHECK(n.list() == both);
  n.beat("1.1.1.1");
  CHECK(n.list() == both);
  // And once more, now that nobody came back.
  n.end();
  n.restart();
  CHECK(n.list() == both);
}

TEST_CASE("restart: after a long absence a node starts without instances") {
  lasting_node n;
  n.beat("1.1.1.1");
  n.end();
  CHECK(n.written() == 1);
  n.node.options.journal.absence_max = milliseconds{0};
  n.restart();
  CHECK(n.list().empty());
  n.end();
  // What is not shown is not kept for the one after it, either.
  CHECK(n.written() == 0);
}

TEST_CASE("restart: a client that ended is not shown by the next process") {
  lasting_node n;
  const auto client = n.connect("old");
  n.ask<api::done>(client, api::client_publish{{}, key, {at("1.1.1.2")}});
  caf::anon_send(client, api::stream_closed{});
  whole_node::wait([&] { return n.list().empty(); });
  n.end();
  CHECK(n.written() == 0);
}

TEST_CASE("restart: what ended before the node served is not kept") {
  naming_node node;
  auto p = std::make_shared<naming::publication>();
  p->service = std::make_shared<const service_key>(key);
  p->client_id = "old";
  p->from = {1, {node_id{1}, 1}, false};
  p->instances.push_back(at("1.1.1.2"));
  const auto restored = distro::views_of({p});
  memory_records file;
  distro::journal earlier(file, {});
  earlier.update(key, restored.front());
  REQUIRE(earlier.flush(node.time.wall()));
  REQUIRE(distro::read_journal(file).publications.size() == 1);
  runtime::shown_services shown{{.file = &file}};
  runtime::node_figures figures{1};
  shown.restored = restored; // and nothing of it is in `node.services` now
  CHECK(shown.open_since() == runtime::shown_services::not_yet);
  shown.begin();
  const auto writer = runtime::spawn_instance_journal(node.system, node.context,
                                                      shown, figures);
  caf::anon_send_exit(writer, caf::exit_reason::user_shutdown);
  node.asker->wait_for(writer);
  CHECK(distro::read_journal(file).publications.empty());
  CHECK(shown.open_since() == node.context.serving.now());
}

TEST_CASE("restart: a journal that has stopped leaves no handle behind") {
  naming_node node;
  memory_records file;
  runtime::shown_services shown{{.file = &file}};
  runtime::node_figures figures{1};
  const auto writer = runtime::spawn_instance_journal(node.system, node.context,
                                                      shown, figures);
  caf::anon_send_exit(writer, caf::exit_reason::user_shutdown);
  node.asker->wait_for(writer);
  CHECK(!shown.writer.load());
}

TEST_CASE("restart: a client that does not return expires") {
  memory_records file;
  runtime::shown_services shown{{.file = &file}};
  naming_node node;
  recall(node, {{beating("1.1.1.1"), "1.1.1.1"}, {"old", "1.1.1.2"}});
  SUBCASE("the node serves at once") {
    node.start();
  }
  SUBCASE("startup takes longer than clients are retained") {
    node.context.shown = &shown;
    node.start();
    node.pass(milliseconds{100'000});
    shown.opened(node.context.serving.now());
  }
  CHECK(node.ready == 1);
  const auto slot = node.services.find(key.view());
  REQUIRE(slot);
  CHECK(ips(slot->view()) == texts{"1.1.1.1", "1.1.1.2"});
  node.pass(milliseconds{14'000});
  CHECK(ips(slot->view()) == texts{"1.1.1.1", "1.1.1.2"});
  node.pass(milliseconds{2'000});
  CHECK(ips(slot->view()) == texts{"1.1.1.1 sick", "1.1.1.2"});
  node.pass(milliseconds{13'000});
  CHECK(ips(slot->view()) == texts{"1.1.1.1 sick", "1.1.1.2"});
  node.pass(milliseconds{2'000});
  CHECK(ips(slot->view()) == texts{"1.1.1.2"});
  node.pass(milliseconds{8'000});
  CHECK(ips(slot->view()) == texts{"1.1.1.2"});
  node.pass(milliseconds{2'000});
  CHECK(ips(slot->view()).empty());
}

TEST_CASE("restart: clients of a cluster have time until a member serves") {
  memory_records file;
  runtime::shown_services shown{{.file = &file}};
  runtime::distro_share share{{node_id{1}, 2},
                              [] { return runtime::distro_actor{}; }};
  naming_node node;
  node.context.shown = &shown;
  node.context.distro = &share;
  const auto set_peer = [&node](api::member_state state) {
    auto members = std::make_shared<api::member_list>();
    members->self = node_id{1};
    members->all = {{.id = node_id{1}}, {.id = node_id{2}, .state = state}};
    node.context.members.store(std::move(members));
  };
  set_peer(api::member_state::starting);
  node.start();
  const auto slot = node.open(key);
  const auto restore = [&](const std::string& client, const std::string& ip,
                           distro::order::what verdict) {
    auto p = std::make_shared<naming::publication>();
    p->service = std::make_shared<const service_key>(key);
    p->client_id = client;
    p->from = {1, {node_id{1}, 1}, false};
    p->instances.push_back(at(ip));
    const runtime::distro_orders orders{
        {{distro::order::what::apply, p, true}, {verdict, p, true}}};
    REQUIRE(node.ask<api::done>(caf::actor_cast<caf::actor>(slot->actor()),
                                orders));
  };
  restore(beating("1.1.1.1"), "1.1.1.1", distro::order::what::adopt);
  restore("old", "1.1.1.2", distro::order::what::abandon);
  node.pass(milliseconds{100'000});
  CHECK(ips(slot->view()) == texts{"1.1.1.1", "1.1.1.2"});
  set_peer(api::member_state::up);
  node.pass(milliseconds{14'000});
  CHECK(ips(slot->view()) == texts{"1.1.1.1", "1.1.1.2"});
  node.pass(milliseconds{2'000});
  CHECK(ips(slot->view()) == texts{"1.1.1.1 sick", "1.1.1.2"});
  node.pass(milliseconds{15'000});
  CHECK(ips(slot->view()).empty());
}

TEST_CASE("restart: subscribers see no change when clients reconnect") {
  naming_node node;
  recall(node, {{"old", "1.1.1.2"}});
  node.start();
  told heard;
  const auto watcher = node.watcher(heard);
  const auto slot = node.open(key);
  const auto first = node.ask<naming::service_view_ptr>(
      slot->actor(), api::watch_service{{watcher, 1}});
  REQUIRE(first);
  CHECK(ips(*first) == texts{"1.1.1.2"});
  const auto client = node.connect("new", std::make_shared<recording_sink>());
  REQUIRE(node.ask<api::done>(client,
                              api::client_publish{{}, key, {at("1.1.1.2")}}));
  node.pass(milliseconds{1'000});
  CHECK(!heard.services.empty());
  for (const auto& each : heard.services)
    CHECK(ips(each.view) == texts{"1.1.1.2"});
  // Long after the old one's time is over.
  for (int i = 0; i < 6; ++i) {
    caf::anon_send(client, api::client_active{});
    node.pass(milliseconds{10'000});
  }
  CHECK(ips(slot->view()) == texts{"1.1.1.2"});
}
