#include <algorithm>
#include <limits>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "protocols/apis/xds/mapping/endpoints.hpp"
#include "protocols/apis/xds/rules/consul_rules.hpp"
#include "protocols/apis/xds/rules/header_values.hpp"
#include "protocols/apis/xds/rules/istio_rules.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "protocols/apis/xds/rules/rule_set.hpp"
#include "tests/unit/protocols/apis/xds/services.hpp"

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

/// These services exist, and the first is the oldest.
service_ages only(std::vector<service_key> all) {
  return [all = std::move(all)](const service_key& key) {
    const auto found = std::ranges::find(all, key);
    return found != all.end()
               ? std::optional<std::uint64_t>(found - all.begin())
               : std::nullopt;
  };
}

result<rule_document> web_to(const std::string& destination) {
  return istio("VirtualService", "{hosts: [web], http: [{route: [{destination: "
                                     + destination + "}]}]}");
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
      key_named("\xff\n"),      key_named("xdstp:a"),
      key_named("muster")};
  CHECK(canonical_name(all[0]) == "prod/G@@web");
  for (const auto& one : all) {
    CHECK(!canonical_name(one).starts_with("xdstp:"));
    CHECK(canonical_name(one) != "muster");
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
      {"fault: {abort: {}}", "expected either httpStatus or grpcStatus"},
      {"fault: {abort: {grpcStatus: BUSY}}", "the name of a gRPC status"},
      {"mirrors: [{destination: {host: a}, percentage: {value: 101}}]",
       "from 0 to 100"},
      {"rewrite: {authority: 'a b'}", "expected HOST or HOST:PORT"},
      {"match: [{port: 80}]", "a service has no ports"},
      {"corsPolicy: {}",
       "spec.http[0].corsPolicy: this field is not supported"},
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

TEST_CASE("a rule's host can be a Kubernetes name or a short one") {
  const service_key in_shop{"public", "SHOP", "api"};
  const auto target_for = [](const std::string& host,
                             std::vector<service_key> services) {
    rule_set rules;
    rules.put("a", web_to("{host: " + host + "}"));
    rules.resolve(only(std::move(services)));
    return targets_of(rules, "web")
           + (rules.problems().empty() ? "" : rules.problems()[0].message);
  };
  for (const std::string host :
       {"api.default.svc.cluster.local", "api.public.svc", "api.default",
        "api.service.consul", "API", "api.DEFAULT_GROUP"})
    CHECK(target_for(host, {key_named("api")}) == "api=100 ");
  CHECK(target_for("api.SHOP", {in_shop}) == "SHOP@@api=100 ");
  CHECK(target_for("api.SHOP", {in_shop, key_named("api.SHOP")})
        == "SHOP@@api=100 ");
  CHECK(target_for("api.SHOP", {key_named("api.SHOP"), in_shop})
        == "api.SHOP=100 ");
  CHECK(target_for("api.default.svc.cluster.local", {})
        == "api=100 the service api does not exist, so its routes fail");
  CHECK(target_for("api.prod.svc.cluster.local", {key_named("api")})
            .contains("the namespace \"prod\" must be published there"));
}

TEST_CASE("other kinds in a file are reported, and its rules apply") {
  const std::string rule = "{apiVersion: networking.istio.io/v1, "
                           "kind: DestinationRule, spec: {host: web}}";
  const std::string gateway =
      "{apiVersion: networking.istio.io/v1, kind: Gateway}";
  const auto read = [](const std::string& text) {
    return read_istio_rules(text, "public", "nacos");
  };
  const auto mixed =
      read("{apiVersion: v1, kind: List, items: [" + rule
           + ", {apiVersion: v1, kind: Service}]}\n---\n" + gateway)
          .value();
  CHECK(mixed.rules.size() == 1);
  CHECK(mixed.notes.at(0).contains("\"Service\" is ignored"));
  CHECK(mixed.warnings.at(0).contains("\"Gateway\" is ignored"));
  CHECK(read(gateway).error().message.contains("no rule that applies"));
  CHECK(read(rule + "\n---\n{apiVersion: networking.istio.io/v1, kind: Rule}")
            .error()
            .message.contains("document 2: kind: expected"));
  CHECK(istio("VirtualService", "{hosts: ['*'], gateways: [edge]}")
            .error()
            .message.contains("gateways are not supported"));
  CHECK(istio("DestinationRule",
              "{host: web, trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}}")
            .error()
            .message.contains("distributes no certificates"));
}

TEST_CASE("what only Envoy can do is noted") {
  rule_set rules;
  rules.put("a",
            routed("rewrite: {uri: /}, retries: {attempts: 1}, "
                   "match: [{authority: {exact: a}, method: {exact: GET}}]"));
  rules.resolve();
  CHECK(rules.problems().empty());
  REQUIRE(rules.notes().size() == 2);
  CHECK(rules.notes()[0].message == "gRPC clients ignore: rewrites");
  CHECK(rules.notes()[1].message.contains("cannot match: the authority"));
}

TEST_CASE("only listed variables reach Envoy") {
  CHECK(envoy_header_value("%PROTOCOL% %REQ(:path)% 100% %E4%B8")
        == "%PROTOCOL% %REQ(:path)% 100%% %%E4%%B8");
  CHECK(unsupported_variable("%PROTOCOL%%E4%B8").empty());
  for (const std::string one :
       {"%ENVIRONMENT(KEY)%", "%REQ()%", "%REQ(a?b)%"}) {
    CHECK(envoy_header_value(one) == "%" + one + "%");
    CHECK(routed("headers: {request: {set: {a: '" + one + "'}}}")
              .value()
              .warnings.at(0)
              .contains(one));
  }
}

TEST_CASE("a short rule cannot expand without a limit") {
  const auto with_matches = [](int count) {
    std::string matches;
    for (int i = 0; i < count; ++i)
      matches += "{},";
    const std::string value(4'000, 'v');
    return routed("match: [" + matches + "], headers: {response: {set: {a: &v "
                  + value + ", b: *v, c: *v, d: *v, e: *v}}}");
  };
  CHECK(with_matches(256).error().message.contains("more than 4 MiB"));
  rule_set rules;
  for (int i = 0; i < 6; ++i)
    rules.put(std::to_string(i), with_matches(150));
  rules.resolve();
  CHECK(rules.problems().back().source == "5");
  CHECK(rules.problems().back().message.contains("more than 16 MiB"));
  rules.erase("0");
  rules.put("5", with_matches(150));
  rules.resolve();
  CHECK(rules.problems().empty());
}

TEST_CASE("concatenated Windows files and final dots are read") {
  const std::string file = "\xEF\xBB\xBF"
                           "apiVersion: networking.istio.io/v1\r\n"
                           "kind: DestinationRule\r\nspec: {host: web.}\r\n";
  const auto read =
      read_istio_rules(file + "---\r\n" + file, "public", "nacos");
  REQUIRE(read);
  REQUIRE(read->rules.size() == 2);
  CHECK(read->rules.back().service == key_named("web"));
}

TEST_CASE("a host that fits several services is reported") {
  rule_set rules;
  rules.put("routes", web_to("{host: pay.public}"));
  rules.resolve(
      only({key_named("web"), key_named("pay"), key_named("pay.public")}));
  REQUIRE(rules.notes().size() == 1);
  CHECK(rules.notes().front().message.ends_with("means the oldest, pay"));
  CHECK(rules.rivals().size() == 1);
}

TEST_CASE("a node without memory finds the last valid routes in the history") {
  const auto subsets = [](const std::string& list) {
    return istio("DestinationRule", "{host: web, subsets: [" + list + "]}");
  };
  const auto past = [](std::uint64_t order, const char* source,
                       result<rule_document> read) {
    return past_version{order, source,
                        std::make_shared<const rule_document>(read.value())};
  };
  rule_set rules;
  rules.put("routes", web_to("{host: web, subset: v0}"));
  rules.put("subsets", subsets("{name: v2}"));
  rules.put("unrelated", istio("DestinationRule", "{host: other}"));
  const auto sources = rules.sources_of_broken_routes({});
  CHECK(sources == std::set<std::string>{"routes", "subsets"});
  // The subset v0 had been removed before a route named it.
  rules.set_replayed(
      rules.replay(sources,
                   {{6, "routes", nullptr},
                    past(2, "routes", web_to("{host: web, subset: v1}")),
                    {5, "subsets", nullptr},
                    past(3, "subsets", subsets("{name: v1, labels: {a: new}}")),
                    past(1, "subsets", subsets("{name: v0}, {name: v1}"))},
                   {}));
  rules.resolve();
  CHECK(targets_of(rules, "web") == "web|v1=100 ");
  CHECK(rules.routing_of(key_named("web"))->subsets.at("v1").labels.at("a")
        == "new");
}

TEST_CASE("a rule that another config overrides is an error") {
  rule_set rules;
  rules.put("config a", web_to("{host: web}"));
  rules.put("config b", web_to("{host: api}"));
  rules.put("consul", read_consul_entry("service-router", "web", "{}"));
  rules.resolve();
  REQUIRE(rules.problems().size() == 2);
  CHECK(rules.problems()[0].source == "config b");
  CHECK(rules.problems()[0].is_error);
  CHECK(!rules.problems()[1].is_error);
}
