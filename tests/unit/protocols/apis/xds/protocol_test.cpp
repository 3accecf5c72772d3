// The protocol over real views, with a model of a client that behaves as Envoy.
#include <deque>
#include <map>
#include <random>
#include <set>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "protocols/apis/xds/mapping/registry_view.hpp"
#include "protocols/apis/xds/protocol/stream_state.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "tests/unit/protocols/apis/xds/services.hpp"
#include "xds/route.pb.h"

using namespace muster;
using namespace muster::xds;
using enum resource_type;

namespace {

using name_list = std::set<std::string>;
using resource_map = std::map<std::string, std::string>;

struct reply {
  resource_type type;
  std::string nonce;
  resource_map resources;
  name_list removed;
};

struct question {
  resource_type type;
  std::string nonce = {};
  name_list names = {}, removed = {};
  bool is_nack = false;
};

/// A registry and one stream.
struct server {
  explicit server(stream_mode mode, std::size_t response_bytes = 1U << 20U,
                  client_kind kind = client_kind::envoy)
      : scope(std::make_shared<const client_scope>(client_scope{
          .caller = access::anybody(), .kind = kind, .listener_port = 15001})),
        state(mode, pool, response_bytes) {
    next.settings = std::make_shared<const mapping_settings>();
    publish();
  }

  void put(const std::string& name, const std::vector<naming::instance>& all,
           const service_routing* routing = nullptr) {
    std::vector<std::string> problems;
    const auto key = xds_test::key_named(name);
    next.services.insert_or_assign(
        name,
        encode_service({key, xds_test::view_of(key, all),
                        routing != nullptr
                            ? std::make_shared<const service_routing>(*routing)
                            : nullptr},
                       problems));
    publish();
  }
  void erase(const std::string& name) {
    next.services.erase(name);
    publish();
  }
  void publish() {
    ++next.serial;
    view = std::make_shared<const registry_view>(
        std::make_shared<const registry_snapshot>(next), scope, entries);
    state.set_view(view);
  }

  void take(const question& one) {
    request made{one.type, one.nonce};
    made.names.assign(one.names.begin(), one.names.end());
    made.removed_names.assign(one.removed.begin(), one.removed.end());
    if (one.is_nack)
      made.rejection = "no";
    REQUIRE(state.on_request(made, {}));
  }
  std::vector<reply> replies() {
    std::vector<reply> out;
    REQUIRE(state.advance(now, [&out](const response& what) {
      out.push_back({what.type,
                     std::to_string(what.nonce),
                     {},
                     {what.removed.begin(), what.removed.end()}});
      for (const auto& one : what.resources)
        out.back().resources[std::string(one.name)] = one.body->bytes;
    }));
    return out;
  }
  std::vector<reply> ask(const question& one) {
    take(one);
    return replies();
  }

  name_pool pool{&key_of_name, 1U << 20U};
  service_entry_cache entries;
  scope_ptr scope;
  registry_snapshot next;
  view_ptr view;
  steady_time now;
  stream_state state;
};

name_list clusters_in(const std::string& route_table) {
  name_list out;
  wire::RouteConfiguration table;
  REQUIRE(table.ParseFromString(route_table));
  for (const auto& bytes : table.virtual_hosts()) {
    wire::VirtualHost host;
    REQUIRE(host.ParseFromString(bytes));
    for (const auto& one : host.routes())
      out.insert(one.route().cluster());
  }
  return out;
}

/// A new or changed cluster is unusable until its endpoints arrive, and the
/// clusters are acknowledged only then.
struct proxy {
  bool is_delta;
  std::deque<question> outbox = {};
  std::map<resource_type, resource_map> has = {};
  std::map<resource_type, name_list> wants = {};
  std::map<resource_type, std::string> nonces = {};
  name_list warming = {}, usable = {};
  bool owes_cluster_ack = false;

  void acknowledge(resource_type type) {
    outbox.push_back(
        {type, nonces[type], is_delta ? name_list{} : wants[type]});
  }

  void subscribe(resource_type type, const name_list& names) {
    const auto before = std::exchange(wants[type], names);
    if (before == names)
      return;
    question made{type, is_delta ? "" : nonces[type], names};
    for (const auto& name : before) {
      if (!names.contains(name)) {
        has[type].erase(name);
        made.removed.insert(name);
      }
      if (is_delta)
        made.names.erase(name);
    }
    outbox.push_back(made);
  }

