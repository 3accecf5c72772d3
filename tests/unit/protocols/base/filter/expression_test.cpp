// What expressions select. The outcomes of all rows were seen in the real
// product.
#include <doctest/doctest.h>

#include <vector>

#include "muster/record.pb.h"
#include "protocols/base/filter/expression.hpp"
#include "tests/unit/protocols/base/filter/outcome.hpp"
#include "tests/unit/protocols/base/filter/shapes.hpp"

using namespace muster::filter;

TEST_CASE("rows of health are selected by node, service and checks") {
  const std::vector<row> rows{
      {R"(Service.Meta.version == v2 and "a" in Service.Tags)", "0000"},
      {R"(Service.Meta["pod-name"] == "web-7f")", "1000"},
      {"Service.Meta.tier != front", "0111"},
      {R"("blue-green" in Service.Tags or Service.Tags contains canary)",
       "1100"},
      {R"("v1" not in Service.Tags and Service.Tags is not empty)", "0101"},
      {R"(Service.ID matches "^web-2" and Checks.Status == critical)", "0100"},
      {R"(Service.Port == 80 or Node.Meta.rack == "r1")", "1000"},
      {R"(Service.Port == "0x50")", "1000"},
      {"Service.Port == -1", "0001"},
      {"Service.EnableTagOverride == true", "0100"},
      {R"(Service.EnableTagOverride != "T")", "1011"},
      {R"("OK" in Checks.Output)", "1000"},
      {"Service.ID == `web-1`", "1000"},
      {R"(Service.Service == "a \x22b\x22")", "0001"},
      {"Service.Meta is empty and Service.Tags is empty", "0010"},
      {R"(Checks.Output matches "first.second")", "0000"},
      {R"(Checks.Output matches "(?s)first.second")", "0001"},
      {R"(Service.ID matches "b")", "1110"},
  };
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(outcome(text, shapes::instances()) == expected);
  }
}

TEST_CASE("`and` binds closer than `or`, `not` closest") {
  const std::vector<row> rows{
      {"Service.Port==80 or Service.Port==0 and Service.ID==web", "1000"},
      {"(Service.Port==80 or Service.Port==0) and Service.ID==web", "0000"},
      {"not Service.Port == 80 and Service.ID != db", "0101"},
      {"not (Service.Port == 80 and Service.ID != db)", "0111"},
      {"not not Service.Port == 80", "1000"},
  };
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(outcome(text, shapes::instances()) == expected);
  }
}

TEST_CASE("a list matches if any element does, also for negated operators") {
  const std::vector<row> rows{
      {"Checks.Status == passing", "1100"},
      {"Checks.Status != passing", "0101"},
      {"not Checks.Status == passing", "0011"},
      {"Checks is empty", "0010"},
      {"v1 in Checks.ServiceTags", "1001"},
      {"v1 not in Checks.ServiceTags", "1100"},
  };
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(outcome(text, shapes::instances()) == expected);
  }
}

TEST_CASE("a key that a map does not have equals nothing") {
  const std::vector<row> rows{
      {"Service.Meta.missing == x", "0000"},
      {"Service.Meta.missing != x", "1111"},
      {R"("x" in Service.Meta.missing)", "0000"},
      {R"("x" not in Service.Meta.missing)", "1111"},
      {"Service.Meta.missing matches x", "1111"}, // sic
      {"Service.Meta.missing not matches x", "1111"},
      {"Service.TaggedAddresses.lan.Port == 8080", "0100"},
      {"Service.TaggedAddresses.lan.Port != 8080", "1011"},
  };
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(outcome(text, shapes::instances()) == expected);
  }
}

TEST_CASE("keys may be any text in brackets") {
  const std::vector<row> rows{
      {"virtual in Service.TaggedAddresses", "1000"},
      {R"(Service.Meta contains "pod-name")", "1000"},
      {R"(Node.Meta["a-b"] == c)", "1000"},
      {R"(Node.Meta[""] == none)", "0001"},
      {R"(Service.Meta["x.y"] == "1")", "0001"},
  };
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(outcome(text, shapes::instances()) == expected);
  }
}

