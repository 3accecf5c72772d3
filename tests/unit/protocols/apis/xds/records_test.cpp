// What nodes store so that a restart changes no route.
#include <map>
#include <string>
#include <vector>

#include <doctest/doctest.h>

#include "protocols/apis/xds/mapping/records.hpp"
#include "protocols/apis/xds/rules/consul_rules.hpp"
#include "protocols/apis/xds/rules/names.hpp"
#include "tests/unit/protocols/apis/xds/services.hpp"

using namespace muster;
using namespace muster::xds;
using xds_test::key_named;

namespace {

using stored_map = std::map<record_key, stored_record>;
using bodies = std::map<std::string, std::string>;

/// They are all namesakes.
registry_snapshot with_ages(const std::map<std::string, std::uint64_t>& ages) {
  registry_snapshot out;
  std::vector<std::string> names;
  for (const auto& [name, since] : ages) {
    auto service = std::make_shared<service_resources>();
    service->key = parse_name(name, "public");
    service->since = since;
    out.services.insert_or_assign(name, std::move(service));
    names.push_back(name);
  }
  out.namesakes.insert_or_assign(names.front(), names);
  return out;
}

bodies bodies_of(const record_planner::plan& plan) {
  bodies out;
  for (const auto& one : plan.writes)
    out[one.key.name] = one.body.value_or("removed");
  return out;
}

result<rule_document> entry_version(const char* kind, const std::string& json,
                                    std::uint64_t revision) {
  auto out = read_consul_entry(kind, "web", json);
  if (out) {
    out->revision = revision;
    out->text = json;
  }
  return out;
}

result<rule_document> split_to(const std::string& subset,
                               std::uint64_t revision) {
  return entry_version("service-splitter",
                       R"({"Splits": [{"Weight": 100, "ServiceSubset": ")"
                           + subset + R"("}]})",
                       revision);
}

rule_set loaded_with(result<rule_document> splitter) {
  rule_set out;
  out.put("resolver", entry_version("service-resolver",
                                    R"({"Subsets": {"a": {}, "b": {}}})", 1));
  out.put("splitter", std::move(splitter));
  out.finish_loading();
  out.resolve();
  return out;
}

std::string subset_in_force(const rule_set& rules) {
  const auto& routes = rules.routing_of(key_named("web"))->routes;
  return routes.empty() ? "" : routes.front().targets.at(0).subset;
}

void share_versions(const rule_set& from, rule_set& to) {
  for (const auto& [name, version] : from.needed_versions())
    to.set_stored(name.first, name.second, version);
  to.resolve();
}

} // namespace

TEST_CASE("the names of records are those of the disk format") {
  const record_key key{version_use::last_valid, "a/b", "consul x/\xff"};
  CHECK(document_name(key) == "valid/a%2Fb/consul%20x%2F%FF");
  CHECK(parse_document_name(document_name(key)) == key);
  CHECK(document_name({version_use::last_routable, "a", {}}) == "routable/a/");
  CHECK(document_name(age_key({"a", "G", "web"})) == "age/a/a%2FG%40%40web");
  CHECK(!parse_document_name("later/a/b"));
  CHECK(parse_record("12\na\nb").number == 12);
  CHECK(parse_record("12\na\nb").text == "a\nb");
}

TEST_CASE("ages are stored in their order, but not by a node that sees a tie") {
  const auto first = unstored_ages;
  record_planner planner;
  CHECK(planner.next(with_ages({{"a", first}, {"b", first}}), {}, {})
            .writes.empty());
  CHECK(bodies_of(planner.next(
            with_ages({{"a", first + 9}, {"b", first}, {"c", first}}), {}, {}))
        == bodies{{"a", "2\n"}, {"b", "1\n"}, {"c", "1\n"}});
  const stored_map stored{{age_key(key_named("b")), {{7, {}}, 1}}};
  CHECK(bodies_of(planner.next(with_ages({{"a", first}, {"b", 7}}), stored, {}))
        == bodies{{"a", "8\n"}});
}

