// Under which names requests are limited, and how a limit is reported.
#include <doctest/doctest.h>

#include <set>
#include <string_view>

#include "protocols/apis/nacos/http/routes.hpp"

using namespace muster;
using namespace muster::nacos;

namespace {

std::string_view point_of(http::method verb, std::string_view pattern) {
  for (const auto& row : http_routes())
    if (row.verb == verb && row.pattern == pattern)
      return row.point;
  return "no such row";
}

} // namespace

TEST_CASE("requests count under Nacos' names") {
  using http::method;
  CHECK(point_of(method::get, "/v1/cs/configs") == "ConfigQuery");
  CHECK(point_of(method::post, "/v2/cs/config") == "ConfigPublish");
  CHECK(point_of(method::put, "/v1/ns/instance/beat") == "HttpHealthCheck");
  CHECK(point_of(method::get, "/v3/client/ns/instance/list")
        == "NamingServiceSubscribe");
  CHECK(point_of(method::get, "/v2/ns/service/list")
        == "NamingServiceListQuery");
  std::set<std::string_view> all;
  for (const auto& row : http_routes()) {
    CAPTURE(row.pattern);
    // Whatever reads or writes configs, services and instances has one.
    const bool counted = row.pattern.contains("/cs/config")
                         || row.pattern.contains("/ns/instance")
                         || row.pattern.contains("/ns/service");
    CHECK(counted == !row.point.empty());
    all.insert(row.point);
  }
  CHECK(all.size() == 17);
}

TEST_CASE("an exceeded limit is reported as Nacos reports it") {
  http::request asked;
  asked.path = "/nacos/v2/cs/config";
  const auto answer = refuse_request({.kind = common::refusal_kind::over_limit,
                                      .detail = "tps over limit :5",
                                      .allow = {}},
                                     asked);
  CHECK(answer.status == 503);
  CHECK(answer.body_view() == "tps over limit :5\r\n");
}
