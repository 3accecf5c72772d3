#include <memory>
#include <string>
#include <vector>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <doctest/doctest.h>

#include "protocols/apis/conflux/graphql/plan.hpp"
#include "protocols/apis/conflux/watch/notices.hpp"

using namespace muster;
using namespace muster::conflux;
namespace json = boost::json;

namespace {

using keys = std::vector<std::string>;

notice_ptr release(std::string key, std::uint64_t version) {
  return std::make_shared<const notice>(
      notice{notice::kind::upsert, std::move(key), version, {}, 0, version});
}

/// `a:lagged a:3 b:4`
std::string taken(notice_queue& from) {
  std::string out;
  for (const auto& one : from.take())
    out += (out.empty() ? "" : " ") + one->key + ":"
           + (one->what == notice::kind::lagged ? "lagged"
                                                : std::to_string(one->version));
  return out;
}

/// The arguments of the first root field, or the fault.
std::string planned(std::string_view query, std::string_view variables = "{}",
                    std::string_view operation = "") {
  const auto made =
      graphql::make_plan(query, operation, json::parse(variables).as_object());
  if (!made)
    return made.error().message;
  return made->roots.empty() ? "nothing"
                             : json::serialize(made->roots.front().given);
}

std::string repeated(std::string_view text, std::size_t count) {
  std::string out;
  while (count-- != 0)
    out += text;
  return out;
}

} // namespace

TEST_CASE("a stream gets each revision of its keys once") {
  notice_queue one(std::make_shared<watch_limits>());
  REQUIRE(one.add(keys{"a", "b", "a"}));
  for (const auto& each : {release("a", 1), release("b", 2), release("c", 3),
                           release("b", 2), release("b", 1)})
    one.push(each);
  CHECK(taken(one) == "a:1 b:2");
  one.push(release("a", 4));
  one.push(release("b", 5));
  one.remove(keys{"a", "never"});
  CHECK(taken(one) == "b:5");
  CHECK(one.keys() == keys{"b"});
}

TEST_CASE("a slow watcher keeps 128 events and learns which keys lost some") {
  notice_queue slow(std::make_shared<watch_limits>());
  REQUIRE(slow.add(keys{"a", "b", "c"}));
  for (std::uint64_t n = 1; n <= 128; ++n)
    slow.push(release("b", n));
  CHECK(taken(slow).starts_with("b:1 b:2 "));
  slow.push(release("a", 1));
  for (std::uint64_t n = 201; n <= 329; ++n)
    slow.push(release("b", n));
  const auto told = taken(slow);
  CHECK(told.starts_with("a:lagged b:lagged b:202 "));
  CHECK(told.ends_with(" b:329"));
  CHECK(taken(slow).empty());
  // After a restore, revisions may start lower.
  slow.push(std::make_shared<const notice>(notice{notice::kind::lagged, "b"}));
  slow.push(release("b", 7));
  CHECK(taken(slow) == "b:lagged b:7");
}

TEST_CASE("keys are added all or not at all, and given back") {
  const auto all = std::make_shared<watch_limits>(2, 3);
  notice_queue one(all);
  CHECK(!one.add(keys{"a", "b", "c"}));
  CHECK(all->subscribers.load() == 0);
  {
    notice_queue other(all);
    REQUIRE(other.add(keys{"a", "b"}));
    CHECK(other.add(keys{"a"}));
    CHECK(!one.add(keys{"c", "d"}));
    CHECK(one.keys().empty());
    CHECK(all->subscribers.load() == 1);
  }
  CHECK(one.add(keys{"c", "d"}));
  CHECK(all->subscribers.load() == 1);
}