TEST_CASE("services of an agent are selected as clients do") {
  const std::vector<shapes::service> services{
      {.id = "web-1",
       .name = "web",
       .tags = {"a", "b"},
       .meta = {{"k", "v"}, {"a-b", "c"}},
       .port = 8,
       .tagged_addresses = {},
       .weight = {}}};
  const std::vector<row> rows{
      {R"(Port == 8 and Service == "web")", "1"},
      {"Meta.k == v", "1"},
      {R"(Meta["a-b"] == c)", "1"},
      {R"(Meta.zz != x and Service == "web")", "1"},
      {R"("a" in Tags)", "1"},
      {R"(Tags contains "zz")", "0"},
      {"Tags is empty", "0"},
      {R"(Service matches "^web$")", "1"},
      {"not Port == 8", "0"},
      {R"(Meta is empty and Service == "web")", "0"},
      {R"((Port == 8 or Port == 9) and "b" in Tags)", "1"},
      {"", "1"},
      {R"(Service == "web" AND Port == 8)",
       R"(1:18 (17): no match found, expected: "and", "or", [ \t\r\n] or EOF)"},
      {"Foo == 1", R"(Selector "Foo" is not valid)"},
      {R"(Tags == "a")",
       R"(Invalid match operator "Equal" for selector "Tags")"},
      {"Service is empty",
       R"(Invalid match operator "Is Empty" for selector "Service")"},
  };
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(outcome(text, services) == expected);
  }
}

TEST_CASE("a row of the catalog is a view whose names are flat") {
  const auto instances = shapes::instances();
  std::vector<shapes::catalog_row> catalog;
  catalog.reserve(instances.size());
  for (const auto& each : instances)
    catalog.push_back({&each});
  const std::vector<row> rows{
      {R"(ServiceMeta["pod-name"] != "web-7f" and ServicePort == 8080)",
       "0100"},
      {R"(ServiceMeta.tier == front and "v1" in ServiceTags)", "1000"},
      {R"(Node == n3 or NodeMeta.rack == r1)", "1010"},
      {"Datacenter == dc1", "1111"},
      {"Service.Meta.tier == front", R"(Selector "Service" is not valid)"},
  };
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(outcome(text, catalog) == expected);
  }
}

TEST_CASE("binding rules select claims whose names are not known beforehand") {
  const std::vector<shapes::claims> claims{
      {{{"team", "a"}}, {{"groups", {"admin", "dev"}}}},
      {{}, {{"groups", {}}}},
      {}};
  const std::vector<row> rows{
      {"value.team == a", "100"},
      {"admin in list.groups", "100"},
      {"admin not in list.groups", "011"},
      {"list.groups is empty", "011"},
      {R"(value.team == a and "dev" in list.groups)", "100"},
      {"value.team != a or list.groups is not empty", "111"},
      {"team in value", "100"},
      {"value == a", R"(Invalid match operator "Equal" for selector "value")"},
      {"other.team == a", R"(Selector "other" is not valid)"},
      {"list.groups.x == a", R"(Selector "list.groups.x" is not valid)"},
      {"list.groups == admin",
       R"(Invalid match operator "Equal" for selector "list.groups")"},
  };
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(outcome(text, claims) == expected);
  }
}

TEST_CASE("a map can be filtered directly") {
  const std::vector<shapes::text_map> maps{{{"a", "1"}}, {}};
  CHECK(outcome(R"(a == "1")", maps) == "10");
  CHECK(outcome(R"(a != "1")", maps) == "01");
}

// Stored records can be filtered as they are.
template <>
struct muster::filter::fields<muster::pb::InstanceRecord>
    : fields_of<muster::pb::InstanceRecord> {
  using record = muster::pb::InstanceRecord;
  static constexpr member all[] = {
      field<&record::ip>("Address"), field<&record::port>("Port"),
      field<&record::enabled>("Enabled"), field<&record::metadata>("Meta")};
};

TEST_CASE("messages of protobuf are read where they are") {
  std::vector<muster::pb::InstanceRecord> records(2);
  records[0].set_ip("10.0.0.1");
  records[0].set_port(80);
  (*records[0].mutable_metadata())["version"] = "v1";
  records[1].set_enabled(true);
  CHECK(outcome("Meta.version == v1 and Port == 80", records) == "10");
  CHECK(outcome("Enabled == true or Address matches `^10`", records) == "11");
  CHECK(outcome("Meta is empty", records) == "01");
}

TEST_CASE("a copied expression matches the same rows") {
  expression<shapes::instance> all;
  CHECK(all.matches_everything());
  const auto instances = shapes::instances();
  CHECK(all.matches(instances[0]));
  {
    const auto parsed =
        expression<shapes::instance>::parse("Service.ID == \"web-2\"");
    REQUIRE(parsed);
    all = *parsed;
  }
  CHECK_FALSE(all.matches_everything());
  CHECK_FALSE(all.matches(instances[0]));
  CHECK(all.matches(instances[1]));
}
