// The mapping in both directions, and how its results are stored.
#include <doctest/doctest.h>

#include <boost/json/parse.hpp>

#include "actors/core/base/ascii.hpp"
#include "actors/core/mirror/backlog.hpp"
#include "actors/core/model/naming/delta.hpp"
#include "actors/core/model/naming/domain.hpp"
#include "actors/core/model/sync/domain.hpp"
#include "actors/core/model/sync/tables.hpp"
#include "protocols/apis/k8s/rules/configs.hpp"
#include "protocols/apis/k8s/rules/exports.hpp"
#include "protocols/apis/k8s/rules/instances.hpp"
#include "tests/unit/actors/core/model_fixture.hpp"

using namespace muster;
using namespace muster::k8s;

namespace {

const sync_rules plain_rules{.cluster = "c",
                             .owner = "m",
                             .config_namespaces = namespace_rules("a=public/g"),
                             .config_bytes_max = 10};

result<pb::SyncChange::Instances>
instances_with(label_map annotations,
               std::vector<endpoint> endpoints = {{"10.0.0.1"}}) {
  const service_object service{
      {}, std::move(annotations), {{"dns", 53, false}, {"http", 80}}, {}};
  const slice_object slice{
      "web", {{{{"http", 8080}, {"dns", 5353}}, std::move(endpoints)}}};
  return instances_of(plain_rules, "a", service, slice,
                      [](const std::string&) { return nullptr; });
}

std::vector<unsigned> ports_with(label_map annotations) {
  const auto found = instances_with(std::move(annotations)).value();
  std::vector<unsigned> out;
  for (const auto& one : found.instances())
    out.push_back(one.port());
  return out;
}

pb::InstanceRecord record_in(const std::string& bytes) {
  pb::InstanceRecord out;
  REQUIRE(out.ParseFromString(bytes));
  return out;
}

model::applied apply_change(test::model_fixture& to, pb::SyncChange change,
                            const std::string& source = "k8s/c") {
  change.set_source(source);
  pb::Command command;
  model::pack(model::sync_domain::number, change, command);
  return to.apply(command);
}

pb::SyncChange change_of(std::vector<endpoint> endpoints) {
  pb::SyncChange out;
  *out.add_instances() = instances_with({}, std::move(endpoints)).value();
  out.mutable_instances(0)->set_object("a/web");
  return out;
}

TEST_CASE("a Service contributes its first TCP port, or the annotated ones") {
  using ports = std::vector<unsigned>;
  CHECK(ports_with({}) == ports{8080});
  CHECK(ports_with({{"muster.io/port", " 53 "}}) == ports{5353});
  CHECK(ports_with({{"muster.io/port", "*"}}) == ports{5353, 8080});
  CHECK(ports_with({{"consul.hashicorp.com/service-port", "dns"}})
        == ports{5353});
  CHECK(ports_with({{"consul.hashicorp.com/service-sync", "False"}}).empty());
}

TEST_CASE("an invalid annotation is named") {
  for (const auto& [key, value] : label_map{{"muster.io/port", "81"},
                                            {"muster.io/sync", "maybe"},
                                            {"muster.io/weight", "nan"},
                                            {"muster.io/metadata", "[]"},
                                            {"muster.io/group", "a@@b"},
                                            {"muster.io/service-name", "é"},
                                            {"muster.io/cluster", "a,b"}}) {
    const auto made = instances_with({{key, value}});
    REQUIRE_FALSE(made);
    CHECK(made.error().message.contains(key));
  }
}

TEST_CASE("annotations cannot forge the source of an instance") {
  const auto made = instances_with(
      {{"muster.io/metadata", R"({"k8s.namespace":"b","zone":"z"})"},
       {"consul.hashicorp.com/service-meta-k", "v"},
       {"consul.hashicorp.com/service-tags", "a\\,b,c"}});
  const auto metadata =
      record_in(made.value().instances(0).record()).metadata();
  CHECK(metadata.at("k8s.namespace") == "a");
  CHECK(metadata.at("zone") == "z");
  CHECK(metadata.at("k") == "v");
  CHECK(metadata.at("consul.tags") == R"(["a,b","c"])");
}

TEST_CASE("a change reports only the instances that differ") {
  test::model_fixture f;
  const service_key key{"a", "DEFAULT_GROUP", "web"};
  apply_change(f, change_of({{"10.0.0.1"}, {"10.0.0.2"}, {"10.0.0.3"}}));
  const auto before = f.state;
  const auto done =
      apply_change(f, change_of({{"10.0.0.1"}, {"10.0.0.2", false, true}}));
  REQUIRE(done.events.size() == 1);
  const auto& delta =
      std::get<model::service_changed>(done.events[0].what).delta->synced;
  REQUIRE(delta.size() == 2);
  CHECK_FALSE(record_in(delta[0].second).healthy());
  CHECK_FALSE(record_in(delta[0].second).enabled());
  CHECK(delta[1].second.empty());
  CHECK(model::owner_of_synced(delta[0].first) == "k8s/c/a/web");
  CHECK(model::stored_services(f.state, "a") == std::vector{key});

  int told = 0;
  model::naming_domain::differences(before, f.state,
                                    [&](const model::any_change&) { ++told; });
  CHECK(told == 1);
  apply_change(f, change_of({}), "k8s/other");
  CHECK(model::synced_instances(f.state, key).size() == 2);
  apply_change(f, change_of({}));
  CHECK(model::stored_services(f.state, "").empty());
}

TEST_CASE("a synced config has one owner, and ignores a late change") {
  test::model_fixture f;
  const auto change = [](std::string content, std::uint64_t revision) {
    pb::SyncChange out;
    const config_map_object map{{{"muster.io/sync", "true"}},
                                {{"d", std::move(content)}}};
    *out.mutable_config() =
        configs_of(plain_rules, "a/m", map).value().configs.at(0);
    out.mutable_config()->set_revision(revision);
    return out;
  };
  CHECK(apply_change(f, change("one", 5)).result.code == errc::ok);
  CHECK(apply_change(f, change("late", 4)).result.code == errc::aborted);
  CHECK(apply_change(f, change("two", 6), "k8s/other").result.code
        == errc::already_exists);
  apply_change(f, change("", 6), "k8s/other");
  for (const auto& command : {f.publish("x"), f.remove(), f.gray("g", "x")})
    CHECK(f.apply(command).result.message.ends_with(
        "change the ConfigMap a/m in the cluster c"));
  CHECK(f.load()->formal->content == "one");
}

TEST_CASE("the SQL mirror follows synced configs, but not instances") {
  const auto is_noted = [](const pb::SyncChange& change) {
    pb::Command command;
    model::pack(model::sync_domain::number, change, command);
    return mirror::backlog(partition_id{1}, log_index{1})
        .note(command, log_index{2});
  };
  pb::SyncChange removal;
  *removal.mutable_config()->mutable_key() = test::model_fixture::config();
  CHECK(is_noted(removal));
  CHECK_FALSE(is_noted(change_of({{"10.0.0.1"}})));
}

TEST_CASE("every name maps to a valid name of a Service") {
  const auto name = [](std::string service,
                       std::string group = "DEFAULT_GROUP") {
    return kubernetes_name({"public", std::move(group), std::move(service)});
  };
  CHECK(name("a--b") == "a--b");
  CHECK(name("Order_Service", "SHOP") == "shop-order-service");
  CHECK(name("providers:a.B::") == "providers-a-b");
  CHECK(name("3d") == "s-3d");
  CHECK(name("订单") != name("支付"));
  CHECK(name(std::string(70, 'a')) != name(std::string(71, 'a')));
  for (std::size_t length = 0; length < 70; ++length)
    for (const char c : {'a', '1', '-', '_'}) {
      const auto made = name(std::string(length, c));
      CHECK(made.size() <= 63);
      CHECK(ascii::is_alpha(made.front()));
      CHECK(ascii::is_alnum(made.back()));
    }
}

TEST_CASE("an export converges, and then needs no request") {
  auto view = std::make_shared<naming::service_view>();
  view->key = {"public", "DEFAULT_GROUP", "web"};
  for (int i = 0; i < 3'000; ++i) {
    auto one = std::make_shared<naming::instance>();
    one->ip = "10.0." + std::to_string(i / 250) + '.' + std::to_string(i % 250);
    one->port = 80;
    view->hosts.push_back(std::make_shared<const naming::hosted_instance>(
        naming::hosted_instance{one,
                                one,
                                i < 5 ? "k8s/c/a/b" : "k8s/d/a/b",
                                {},
                                naming::instance_source::synced}));
  }
  export_input input{"a/web", {view}};
  const auto first = plan_export(plain_rules, input).requests;
  REQUIRE(first.size() == 1);
  const auto service = json::parse(first[0].body);
  input.service = &service;
  const auto second = plan_export(plain_rules, input);
  CHECK(second.endpoints == 2'995);
  std::vector<json::value> slices;
  slices.reserve(second.requests.size());
  for (const auto& one : second.requests) {
    input.slices.push_back(&slices.emplace_back(json::parse(one.body)));
    CHECK(items_at(slices.back(), {"endpoints"}).size() < 1'000);
  }
  CHECK(plan_export(plain_rules, input).requests.empty());
  input.candidates.clear();
  const auto last = plan_export(plain_rules, input).requests;
  CHECK(std::cmp_equal(std::ranges::count(last, "DELETE", &api_request::method),
                       slices.size() + 1));
}

TEST_CASE("a projection restores and removes only its own keys") {
  const auto object = json::parse(R"({"metadata":{"namespace":"a","name":"m",
      "resourceVersion":"7","annotations":{"muster.io/configs":"one",
      "muster.io/projected-keys":"one,old"}},
      "data":{"one":"edited","old":"x","theirs":"y"}})");
  const auto wanted = projection_of(plain_rules, object).value();
  const auto made = plan_projection(object, false, wanted, {{"one", "1"}});
  CHECK(json::parse(made.request.value().body)
        == json::parse(R"({"data":{"one":"1","old":null},"metadata":{
            "resourceVersion":"7",
            "annotations":{"muster.io/projected-keys":"one"}}})"));
  CHECK(plan_projection(object, false, wanted, {{"one", "\xFF"}})
            .problems.at(0)
            .ends_with("is not UTF-8"));
}

} // namespace