TEST_CASE("GraphQL's values are read as its specification has them") {
  const auto key = [](const std::string& text) {
    return planned("{config(key:" + text + "){id}}");
  };
  CHECK(key(R"("a\n\u00e9\u{1F600}\uD83D\uDE00\/")")
        == R"({"key":"a\né😀😀/"})");
  CHECK(key("\"\"\"\r\n    a\r\n\r\n      \\n\\\"\"\"\r\n  \"\"\"")
        == R"({"key":"a\n\n  \\n\"\"\""})");
  CHECK(key(R"("""""")") == R"({"key":""})");
  for (const auto* bad :
       {R"("\uD83D")", R"("\u{110000}")", R"("\u{}")", R"("\x")", "\"a\nb\"",
        R"("""a)", "01", "1.", "1e", "-", "1x", "'a'", "\"\xFF\"", "[1", ""})
    CHECK_MESSAGE(key(bad).starts_with("Syntax Error"), bad);
  CHECK(planned("\xEF\xBB\xBF# a\r{,config(id:7,){id}}#") == R"({"id":"7"})");
  const auto late = graphql::parse_request("{\r\n a(b:\"é\") ?}");
  REQUIRE(!late);
  CHECK(late.error().at.line == 2);
  CHECK(late.error().at.column == 11);
}

TEST_CASE("variables are put in; absent is not null") {
  const auto* update = "mutation($s:String){updateConfig(id:1,schema:$s){id}}";
  CHECK(planned(update) == R"({"id":"1"})");
  CHECK(planned(update, R"({"s":null})") == R"({"id":"1","schema":null})");
  CHECK(planned(update, R"({"s":1})").contains("expects a value of type"));
  const auto* rules =
      "mutation($r:[RuleInput!]!){setReleases(releases:$r){message}}";
  CHECK(planned(rules, R"({"r":{"versionId":2.0,"labels":{"a-B":true}}})")
        == R"({"releases":[{"version_id":2,"labels":{"a-B":"true"}}]})");
  CHECK(planned(rules, R"({"r":[{}]})").contains("requires 'versionId'"));
  CHECK(planned(rules).contains("was not provided"));
  const auto* back = "mutation($v:Int=3){rollback(versionId:$v){message}}";
  CHECK(planned(back) == R"({"version_id":3,"mode":"STABLE_ONLY"})");
  CHECK(planned(back, R"({"v":null})").contains("must not be null"));
  CHECK(planned(back, R"({"v":2147483648})").contains("type 'Int'"));
  const auto* two = "query a{config(id:1){id}} query b{config(id:2){id}}";
  CHECK(planned(two, "{}", "b") == R"({"id":"2"})");
  CHECK(planned(two).contains("operationName"));
  CHECK(planned(two, "{}", "c").contains("unknown operation"));
}

TEST_CASE("queries are bounded") {
  CHECK(planned(repeated("{a", 100)).contains("deeper"));
  CHECK(planned("{a(b:" + repeated("[", 100)).contains("deeper"));
  CHECK(planned("query($a:" + repeated("[", 100)).contains("deeper"));
  CHECK(planned("{" + repeated("a ", 20'000) + "}").contains("tokens"));
  std::string roots;
  std::string doubling = "{__type(name:\"Query\"){...f0}}";
  for (int n = 0; n < 21; ++n) {
    const auto next = "{...f" + std::to_string(n + 1) + "}";
    roots += " a" + std::to_string(n) + ":__typename";
    doubling += "fragment f" + std::to_string(n) + " on __Type{a:ofType";
    doubling.append(next).append(" b:ofType").append(next).append("}");
  }
  CHECK(planned("{" + roots + "}").contains("root fields"));
  CHECK(planned(doubling + "fragment f21 on __Type{name}").contains("large"));
}

TEST_CASE("null goes up to the first field that may be null") {
  const auto made = graphql::make_plan("{c:config(id:1){releases{priority}}}",
                                       "", json::object{});
  REQUIRE(made);
  graphql::response_builder out;
  out.add(made->roots.front(),
          json::parse(R"({"releases":[{"priority":1},{}]})"));
  auto api_response = out.finish();
  CHECK(json::serialize(api_response["data"]) == R"({"c":null})");
  CHECK(json::serialize(api_response["errors"].at(0).at("path"))
        == R"(["c","releases",1,"priority"])");
}

TEST_CASE("aliases cannot make a response arbitrarily large") {
  std::string query = "{config(id:1){";
  for (int n = 0; n < 40; ++n)
    query += " a" + std::to_string(n) + ":schema";
  const auto made = graphql::make_plan(query + "}}", "", json::object{});
  REQUIRE(made);
  json::object config;
  config["schema"] = std::string(std::size_t{1} << 20, 'x');
  graphql::response_builder out;
  out.add(made->roots.front(), config);
  CHECK(out.is_full());
  CHECK(json::serialize(out.finish()).size() < 300);
}
