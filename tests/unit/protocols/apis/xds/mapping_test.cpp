// What different clients get for the same services.
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "protocols/apis/xds/mapping/hosts.hpp"
#include "protocols/apis/xds/mapping/localities.hpp"
#include "protocols/apis/xds/mapping/service_entry.hpp"
#include "tests/unit/protocols/apis/xds/services.hpp"
#include "xds/cluster.pb.h"

using namespace muster;
using namespace muster::xds;

namespace {

std::shared_ptr<service_resources>
encoded_service(const service_key& key, std::uint64_t since = 0,
                const std::vector<naming::instance>& all = {}) {
  std::vector<std::string> problems;
  return encode_service({key, xds_test::view_of(key, all), nullptr, since},
                        problems);
}

/// The canonical name of the service that gets `host`, or "".
std::string owner_of(const std::string& host,
                     const std::vector<service_ptr>& services) {
  std::vector<const service_resources*> all;
  all.reserve(services.size());
  for (const auto& one : services)
    all.push_back(one.get());
  const auto domains = assign_hosts(all, "public", "nacos");
  std::string out;
  for (std::size_t i = 0; i < all.size(); ++i)
    for (const auto& one : domains[i])
      out += one == host ? all[i]->name : "";
  return out;
}

wire::Cluster envoy_cluster(const std::vector<naming::instance>& all) {
  wire::Cluster out;
  REQUIRE(
      out.ParseFromString(encoded_service(xds_test::key_named("web"), 0, all)
                              ->clusters.at(0)
                              .cluster[0]
                              ->bytes));
  return out;
}

} // namespace

TEST_CASE("a newer service never takes a host of an older one") {
  struct contest {
    std::string host;
    service_key older, newer;
  };
  const std::string plain = "DEFAULT_GROUP";
  const std::vector<contest> all{
      {"cart", {"public", "SHOP", "cart"}, {"public", "ADS", "cart"}},
      {"web", {"public", plain, "web"}, {"public", plain, "Web"}},
      {"web.shop", {"public", "SHOP", "web"}, {"public", plain, "web.SHOP"}},
      {"a.b.c.public", {"public", "b.c", "a"}, {"public", "c", "a.b"}},
      {"a.g.prod", {"prod", "G", "a"}, {"Prod", "G", "a"}},
      {"a.g.prod.nacos", {"prod", "G", "a"}, {"nacos", "prod", "a.G"}},
      {"a.default-group.public",
       {"public", plain, "a"},
       {"public", "DEFAULT-GROUP", "a"}},
      {"a.prod.svc.cluster.local",
       {"prod", plain, "a"},
       {"public", plain, "a.prod.svc.cluster.local"}}};
  for (const auto& one : all) {
    const auto older = encoded_service(one.older, 1);
    const auto newer = encoded_service(one.newer, 2);
    CHECK_MESSAGE(owner_of(one.host, {newer, older}) == older->name, one.host);
    CHECK_MESSAGE(owner_of(one.host, {older, newer}) == older->name, one.host);
    if (one.newer.space == "nacos")
      continue;
    namesake_index index;
    index.add(*older);
    CHECK(index.namesakes_of(*newer) == std::vector{older->name});
    std::vector<std::string> problems;
    settle_clashes(*older, std::vector<const service_resources*>{newer.get()},
                   {}, false, problems, problems);
    CHECK(problems.empty());
    settle_clashes(*newer, std::vector<const service_resources*>{older.get()},
                   {}, false, problems, problems);
    CHECK_MESSAGE(problems.size() == 1, one.host);
  }
}

TEST_CASE("a host that a newer service gets by precedence is reported") {
  struct contest {
    std::string host;
    service_key older, newer;
  };
  const std::string plain = "DEFAULT_GROUP";
  const std::vector<contest> all{
      {"api", {"public", "SHOP", "api"}, {"public", plain, "api"}},
      {"x.b", {"public", "A", "x.B"}, {"public", "B", "x"}},
      {"x.b.prod", {"public", plain, "x.B.prod"}, {"prod", "B", "x"}},
      {"x.b.prod", {"public", "prod", "x.B"}, {"prod", "B", "x"}},
      {"x.b.prod.nacos",
       {"public", "A", "x.B.prod.nacos"},
       {"prod", "B", "x"}}};
  for (const auto& pair : all) {
    const auto older = encoded_service(pair.older, 1);
    const auto newer = encoded_service(pair.newer, 2);
    CHECK(owner_of(pair.host, {older, newer}) == newer->name);
    namesake_index index;
    index.add(*older);
    index.add(*newer);
    CHECK(index.namesakes_of(*newer) == std::vector{older->name});
    CHECK(index.namesakes_of(*older) == std::vector{newer->name});
    std::vector<std::string> problems, notes;
    settle_clashes(*older, std::vector<const service_resources*>{newer.get()},
                   {.domain_suffix = "nacos"}, false, problems, notes);
    REQUIRE_MESSAGE(problems.size() == 1, pair.host);
    CHECK(problems[0].contains(pair.host + " leads to " + newer->name));
    index.remove(*older);
    CHECK(index.namesakes_of(*newer).empty());
  }
}