TEST_CASE("a record is removed once it has been unused for its whole time") {
  const stored_map stored{
      {age_key(key_named("a")), {{1, {}}, 5}},
      {{version_use::last_valid, "public", "rule"}, {{1, "{}"}, 6}}};
  const steady_time start{};
  record_planner planner;
  CHECK(planner.next({}, stored, start).next_removal
        == start + unused_version_kept);
  const auto plan = planner.next({}, stored, start + unused_version_kept);
  CHECK(bodies_of(plan) == bodies{{"rule", "removed"}});
  CHECK(plan.writes.at(0).index == 6);
  CHECK(plan.next_removal == start + unused_age_kept);
  SUBCASE("nothing needs it") {
    CHECK(bodies_of(planner.next({}, stored, start + unused_age_kept))
              .contains("a"));
  }
  SUBCASE("it is needed in between") {
    planner.next(with_ages({{"a", 1}}), stored, start + unused_version_kept);
    CHECK(!bodies_of(planner.next({}, stored, start + unused_age_kept))
               .contains("a"));
  }
}

TEST_CASE("a namespace that has too many records does not affect others") {
  stored_map stored;
  for (std::size_t i = 0; i < stored_ages_max; ++i)
    stored[age_key(key_named(std::to_string(i)))] = {{1, {}}, 1};
  const auto plan = record_planner().next(
      with_ages({{"a", unstored_ages}, {"other/a", unstored_ages + 1}}), stored,
      {});
  CHECK(bodies_of(plan) == bodies{{"other/a", "3\n"}});
  CHECK(plan.full_namespaces == std::vector<std::string>{"public"});
}

TEST_CASE("all nodes keep the latest version that any of them had in force") {
  result<rule_document> broken;
  SUBCASE("the entry is invalid") {
    broken = entry_version("service-splitter", R"({"Splits": 1})", 4);
  }
  SUBCASE("the entry names an unknown subset") {
    broken = split_to("c", 4);
  }
  auto lagging = loaded_with(split_to("a", 2));
  auto informed = loaded_with(split_to("b", 3));
  CHECK(informed.needed_versions().empty());
  for (auto* rules : {&lagging, &informed}) {
    rules->put("splitter", broken);
    rules->resolve();
  }
  auto restarted = loaded_with(broken);
  CHECK(subset_in_force(lagging) == "a");
  CHECK(subset_in_force(restarted).empty());
  CHECK(restarted.needed_versions().empty());

  share_versions(lagging, informed);
  share_versions(informed, lagging);
  share_versions(informed, restarted);
  for (auto* rules : {&lagging, &informed, &restarted}) {
    CHECK(subset_in_force(*rules) == "b");
    rules->put("splitter", split_to("d", 5));
    rules->resolve();
    REQUIRE(rules->needed_versions().size() == 1);
    CHECK(rules->needed_versions().begin()->second->revision == 3);
    rules->put("splitter", split_to("a", 6));
    rules->resolve();
    CHECK(subset_in_force(*rules) == "a");
    CHECK(rules->needed_versions().empty());
  }
}

TEST_CASE("a stored version is replaced only by a later one") {
  auto rules = loaded_with(split_to("a", 2));
  rules.erase("resolver");
  rules.resolve();
  registry_snapshot now;
  now.rules.insert_or_assign("public", std::make_shared<const rule_set>(rules));
  const record_key key{version_use::last_routable, "public", "resolver"};
  const auto writes_over = [&](std::uint64_t revision) {
    return bodies_of(
        record_planner().next(now, {{key, {{revision, {}}, 9}}}, {}));
  };
  CHECK(writes_over(0).at("resolver").starts_with("1\n{\"Subsets\""));
  CHECK(writes_over(1).empty());
  CHECK(writes_over(2).empty());
}
