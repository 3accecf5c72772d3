#include <boost/json.hpp>

#include "tests/unit/tools/agent/config/config_dir.hpp"

using namespace muster;
using boost::json::parse;
using test::config_dir;

TEST_CASE("a service means the same in HCL and JSON") {
  const auto expected = parse(R"({"ID": "web-1", "Name": "web", "Port": 8080,
    "Tags": ["a"], "Meta": {"Build_ID": "7"}, "EnableTagOverride": true,
    "TaggedAddresses": {"wan": {"Address": "127.0.0.2", "Port": 80}},
    "Weights": {"Passing": 5, "Warning": 1},
    "Checks": [{"CheckID": "first", "TTL": "30s"},
               {"HTTP": "http://localhost:8080/", "Interval": "10s",
                "Header": {"X-Probe": ["1"]}, "TLSSkipVerify": true}]})");
  config_dir files("a.hcl", R"(
    service {
      id = "web-1", name = "web", port = 8080, token = "t"
      tags = ["a",]
      meta = { Build_ID = "7" }
      enable_tag_override = true
      tagged_addresses "wan" { address = "127.0.0.2", port = 80 }
      weights { passing = 5 }
      check {
        http = "http://localhost:8080/", interval = "10s"
        header { X-Probe = ["1"] }
        tls_skip_verify = true
      }
      checks = [{ id = "first", ttl = "30s" }]
    })");
  files.write("b.json", R"({"services": [
    {"ID": "web-1", "Name": "web", "Port": "8080", "Tags": "a", "Token": "t",
     "Meta": {"Build_ID": 7}, "enableTagOverride": "true", "address": null,
     "tagged_addresses": {"wan": {"address": "127.0.0.2", "port": 80.0}},
     "weights": [{"passing": 5}],
     "checks": [{"CheckID": "first", "TTL": "30s"},
                {"http": "http://localhost:8080/", "interval": "10s",
                 "header": {"X-Probe": "1"}, "TLSSkipVerify": true}]}]})");
  const auto config = files.load();
  REQUIRE(config.services.size() == 2);
  for (const auto& service : config.services) {
    CHECK_MESSAGE(parse(service.body) == expected, service.body);
    CHECK(service.token == "t");
  }
  CHECK(files.shortened(config.services[0].origin) == "a.hcl:2");
  CHECK(files.shortened(config.services[1].origin) == "b.json:2");
  CHECK(config.unsupported.empty());
}

TEST_CASE("repeated blocks are separate definitions") {
  const auto config = config_dir("a.hcl", R"(
    services { name = "a" }
    services { name = "b" }
    service { name = "c" }
    check { id = "disk", service_id = "a", ttl = "1m" })")
                          .load();
  CHECK(config.services.size() == 3);
  CHECK(parse(config.checks.at(0).body)
        == parse(R"({"CheckID": "disk", "Name": "disk", "ServiceID": "a",
                     "TTL": "1m"})"));
}

TEST_CASE("a sidecar keeps its proxy's opaque configuration") {
  const auto config = config_dir("a.hcl", R"(service { name = "a"
    connect { sidecar_service { proxy {
      config { local_timeout_ms = 500, limits { ratio = 0.5, on = true } }
      upstreams { destination_name = "b", local_bind_port = 9191 }
    } } } }
    service { name = "b", connect { sidecar_service {} } })")
                          .load();
  CHECK(parse(config.services.at(0).body) == parse(R"({"Name": "a",
    "Connect": {"SidecarService": {"Proxy": {
      "Config": {"local_timeout_ms": 500, "limits": {"ratio": 0.5, "on": true}},
      "Upstreams": [{"DestinationName": "b", "LocalBindPort": 9191,
                     "DestinationType": "service", "MeshGateway": {}}]}}}})"));
  CHECK(config.services.at(1).body
        == R"({"Name":"b","Connect":{"SidecarService":{}}})");
}

TEST_CASE("script checks need to be enabled") {
  const config_dir files("a.hcl", R"(
    check { name = "load", interval = "5s", args = ["sh", "-c", <<-END
      if true; then
        exit 0
      fi
      END
    ] })");
  CHECK(files.refusal().starts_with("a.hcl:2: script checks are disabled"));
  CHECK(
      parse(files.load({"-enable-script-checks"}).checks.at(0).body).at("Args")
      == parse(R"(["sh", "-c", "if true; then\n  exit 0\nfi\n"])"));
  CHECK(files.unsupported({"-enable-script-checks"})
            .ends_with("scripts received over the network are never run"));
  CHECK_FALSE(files.try_load(
      {"-enable-script-checks", "-enable-local-script-checks=false"}));
}

TEST_CASE("a definition that cannot work is refused with its line") {
  test::check_refusals(
      "a.hcl",
      {{"check { name = \"a\"\n docker_container_id = \"f9\" }",
        "a.hcl:2: check.docker_container_id is not supported"},
       {"service { name = \"a\"\n check { os_service = \"a\" } }",
        "a.hcl:2: service.check.os_service is not supported"},
       {"check { name = \"a\"\n script = \"true\" }",
        "a.hcl:2: check.script was removed in Consul 1.1"},
       {"check { name = \"a\"\n ttl = 30 }",
        "a.hcl:2: check.ttl must be a duration such as \"10s\", not \"30\""},
       {"\ncheck { ttl = \"1s\" }", "a.hcl:2: check needs a name or an id"},
       {"\nservice \"web\" { port = 80 }", "a.hcl:2: service needs a name"},
       {"services = [\n\"web\"]", "a.hcl:2: services must be an object"}});
}