TEST_CASE("a bare name that a service never had is no problem") {
  const auto holder = encoded_service(xds_test::key_named("api"), 1);
  for (const auto since : {1U, 2U}) {
    std::vector<std::string> problems, notes;
    settle_clashes(*encoded_service({"public", "SHOP", "api"}, since),
                   std::vector<const service_resources*>{holder.get()}, {},
                   false, problems, notes);
    CHECK(problems.empty());
    CHECK(notes.empty() == (since == 2));
  }
}

TEST_CASE("names with a common prefix are no namesakes") {
  namesake_index index;
  index.add(*encoded_service({"dev", "G", "com.shop.api.Cart"}));
  index.add(*encoded_service({"prod", "G", "com.shop.api.Pay"}));
  CHECK(index.namesakes_of(*encoded_service({"prod", "G", "com.shop.api.Cart"}))
            .empty());
}

TEST_CASE("a name that two groups have had equally long is nobody's") {
  std::vector<service_ptr> all{encoded_service({"public", "ADS", "cart"}),
                               encoded_service({"public", "SHOP", "cart"})};
  CHECK(owner_of("cart", all).empty());
  std::vector<std::string> problems, notes;
  settle_clashes(*encoded_service(all[0]->key),
                 std::vector<const service_resources*>{all[1].get()}, {}, false,
                 problems, notes);
  CHECK(problems.empty());
  CHECK(notes.at(0).contains("leads nowhere, because SHOP@@cart has it too"));
  // It does not lead to one of them for a later service either.
  settle_clashes(
      *encoded_service({"public", "WEB", "cart"}, 9),
      std::vector<const service_resources*>{all[0].get(), all[1].get()}, {},
      false, problems, notes);
  CHECK(problems.empty());
  CHECK(notes.at(1).contains("leads nowhere, because ADS@@cart has it too"));
  CHECK(owner_of("cart.shop", all) == "SHOP@@cart");
  all.push_back(encoded_service(xds_test::key_named("cart"), 9));
  CHECK(owner_of("cart", all) == "cart");
}

TEST_CASE("of two equally old spellings, the one in lower case has the host") {
  CHECK(owner_of("web", {encoded_service(xds_test::key_named("Web")),
                         encoded_service(xds_test::key_named("web"))})
        == "web");
}

TEST_CASE("the protocol follows the healthy instances") {
  const auto grpc = xds_test::at("10.0.0.1", 1, {{"protocol", "grpc"}});
  auto plain = xds_test::at("10.0.0.2");
  const auto options_for = [](const std::vector<naming::instance>& all) {
    wire::HttpProtocolOptions out;
    REQUIRE(out.ParseFromString(envoy_cluster(all)
                                    .typed_extension_protocol_options()
                                    .at(0)
                                    .typed_config()
                                    .value()));
    return out;
  };
  CHECK(envoy_cluster({plain}).typed_extension_protocol_options().empty());
  CHECK(options_for({grpc, plain}).has_use_downstream_protocol_config());
  plain.healthy = false;
  CHECK(options_for({grpc, plain})
            .explicit_http_config()
            .has_http2_protocol_options());
}

TEST_CASE("subsets cannot copy a service's instances without a limit") {
  std::vector<naming::instance> all;
  all.reserve(250);
  for (int i = 0; i < 250; ++i)
    all.push_back(xds_test::at("10.0.0." + std::to_string(i)));
  auto routing = std::make_shared<service_routing>();
  for (int i = 10; i < 30; ++i)
    routing->subsets[std::to_string(i)];
  const auto key = xds_test::key_named("web");
  std::vector<std::string> problems;
  const auto made =
      encode_service({key, xds_test::view_of(key, all), routing}, problems);
  CHECK(made->find_cluster("25")->instances == 250);
  CHECK(made->find_cluster("26")->instances == 0);
  CHECK(problems.size() == 4);
}