  void take(const reply& one) {
    auto& mine = has[one.type];
    const auto before = mine;
    nonces[one.type] = one.nonce;
    if (!is_delta && has_wildcard(one.type))
      mine.clear();
    for (const auto& name : one.removed)
      if (has_wildcard(one.type))
        mine.erase(name);
    for (const auto& [name, body] : one.resources)
      if (has_wildcard(one.type) || wants[one.type].contains(name))
        mine[name] = body;
    if (one.type == cluster)
      follow_clusters(before);
    else
      acknowledge(one.type);
    if (one.type == listener)
      subscribe(routes, {std::string(outbound_name)});
    for (const auto& [name, body] : one.resources)
      if (one.type == endpoints && warming.erase(name) != 0)
        usable.insert(name);
    if (warming.empty() && std::exchange(owes_cluster_ack, false)) {
      acknowledge(cluster);
      if (nonces.emplace(listener, "").second)
        outbox.push_back({listener});
    }
  }

  void follow_clusters(const resource_map& before) {
    name_list names;
    for (const auto& [name, body] : has[cluster]) {
      names.insert(name);
      if (!before.contains(name) || before.at(name) != body)
        warming.insert(name);
    }
    for (auto* set : {&warming, &usable})
      std::erase_if(*set,
                    [&](const auto& one) { return !names.contains(one); });
    subscribe(endpoints, names);
    owes_cluster_ack = true;
  }
};

void change_something(server& in, std::mt19937& dice) {
  const auto name = "s" + std::to_string(dice() % 5);
  if (dice() % 5 == 0)
    return in.erase(name);
  service_routing routing;
  if (dice() % 3 == 0)
    routing.policy.max_requests = 1 + dice() % 2;
  if (dice() % 2 == 0) {
    const auto part = "v" + std::to_string(dice() % 3);
    routing.subsets[part] = {};
    routing.routes.push_back({.targets = {{xds_test::key_named(name), part}}});
  }
  in.put(name, {xds_test::at("10.0.0." + std::to_string(dice() % 3))},
         &routing);
}

void check_is_current(proxy& client, const resource_view& view) {
  resource_map clusters;
  for (const auto& one : view.listed(cluster)) {
    const std::string name(one.name);
    clusters[name] = one.body->bytes;
    CHECK(client.has[endpoints][name] == view.find(endpoints, name)->bytes);
  }
  CHECK(client.has[cluster] == clusters);
  CHECK(client.warming.empty());
  CHECK(client.has[routes][std::string(outbound_name)]
        == view.find(routes, outbound_name)->bytes);
}

void run_scenario(stream_mode mode, unsigned seed) {
  std::mt19937 dice(seed);
  server muster(mode, seed % 3 == 0 ? 300 : 1U << 20U);
  change_something(muster, dice);
  REQUIRE(muster.replies().empty());
  proxy client{mode == stream_mode::delta, {{cluster}}};
  std::deque<reply> inbox;
  int changes_left = 40;
  for (int step = 0;
       changes_left > 0 || !inbox.empty() || !client.outbox.empty(); ++step) {
    REQUIRE(step < 20'000);
    const auto choice = dice() % (3 + seed % 12);
    if (choice == 0 && changes_left > 0) {
      --changes_left;
      change_something(muster, dice);
    } else if (choice % 2 == 1 && !client.outbox.empty()) {
      muster.take(client.outbox.front());
      client.outbox.pop_front();
    } else if (!inbox.empty()) {
      client.take(inbox.front());
      inbox.pop_front();
    }
    for (auto& one : muster.replies())
      inbox.push_back(std::move(one));
    for (const auto& [name, table] : client.has[routes])
      for (const auto& used : clusters_in(table)) {
        REQUIRE_MESSAGE(client.usable.contains(used), used);
        REQUIRE_MESSAGE(!client.has[endpoints][used].empty(), used);
      }
  }
  check_is_current(client, *muster.view);
  CHECK(!muster.state.waiting_since());
}

} // namespace

TEST_CASE("routes only name usable clusters, and the client ends up current") {
  for (const auto mode : {stream_mode::state_of_the_world, stream_mode::delta})
    for (unsigned seed = 1; seed <= 150; ++seed) {
      CAPTURE(seed);
      CAPTURE(mode);
      run_scenario(mode, seed);
    }
}

TEST_CASE("changes merge while a response is unacknowledged") {
  server muster(stream_mode::state_of_the_world);
  muster.put("a", {xds_test::at("10.0.0.1")});
  muster.put("b", {xds_test::at("10.0.0.1")});
  const auto first = muster.ask({endpoints, "", {"a", "b", "missing"}}).at(0);
  CHECK(first.resources.size() == 2);
  for (const auto* ip : {"10.0.0.2", "10.0.0.3"}) {
    muster.put("a", {xds_test::at(ip)});
    CHECK(muster.replies().empty());
  }
  const auto later =
      muster.ask({endpoints, first.nonce, {"a", "b", "missing"}});
  REQUIRE(later.size() == 1);
  CHECK(later[0].resources
        == resource_map{{"a", muster.view->find(endpoints, "a")->bytes}});
}

TEST_CASE("a NACK and a stale nonce get no response") {
  server muster(stream_mode::state_of_the_world);
  muster.put("a", {});
  CHECK(muster.replies().empty());
  const auto first = muster.ask({cluster}).at(0);
  CHECK(muster.ask({cluster, first.nonce, {}, {}, true}).empty());
  const auto& status = muster.state.of(cluster).status();
  CHECK(status.is_rejected);
  CHECK(!status.acked_version);
  CHECK(muster.ask({cluster, "77", {"a"}}).empty());
  muster.put("b", {});
  CHECK(muster.replies().at(0).resources.size() == 2);
}

TEST_CASE("an empty list is a wildcard only until a name was requested") {
  server muster(stream_mode::state_of_the_world);
  muster.put("a", {});
  CHECK(muster.replies().empty());
  auto last = muster.ask({cluster}).at(0);
  last = muster.ask({cluster, last.nonce, {"missing"}}).at(0);
  CHECK(last.resources.empty());
  CHECK(muster.ask({cluster, last.nonce}).empty());
  muster.put("b", {});
  CHECK(muster.replies().empty());
  CHECK(muster.ask({cluster, last.nonce, {"*"}}).at(0).resources.size() == 2);
}

TEST_CASE("an alias follows the changes of its service") {
  const name_list aliases{"a.DEFAULT_GROUP.public", "public/DEFAULT_GROUP@@a",
                          "outbound|80||a.DEFAULT-GROUP.public.nacos"};
  server muster(stream_mode::delta);
  auto last = muster.ask({endpoints, "", aliases}).at(0);
  CHECK(last.removed == aliases);
  muster.put("a", {xds_test::at("10.0.0.1")});
  last = muster.ask({endpoints, last.nonce}).at(0);
  CHECK(last.resources.size() == aliases.size());
  // The endpoints are emptied first, because Envoy ignores their removal.
  muster.erase("a");
  last = muster.ask({endpoints, last.nonce}).at(0);
  CHECK(last.resources.at("public/DEFAULT_GROUP@@a").empty());
  CHECK(muster.ask({endpoints, last.nonce}).at(0).removed == aliases);
}

TEST_CASE("a named cluster stays until the client has left it") {
  server muster(stream_mode::state_of_the_world);
  service_routing routing;
  routing.subsets["v1"] = {};
  routing.routes.push_back({.targets = {{xds_test::key_named("a"), "v1"}}});
  muster.put("a", {xds_test::at("10.0.0.1")}, &routing);
  CHECK(muster.replies().empty());
  const std::string name(outbound_name);
  auto table = muster.ask({routes, "", {name}}).at(0);
  muster.take({routes, table.nonce, {name}});
  const auto subset = *clusters_in(table.resources.at(name)).begin();
  auto last = muster.ask({cluster, "", {subset}}).at(0);
  muster.take({cluster, last.nonce, {subset}});

  muster.put("a", {xds_test::at("10.0.0.1")});
  table = muster.replies().at(0);
  const auto whole = *clusters_in(table.resources.at(name)).begin();
  REQUIRE(whole != subset);
  CHECK(muster.ask({routes, table.nonce, {name}}).empty());
  last = muster.ask({cluster, last.nonce, {subset, whole}}).at(0);
  CHECK(last.resources.size() == 2);
  CHECK(muster.ask({cluster, last.nonce, {subset, whole}}).empty());

  SUBCASE("it unsubscribes, and later changes do not wait") {
    CHECK(muster.ask({cluster, last.nonce, {whole}}).empty());
    muster.put("a", {xds_test::at("10.0.0.1")}, &routing);
    CHECK(muster.replies().at(0).type == routes);
  }
  SUBCASE("it stays subscribed") {
    muster.now += stream_state::unsubscribe_timeout;
    last = muster.replies().at(0);
    CHECK(last.resources.size() == 1);
    CHECK(last.resources.contains(whole));
  }
}

TEST_CASE("gRPC gets the new clusters before a route leads to them") {
  server muster(stream_mode::state_of_the_world, 1U << 20U, client_kind::grpc);
  muster.put("a", {xds_test::at("10.0.0.1")});
  CHECK(muster.replies().empty());
  const auto name = "a" + std::string(route_suffix);
  std::map<resource_type, std::string> nonces;
  const auto subscribe = [&](resource_type type, const name_list& names) {
    nonces[type] = muster.ask({type, nonces[type], names}).at(0).nonce;
    return muster.ask({type, nonces[type], names});
  };
  CHECK(subscribe(routes, {name}).empty());
  CHECK(subscribe(cluster, {"a"}).empty());
  CHECK(subscribe(endpoints, {"a"}).empty());
  const auto before = muster.view;

  service_routing routing;
  routing.subsets["v1"] = {};
  routing.routes.push_back({.targets = {{xds_test::key_named("a"), "v1"}}});
  muster.put("a", {xds_test::at("10.0.0.1")}, &routing);
  const auto after = muster.view->find(routes, name)->bytes;
  const auto subset = *clusters_in(after).begin();
  const auto preview = muster.replies().at(0);
  wire::RouteConfiguration table;
  wire::VirtualHost host;
  REQUIRE(table.ParseFromString(preview.resources.at(name)));
  REQUIRE(host.ParseFromString(table.virtual_hosts(0)));
  REQUIRE(host.routes_size() == 2);
  CHECK(host.routes(0).route().cluster() == "a");
  CHECK(host.routes(1).route().cluster() == subset);
  CHECK(muster.ask({routes, preview.nonce, {name}}).empty());

  SUBCASE("the routes follow the endpoints") {
    CHECK(subscribe(cluster, {"a", subset}).empty());
    const auto last = muster.ask({endpoints, nonces[endpoints], {"a", subset}});
    REQUIRE(last.size() == 2);
    CHECK(last[0].resources.contains(subset));
    CHECK(last[1].resources == resource_map{{name, after}});
  }
  SUBCASE("a client that does not subscribe gets the routes later") {
    muster.now += stream_state::subscribe_timeout;
    CHECK(muster.replies().at(0).resources == resource_map{{name, after}});
  }
  SUBCASE("the preview ends when the view is replaced") {
    muster.state.replace_view(before);
    CHECK(muster.replies().at(0).resources
          == resource_map{{name, before->find(routes, name)->bytes}});
  }
}

TEST_CASE("equal subscriptions share their names, within a memory limit") {
  name_pool pool(&key_of_name, 100);
  const std::string large(200, 'x');
  auto first = pool.intern({"b", large, "b"}).value();
  CHECK(pool.intern({large, "b"}).value() == first);
  CHECK(pool.intern({"c"}).error().code == errc::resource_exhausted);
  first.reset();
  CHECK(pool.intern({"c"}));
}

TEST_CASE("a starting Envoy gets no cluster that changes from EDS to DNS") {
  for (const bool asks_for_listeners : {true, false}) {
    server one(stream_mode::state_of_the_world);
    one.put("web", {xds_test::at("10.0.0.1")});
    CHECK(one.replies().empty());
    const auto first = one.ask({cluster}).at(0);
    CHECK(one.ask({cluster, first.nonce}).empty());
    one.put("web", {xds_test::at("web.example.test")});
    CHECK(one.replies().empty());
    if (asks_for_listeners)
      one.take({listener, one.ask({listener}).at(0).nonce});
    else
      one.now += stream_state::start_timeout;
    CHECK(one.replies().at(0).resources.at("web") != first.resources.at("web"));
  }
}

TEST_CASE("a rejected listener is sent again, because its port may be free") {
  server one(stream_mode::delta);
  const auto first = one.ask({listener}).at(0);
  CHECK(one.ask({listener, first.nonce, {}, {}, true}).empty());
  one.now += stream_state::listener_retry_interval;
  const auto second = one.replies().at(0);
  CHECK(second.resources == first.resources);
  one.now += stream_state::listener_retry_interval;
  CHECK(one.ask({listener, second.nonce}).empty());
}
