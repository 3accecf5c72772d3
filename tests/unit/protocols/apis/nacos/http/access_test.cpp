// What a request is checked for is what its handler gives.
#include <doctest/doctest.h>

#include <set>

#include "protocols/apis/nacos/http/resources.hpp"
#include "protocols/apis/nacos/http/routes.hpp"
#include "tests/unit/protocols/apis/nacos/http/memory_node.hpp"

using namespace muster;
using namespace muster::test;
using http::method;

namespace {

/// The names a request to a row of that path is checked for.
std::vector<std::string> named(method verb, std::string_view pattern,
                               std::string_view query) {
  http::request request;
  request.verb = verb;
  request.query = query;
  for (const auto& row : nacos::http_routes())
    if (row.verb == verb && row.pattern == pattern)
      return nacos::resources_of(row, request);
  return {};
}

using names = std::vector<std::string>;

/// A config `a` and a service `s` in each group of each namespace, which say
/// what they are; and a service whose name does.
void fill(caller& run) {
  for (const std::string space : {"public", "dev"})
    for (const std::string group : {"DEFAULT_GROUP", "g", "h"}) {
      const auto config = space + ":" + group + ":config/a";
      const auto service = space + ":" + group + ":naming/s";
      CHECK(run({method::post, "/v1/cs/configs",
                 "dataId=a&group=" + group + "&tenant=" + space
                     + "&content=" + config})
                .status
            == 200);
      const auto place = "&namespaceId=" + space + "&groupName=" + group
                         + "&ip=1.1.1.1&port=80";
      CHECK(run({method::post, "/v1/ns/instance",
                 "serviceName=s&metadata=is=" + service + place})
                .status
            == 200);
      CHECK(run({method::post, "/v1/ns/instance",
                 "serviceName=all-" + space + "-" + group + place})
                .status
            == 200);
    }
}

/// Each parameter as one version or another has it, or not at all.
std::vector<std::string> queries() {
  std::vector<std::string> out{
      "dataId=a&ip=1.1.1.1&port=80&pageNo=1&pageSize=9"};
  for (const auto& either :
       std::vector<names>{{"", "&tenant=dev"},
                          {"", "&namespaceId=dev"},
                          {"", "&group=g", "&group=h"},
                          {"", "&groupName=g", "&groupName=h"},
                          {"&serviceName=s", "&serviceName=g@@s"}}) {
    names longer;
    for (const auto& one : out)
      for (const auto& more : either)
        longer.push_back(one + more);
    out = std::move(longer);
  }
  return out;
}

} // namespace

TEST_CASE("access: each response shows what the request was checked for") {
  memory_node node;
  caller run(node);
  fill(run);
  std::set<std::string_view> shown;
  for (const auto& row : nacos::http_routes()) {
    if (row.verb != method::get || row.needs.where != common::scope::open)
      continue;
    const auto lists = row.needs.of == common::resource::naming_group;
    for (const auto& query : queries()) {
      const auto target = std::string{row.pattern} + "?" + query;
      CAPTURE(target);
      const auto body = body_of(run({method::get, target}));
      const auto checked = named(method::get, row.pattern, query);
      REQUIRE(checked.size() == 1);
      for (const std::string space : {"public", "dev"})
        for (const std::string group : {"DEFAULT_GROUP", "g", "h"}) {
          const auto here = space + ":" + group + ":";
          const auto gives =
              lists ? body.contains("all-" + space + "-" + group + "\"")
                    : body.contains(here + "config/a")
                          || body.contains(here + "naming/s");
          if (!gives)
            continue;
          shown.insert(row.pattern);
          CHECK(checked.front()
                == here
                       + (lists                       ? "naming/*"
                          : body.contains(":config/") ? "config/a"
                                                      : "naming/s"));
        }
    }
  }
  // All of them did show one; v1's details of a service say nothing of its
  // instances.
  for (const auto& row : nacos::http_routes())
    if (row.verb == method::get && row.needs.where == common::scope::open) {
      CAPTURE(row.pattern);
      CHECK(shown.contains(row.pattern) == (row.pattern != "/v1/ns/service"));
    }
}

TEST_CASE("access: every row that needs a permission names something") {
  for (const auto& row : nacos::http_routes()) {
    CAPTURE(row.pattern);
    const auto fixed = row.needs.what == common::action::none
                       || row.needs.of == common::resource::fixed
                       || row.needs.of == common::resource::identity;
    CHECK(named(row.verb, row.pattern, "").empty() == fixed);
  }
}

TEST_CASE("access: resources are spelled as in Nacos' permissions") {
  const auto listener = [](std::string_view words) {
    return named(method::post, "/v1/cs/configs/listener",
                 "Listening-Configs=" + std::string{words});
  };
  CHECK(named(method::get, "/v1/cs/configs", "") == names{"public:*:config/*"});
  CHECK(named(method::post, "/v1/ns/instance", "serviceName=%20g@@s%20")
        == names{"public:g:naming/s"});
  CHECK(listener("a%02g%02md5%01b%02h%02md5%02dev%01c%02h%02md5%02dev%01")
        == names{"public:g:config/a", "dev:h:config/b", "dev:h:config/c"});
  CHECK(listener("") == names{"public:*:config/*"});
  CHECK(listener("nonsense%01") == names{"public:*:config/*"});
}
