#include <limits>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "protocols/xds/mapping/endpoints.hpp"
#include "protocols/xds/rules/consul_rules.hpp"
#include "protocols/xds/rules/istio_rules.hpp"
#include "protocols/xds/rules/names.hpp"
#include "protocols/xds/rules/rule_set.hpp"
#include "tests/unit/xds/services.hpp"

using namespace muster;
using namespace muster::xds;
using xds_test::key_named;

namespace {

result<rule_document> istio(const std::string& kind, const std::string& spec) {
  return read_istio_rules("apiVersion: networking.istio.io/v1\nkind: " + kind
                              + "\nspec: " + spec,
                          "public", "nacos");
}

result<rule_document> routed(const std::string& fields) {
  return istio("VirtualService",
               "{hosts: [web], http: [{route: [{destination: {host: web}}], "
                   + fields + "}]}");
}

/// The cluster and the percentage of each target of the first route.
std::string targets_of(const rule_set& rules, const std::string& service) {
  std::string out;
  for (const auto& one :
       rules.routing_of(key_named(service))->routes.at(0).targets)
    out += cluster_name(one.service, one.subset) + "="
           + std::to_string(std::lround(one.share * 100)) + " ";
  return out;
}

} // namespace

TEST_CASE("no service can take the name of another one") {
  const std::vector<service_key> all{
      {"prod", "G", "web"},     {"prod", "DEFAULT_GROUP", "G@@web"},
      key_named("prod/G@@web"), key_named("web|v1"),
      key_named("web%7Cv1"),    key_named("*"),
      key_named("\xff\n")};
  CHECK(canonical_name(all[0]) == "prod/G@@web");
  for (const auto& one : all) {
    CHECK(parse_name(canonical_name(one), "public") == one);
    CHECK(parse_full_host(full_host(one, true) + ".nacos", "nacos").at(0)
          == one);
  }
}

TEST_CASE("a rule that a client would reject is refused with its field") {
  const std::vector<std::pair<std::string, std::string>> cases{
      {"match: [{uri: {regex: '('}}]",
       "spec.http[0].match[0].uri.regex: invalid regular expression"},
      {"match: [{uri: {regex: 'a{500}'}}]", "too complex for Envoy"},
      {"match: [{headers: {a: {prefix: ''}}}]", "a value is required"},
      {"match: [{headers: {'a b': {}}}]", "invalid name \"a b\""},
      {"headers: {request: {set: {Host: a}}}", "\"host\" cannot be changed"},
      {R"(headers: {request: {set: {a: "b\nc"}}})", "control characters"},
      {"headers: {request: {set: {a: 1.10}}}", "put the number in quotes"},
      {"timeout: -1s", "spec.http[0].timeout: expected a duration from 0ms"},
      {"retries: {attempts: 2, retryOn: often}", "unknown retry condition"},
      {"fault: {abort: {}}", "spec.http[0].fault: this field is not supported"},
      {"timeout: [", "invalid YAML: line"}};
  for (const auto& each : cases) {
    const auto read = routed(each.first);
    REQUIRE_MESSAGE(!read, each.first);
    CHECK_MESSAGE(read.error().message.contains(each.second),
                  read.error().message);
  }
  for (const std::string host : {"prod/web", "web.G.prod.nacos"})
    CHECK(istio("DestinationRule", "{host: " + host + "}")
              .error()
              .message.contains("only services of its own namespace"));
}

TEST_CASE("rules are read as Windows saves them, and as JSON") {
  for (const auto* text :
       {"\xEF\xBB\xBF---\r\napiVersion: networking.istio.io/v1alpha3\r\n\r\n"
        "kind: DestinationRule\r\nspec:\r\n  host: web.G.public\r\n---\r\n",
        R"({"apiVersion": "networking.istio.io/v1", "kind": "DestinationRule",
            "spec": {"host": "G@@web"}})"})
    CHECK(read_istio_rules(text, "public", "nacos").value().rules.at(0).service
          == service_key{"public", "G", "web"});
}

TEST_CASE("the last valid routes stay in force, with their subsets") {
  rule_set rules;
  rules.put("a", istio("VirtualService",
                       "{hosts: [web], http: [{route: [{destination: {host: "
                       "web, subset: v1}}]}]}"));
  rules.resolve();
  CHECK(rules.routing_of(key_named("web"))->routes.empty());
  CHECK(rules.problems().at(0).message
        == "no rule defines the subset \"v1\" of web; the routes are not in "
           "force");

  rules.put("b", istio("DestinationRule",
                       "{host: web, subsets: [{name: v1, labels: {v: one}}]}"));
  CHECK(rules.resolve() == std::vector{key_named("web")});
  CHECK(rules.problems().empty());
  CHECK(targets_of(rules, "web") == "web|v1=100 ");

  rules.put("a", routed("timeout: soon"));
  rules.erase("b");
  CHECK(rules.resolve().empty());
  CHECK(rules.problems().size() == 2);

  rules.erase("a");
  CHECK(rules.resolve().size() == 1);
  CHECK(!rules.routing_of(key_named("web")));
}

TEST_CASE("Consul's splitters, redirects and default subsets combine") {
  rule_set rules;
  const auto put = [&rules](const std::string& kind, const std::string& name,
                            const std::string& json) {
    rules.put(kind + name, read_consul_entry("service-" + kind, name, json));
    rules.resolve();
  };
  put("resolver", "old", R"({"Redirect": {"Service": "api"}})");
  put("resolver", "api", R"({"DefaultSubset": "v1", "Subsets": {"v1": {},
      "v2": {"Filter": "Service.Meta.v == 2"}}})");
  put("splitter", "api", R"({"Splits": [{"Weight": 80},
      {"Weight": 20, "ServiceSubset": "v2"}]})");
  put("splitter", "web", R"({"Splits": [{"Weight": 50},
      {"Weight": 50, "Service": "old"}]})");
  CHECK(rules.problems().empty());
  CHECK(targets_of(rules, "web") == "web=50 api|v1=40 api|v2=10 ");

  put("splitter", "api", R"({"Splits": [{"Weight": 100, "Service": "old"}]})");
  CHECK(rules.problems().at(0).message.contains("form a cycle"));
  CHECK(targets_of(rules, "web") == "web=50 api|v1=40 api|v2=10 ");
  CHECK(read_consul_entry("service-splitter", "a",
                          R"({"Splits": [{"Weight": 99}]})")
            .error()
            .message
        == "Splits: the weights must add up to 100");
}

TEST_CASE("the weights of any service fit into 32 bits") {
  std::vector<naming::instance> all{xds_test::at("10.1.0.0", 0.001)};
  for (int i = 0; i < 5000; ++i)
    all.push_back(xds_test::at("10.0." + std::to_string(i / 250) + "."
                                   + std::to_string(i % 250),
                               10'000));
  std::vector<std::string> problems;
  const auto made =
      endpoints_of(*xds_test::view_of(key_named("web"), all), problems);
  REQUIRE(made.size() == all.size());
  std::uint64_t sum = 0;
  for (const auto& one : made)
    sum += one.weight;
  CHECK(sum <= std::numeric_limits<std::uint32_t>::max());
  CHECK(made.back().weight == 1);
}