TEST_CASE("locality settings order and weigh the endpoints for a client") {
  const auto in = [](const char* ip, const char* region, const char* zone) {
    return xds_test::at(ip, 1, {{"region", region}, {"zone", zone}});
  };
  std::vector<std::string> problems;
  const auto all =
      endpoints_of(*xds_test::view_of(
                       xds_test::key_named("web"),
                       {in("10.0.0.1", "eu", "a"), in("10.0.0.2", "eu", "b"),
                        in("10.0.0.3", "us", "a"), in("10.0.0.4", "ap", "a")}),
                   problems);
  /// Each endpoint's last digit, priority and weight.
  const auto seen = [&all](const locality_policy& policy,
                           const locality& client) {
    std::string out;
    for (const auto& one : localized(all, policy, client, {}))
      out += one.address.substr(7) + ":" + std::to_string(one.priority) + ":"
             + std::to_string(one.weight / 100'000) + " ";
    return out;
  };
  CHECK(seen({}, {"eu", "b", ""}) == "2:0:0 1:1:0 4:2:0 3:2:0 ");
  CHECK(seen({.next_region = {{"eu", "us"}}}, {"eu", "a", ""})
        == "1:0:0 2:1:0 3:2:0 4:3:0 ");
  CHECK(seen({.priority_labels = {"topology.kubernetes.io/zone", "region=us"}},
             {"eu", "a", ""})
        == "3:0:0 4:1:0 1:1:0 2:2:0 ");
  const locality_policy spread{
      .distributions = {{"eu/*", {{"eu/*", 80}, {"us/a", 20}}}}};
  CHECK(seen(spread, {"eu", "a", ""}) == "1:0:40 2:0:40 3:0:20 4:1:0 ");
  CHECK(seen(spread, {"us", "a", ""}) == "4:0:0 1:0:0 2:0:0 3:0:0 ");
}

TEST_CASE("a ServiceEntry cannot have the host of another namespace") {
  const auto has_host = [](const std::string& host, bool is_allowed = false) {
    std::vector<std::string> problems;
    const auto entry = encode_service_entry(
        *xds_test::view_of(
            {"dev", "DEFAULT_GROUP", "pay"},
            {xds_test::at("10.0.0.1", 1, {{"istio.hostname", host}})}),
        {.allows_foreign_hostnames = is_allowed}, problems);
    // It is a label of the instance in any case.
    CHECK((entry.find(host) != entry.rfind(host)) == problems.empty());
    return problems.empty();
  };
  CHECK(has_host("pay.dev.svc.cluster.local"));
  CHECK(has_host("pay.example.test"));
  CHECK(!has_host("pay.prod.svc.cluster.local"));
  CHECK(!has_host("pay.DEFAULT-GROUP.prod.nacos"));
  CHECK(has_host("pay.prod.svc.cluster.local", true));
}

TEST_CASE("of two services with one ServiceEntry, only one gets it") {
  const auto hyphen = encoded_service(xds_test::key_named("a-b"));
  const auto underscore = encoded_service(xds_test::key_named("a_b"));
  std::vector<std::string> problems;
  settle_clashes(*hyphen,
                 std::vector<const service_resources*>{underscore.get()}, {},
                 true, problems, problems);
  settle_clashes(*underscore,
                 std::vector<const service_resources*>{hyphen.get()}, {}, true,
                 problems, problems);
  CHECK(!hyphen->yields_service_entry);
  CHECK(underscore->yields_service_entry);
  CHECK(problems.size() == 1);
}

TEST_CASE("a rule's routes are encoded again only if they can differ") {
  const auto key = xds_test::key_named("web");
  auto routing = std::make_shared<service_routing>();
  routing->routes.push_back({.targets = {{key}}});
  const auto after = [&](const service_ptr& previous, const char* balancer) {
    auto view = std::make_shared<naming::service_view>();
    view->kind_fixed = true;
    view->definition.metadata = {{"lb_policy", balancer}};
    std::vector<std::string> problems;
    return encode_service({key, view, routing, 0, previous}, problems);
  };
  const auto first = after(nullptr, "random");
  CHECK(after(first, "random")->routes == first->routes);
  CHECK(!has_same_content(after(first, "maglev")->routes[0], first->routes[0]));
}
