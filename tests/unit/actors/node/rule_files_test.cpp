// Nacos' files of limits.
#include <doctest/doctest.h>

#include <chrono>
#include <string>
#include <string_view>

#include "actors/node/rule_files.hpp"

using namespace muster;
using namespace muster::rule_files;
using namespace std::chrono_literals;

namespace {

std::string rule(std::string_view members) {
  return R"({"pointName":"ConfigQuery","pointRule":{)" + std::string(members)
         + "}}";
}

} // namespace

TEST_CASE("rules of a point") {
  const auto full = read_point_rule(rule(
      R"("ruleName":"a","maxCount":5,"period":"MINUTES","monitorType":"intercept")"));
  REQUIRE(full);
  REQUIRE(*full);
  CHECK(**full == common::point_rule{{5, 1min}, false});

  const auto usual = read_point_rule(rule(R"("maxCount":"7","more":[1,2])"));
  REQUIRE((usual && *usual));
  CHECK(**usual == common::point_rule{{7, 1s}, true});

  const auto hours = read_point_rule(
      rule(R"("maxCount":99999999999,"period":"HOURS","monitorType":"")"));
  REQUIRE((hours && *hours));
  CHECK(**hours == common::point_rule{{4'294'967'295, 1h}, true});

  for (const std::string_view none :
       {"", " \r\n\t", "{}", R"({"pointRule":null})", R"({"pointRule":{}})",
        R"({"pointRule":{"maxCount":-1,"monitorType":"intercept"}})"}) {
    CAPTURE(none);
    const auto read = read_point_rule(none);
    REQUIRE(read);
    CHECK_FALSE(*read);
  }
}

TEST_CASE("rules of a point that cannot be read name what is wrong") {
  struct row {
    std::string text;
    std::string_view names;
  };
  for (const auto& [text, names] :
       {row{rule(R"("maxCount":"many")"), "maxCount"},
        row{rule(R"("maxCount":1.5)"), "maxCount"},
        row{rule(R"("maxCount":[1])"), "maxCount"},
        row{rule(R"("maxCount":1,"period":"DAYS")"), "period"},
        row{rule(R"("maxCount":1,"monitorType":"block")"), "monitorType"},
        row{rule(R"("maxCount":1,"monitorType":{})"), "monitorType"},
        row{R"({"pointRule":5})", "pointRule"}, row{"[]", "object"},
        row{R"({"pointRule":{)", ""}}) {
    CAPTURE(text);
    const auto read = read_point_rule(text);
    REQUIRE_FALSE(read);
    CHECK(read.error().code == errc::invalid_argument);
    CHECK(read.error().message.contains(names));
  }
}

TEST_CASE("the rule of connections") {
  const auto full = read_connection_rule(
      R"({"countLimit":100,"monitorIpList":["10.0.0.1"," 10.0.0.2 "]})");
  REQUIRE(full);
  CHECK(full->clients_max == 100);
  CHECK(full->watched.size() == 2);
  CHECK(full->watched.contains("10.0.0.2"));
  for (const std::string_view none :
       {"", "{}", R"({"countLimit":-1})", R"({"monitorIpList":null})"}) {
    CAPTURE(none);
    const auto read = read_connection_rule(none);
    REQUIRE(read);
    CHECK_FALSE(read->clients_max);
    CHECK(read->watched.empty());
  }
  for (const std::string_view bad :
       {R"({"countLimit":true})", R"({"monitorIpList":"10.0.0.1"})",
        R"({"monitorIpList":[1]})", "100"}) {
    CAPTURE(bad);
    CHECK_FALSE(read_connection_rule(bad));
  }
}
