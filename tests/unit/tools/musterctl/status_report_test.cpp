// What `musterctl status` makes of a cluster in trouble.
#include <doctest/doctest.h>

#include <boost/json/parse.hpp>

#include "tools/musterctl/cluster/status_report.hpp"

using namespace muster::ctl;

TEST_CASE("musterctl status: every problem is listed") {
  status_sources from;
  from.node = "n1:8848";
  from.health = boost::json::parse(R"({"status":"DOWN","message":"why"})");
  from.status = boost::json::parse(R"({"partitions":17,"members":[
    {"address":"n10:8848","state":"DOWN","version":"0.1.0"},
    {"address":"n2:8848","state":"UP","version":"0.2.0"},
    {"address":"n1:8848","state":"UP","version":"0.2.0"}],
    "figures":[{"address":"n1:8848","storageStopped":1,"leads":[4,5],
                "leaderless":[0,1,3]}]})");
  CHECK(status_text(status_report(from)) == R"(Node:           n1:8848
Health:         not ready: why
Security mode:  unknown
Partitions:     17
Can fail:       unknown
Data:           configs unknown, services unknown, instances unknown

member    state  version  partitions led
n1:8848   UP     0.2.0    2
n2:8848   UP     0.2.0    -
n10:8848  DOWN   0.1.0    -

Warnings:
  - member n1:8848 cannot write to its disk
    See /usr/share/doc/muster/troubleshooting/warnings.md#warnings-without-a-code
  - member n2:8848 did not respond
    See /usr/share/doc/muster/troubleshooting/warnings.md#warnings-without-a-code
  - member n10:8848 is DOWN
    See /usr/share/doc/muster/troubleshooting/warnings.md#warnings-without-a-code
  - members run different versions; finish the upgrade
    See /usr/share/doc/muster/troubleshooting/warnings.md#warnings-without-a-code
  - partitions without a leader: 0-1, 3. This node reaches no other member, so first check with --node whether they work without it. Start or reconnect their members. If a majority's disks are lost, stop a survivor and run `musterd --recovery-report` there
    See /usr/share/doc/muster/troubleshooting/warnings.md#warnings-without-a-code
)");
}

TEST_CASE("musterctl status: no node can fail while a leader is missing") {
  status_sources from;
  from.status = boost::json::parse(R"({"partitions":1,"members":[
    {"address":"a","state":"UP"},{"address":"b","state":"UP"},
    {"address":"c","state":"UP"}],
    "figures":[{"address":"b","leaderless":[0]},{"address":"c"},
      {"address":"a","voters":[{"partition":0,"voters":["a","b","c"]}]}]})");
  CHECK(status_report(from).at("failureTolerance") == 0);
}

TEST_CASE("musterctl status: a broken link between other members counts") {
  status_sources from;
  from.status = boost::json::parse(R"({"partitions":1,"members":[
    {"address":"a","state":"UP"},{"address":"b","state":"UP"},
    {"address":"c","state":"UP"}],
    "figures":[{"address":"b","unreachable":["c"]},
      {"address":"c","unreachable":["b"]},
      {"address":"a","voters":[{"partition":0,"voters":["a","b","c"]}]}]})");
  const auto report = status_report(from);
  CHECK(report.at("failureTolerance") == 0);
  REQUIRE(report.at("warnings").as_array().size() == 1);
  CHECK(status_text(report).contains("members b and c cannot reach each"));
}

TEST_CASE("musterctl status: an unfit member's outdated view is ignored") {
  const auto report = [](const std::string& leads) {
    status_sources from;
    from.status = boost::json::parse(R"({"partitions":1,"members":[
      {"address":"a","state":"UP"},{"address":"b","state":"UP"},
      {"address":"hung","state":"STARTING"},{"address":"new","state":"UP"}],
      "figures":[{"address":"b"},{"address":"new","unreachable":["hung"]},
        {"address":"hung","fitness":{"cause":"slow_disk"},"leaderless":[0]},
        {"address":"a","voters":[{"partition":0,"voters":["a","b","new"]}],
         "leads":)" + leads + "}]}");
    return status_report(from);
  };
  CHECK(report("[0]").at("warnings").as_array().empty());
  CHECK(report("[0]").at("failureTolerance") == 1);
  CHECK(status_text(report("[]")).contains("without a leader: 0. All members"));
}

TEST_CASE("musterctl status: a member that cannot write is not counted on") {
  status_sources from;
  from.status = boost::json::parse(R"({"partitions":1,"members":[
    {"address":"a","state":"UP"},{"address":"b","state":"UP"},
    {"address":"c","state":"UP"}],
    "figures":[{"address":"b","storageStopped":1},{"address":"c"},
      {"address":"a","voters":[{"partition":0,"voters":["a","b","c"]}]}]})");
  CHECK(status_report(from).at("failureTolerance") == 0);
}

TEST_CASE("musterctl status: the weakest partition limits the failures") {
  const auto tolerance = [](const std::string& second_partition) {
    status_sources from;
    from.status = boost::json::parse(R"({"partitions":2,"members":[
      {"address":"a","state":"UP"},{"address":"b","state":"UP"},
      {"address":"c","state":"ISOLATION"},{"address":"silent","state":"UP"}],
      "figures":[{"address":"c"},
        {"address":"a","voters":[{"partition":0,"voters":["a","b","c"]}]},
        {"address":"b","voters":[)" + second_partition
                                     + "]}]}");
    return status_report(from).at("failureTolerance").as_int64();
  };
  CHECK(tolerance(R"({"partition":1,"voters":["a","b","c"]})") == 1);
  CHECK(tolerance(R"({"partition":1,"voters":["a","b"]})") == 0);
  CHECK(tolerance(R"({"partition":1,"voters":["a","b","silent"]})") == 0);
  CHECK(tolerance("") == 0);
}