TEST_CASE("a number in Consul's port annotation is the port to register") {
  const auto port_for = [](const char* text) {
    return ports_with({{"consul.hashicorp.com/service-port", text}});
  };
  CHECK(port_for("8080") == std::vector{8080U});
  CHECK(port_for("9999") == std::vector{9999U});
  // No pod listens on the Service's own port.
  CHECK(port_for("80") == std::vector{8080U});
  CHECK(!instances_with({{"muster.io/port", "9999"}}));
}

TEST_CASE("a pod that is published but not serving is unhealthy") {
  const auto slice =
      read_slice(json::parse(R"({"addressType":"IPv4","endpoints":[
      {"addresses":["10.0.0.1"],"conditions":{"ready":true,"serving":false}}]})"));
  CHECK(!slice.value().subsets.at(0).endpoints.at(0).is_ready);
}

TEST_CASE("an exported Service has the IP families of its instances") {
  const auto plan = [](const std::vector<std::string>& addresses,
                       const std::string& spec) {
    auto view = std::make_shared<naming::service_view>();
    view->key = {"public", "DEFAULT_GROUP", "web"};
    for (const auto& address : addresses) {
      auto one = std::make_shared<naming::instance>();
      one->ip = address;
      one->port = 80;
      view->hosts.push_back(std::make_shared<const naming::hosted_instance>(
          naming::hosted_instance{one, one, address}));
    }
    const auto observed =
        json::parse(R"({"metadata":{},"spec":{)" + spec + "}}");
    return plan_export(plain_rules,
                       {"a/web", {view}, spec.empty() ? nullptr : &observed});
  };
  const auto families = [](const export_plan& made) {
    auto spec = json::parse(made.requests.at(0).body).at("spec").get_object();
    spec.erase("ports");
    spec.erase("selector");
    return json::serialize(spec);
  };
  const std::string dual =
      R"("ipFamilies":["IPv4","IPv6"],"clusterIP":"10.1.1.1")";
  CHECK(json::parse(families(plan({"fd00::1"}, "")))
        == json::parse(
            R"({"ipFamilyPolicy":"SingleStack","ipFamilies":["IPv6"]})"));
  CHECK(families(plan({"10.0.0.1", "fd00::1"}, ""))
        == R"({"ipFamilyPolicy":"PreferDualStack"})");
  CHECK(families(plan({"10.0.0.1"}, dual))
            .contains(R"("clusterIPs":["10.1.1.1"])"));
  CHECK(plan({"fd00::1"}, dual)
            .problems.at(0)
            .contains("first cluster IP is IPv4"));
}

TEST_CASE("a Service outlasts a service that was cleaned up") {
  auto rules = plain_rules;
  rules.exports = export_rules("web", "a");
  rules.export_keep_s = 100;
  auto service = json::parse(R"({"metadata":{"annotations":{
      "muster.io/service":"public/DEFAULT_GROUP@@web"}}})");
  export_input input{"a/web", {}, &service, {}, 1'000};
  service = json::parse(plan_export(rules, input).requests.at(0).body);
  input.now_s = 1'099;
  CHECK(plan_export(rules, input).requests.empty());
  CHECK(plan_export(plain_rules, input).requests.at(0).method == "DELETE");
  input.was_defined = true;
  CHECK(plan_export(rules, input).requests.at(0).method == "DELETE");
  input.was_defined = false;
  input.now_s = 1'100;
  CHECK(plan_export(rules, input).requests.at(0).method == "DELETE");
}
