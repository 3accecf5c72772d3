// The audit log as administrators read it.
#include <doctest/doctest.h>

#include <boost/json/parse.hpp>

#include "protocols/apis/nacos/http/audit.hpp"
#include "tests/harness/support/memory_audit.hpp"
#include "tests/unit/protocols/apis/nacos/http/memory_node.hpp"

using namespace muster;
using namespace muster::test;
using http::method;
namespace json = boost::json;

namespace {

/// 2026-01-31 10:00:00 UTC
constexpr std::uint64_t first_ms = 1'769'853'600'000;

/// A node whose audit log has a record of each of five seconds.
struct read_node {
  read_node() {
    auto parts = std::make_shared<nacos::audit_dependencies>();
    parts->log = log;
    run.parts = parts;
    for (std::uint64_t i = 0; i < 5; ++i) {
      pb::AuditRecord one;
      one.set_id(1'000 + i);
      one.set_time_ms(first_ms + i * 1'000);
      one.set_user(i % 2 == 0 ? "ann" : "<b>\nbob\"");
      one.set_address("10.0.0.1");
      one.set_request("POST /nacos/v1/cs/configs");
      one.set_operation(i == 4 ? pb::AuditRecord::DELETE
                               : pb::AuditRecord::CREATE);
      one.set_subject(pb::AuditRecord::CONFIG);
      one.set_resource("public:g:config/" + std::to_string(i));
      one.set_code(200);
      log->add(one);
    }
  }

  json::value data(const std::string& target) {
    const auto answer = run({method::get, "/v3/console/audit/" + target});
    CHECK(answer.status == 200);
    return json::parse(body_of(answer)).at("data");
  }
  /// The resources on a page.
  std::string names(const std::string& query) {
    std::string out;
    const auto page = data("logs?" + query);
    for (const auto& one : page.at("pageItems").as_array())
      out += one.at("resourceName").as_string().back();
    return out;
  }
  std::string refusal(const std::string& target) {
    const auto answer = run({method::get, "/v3/console/audit/" + target});
    CHECK(answer.status == 400);
    return body_of(answer);
  }

  memory_node node;
  caller run{node};
  std::shared_ptr<memory_audit> log = std::make_shared<memory_audit>();
};

} // namespace

TEST_CASE("audit log: the newest records come first, in pages") {
  read_node node;
  const auto page = node.data("logs?pageNo=2&pageSize=2");
  CHECK(page.at("totalCount").as_int64() == 5);
  CHECK(page.at("pageNumber").as_int64() == 2);
  CHECK(page.at("pagesAvailable").as_int64() == 3);
  CHECK(page.at("complete").as_bool());
  const auto& one = page.at("pageItems").as_array().at(0);
  CHECK(one.at("id").as_int64() == 1'002);
  CHECK(one.at("operationType").as_string() == "CREATE");
  CHECK(one.at("resourceType").as_string() == "config");
  CHECK(one.at("resourceName").as_string() == "public:g:config/2");
  CHECK(one.at("operator").as_string() == "ann");
  CHECK(one.at("operatorIp").as_string() == "10.0.0.1");
  CHECK(one.at("result").as_string() == "SUCCESS");
  CHECK(one.at("createdTime").as_string() == "2026-01-31 10:00:02");
  CHECK(node.names("") == "43210");
  CHECK(node.names("pageNo=9") == "");
}

TEST_CASE("audit log: it is searched by who, what and when") {
  read_node node;
  CHECK(node.names("operator=ann") == "420");
  CHECK(node.names("operator=%3Cb%3E%0Abob%22") == "31");
  CHECK(node.names("operationType=delete") == "4");
  CHECK(node.names("operationType=I&resource=config/3") == "3");
  CHECK(node.names("startTime=2026-01-31+10:00:03") == "43");
  CHECK(node.names("endTime=2026-01-31T10:00:01") == "10");
  CHECK(node.names("startTime=" + std::to_string(first_ms + 1'000)
                   + "&endTime=" + std::to_string(first_ms + 1'000))
        == "1");
}

TEST_CASE("audit log: what cannot be read is named") {
  read_node node;
  CHECK(node.refusal("logs?startTime=2026-02-31+10:00:00")
            .contains("startTime: '2026-02-31 10:00:00' must be"));
  CHECK(node.refusal("logs?endTime=soon").contains("endTime: 'soon'"));
  CHECK(node.refusal("logs?pageSize=0").contains("pageSize: '0'"));
  CHECK(node.refusal("logs?pageSize=1001").contains("from 1 to 1000"));
  CHECK(node.refusal("logs?pageNo=-1").contains("pageNo: '-1'"));
  CHECK(node.refusal("logs?operationType=drop").contains("'drop' must be"));
  CHECK(node.refusal("logs/last").contains("id: 'last' is not a number"));
}

TEST_CASE("audit log: one record, and how many there are") {
  read_node node;
  CHECK(node.data("logs/1003").at("resourceName").as_string()
        == "public:g:config/3");
  CHECK(node.run({method::get, "/v3/console/audit/logs/7"}).status == 404);
  const auto stats = node.data("stats");
  CHECK(stats.at("totalOperations").as_int64() == 5);
  CHECK(stats.at("todayOperations").as_int64() == 0);
}

TEST_CASE("audit log: a node without one says so") {
  memory_node node;
  caller run(node);
  run.parts = std::make_shared<nacos::audit_dependencies>();
  for (const auto* what : {"logs", "logs/1", "stats"}) {
    const auto answer =
        run({method::get, std::string("/v3/console/audit/") + what});
    CHECK(answer.status == 400);
    CHECK(body_of(answer).contains("audit.enabled"));
  }
}
