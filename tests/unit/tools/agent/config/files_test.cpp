#include "tests/unit/tools/agent/config/config_dir.hpp"

using namespace muster;
using test::config_dir;
using test::words;

TEST_CASE("files merge in lexical order, then flags, then -hcl") {
  config_dir files;
  files.write("9-late.json", R"({"node_name": "late", "retry_join": ["c"],
    "node_meta": {"rack": "2"}, "datacenter": null, "ports": {"dns": 53}})");
  files.write("10-early.hcl", R"(node_name = "early", datacenter = "East"
    retry_join = ["b"]
    node_meta { rack = "1", role = "web" }
    ports { http = 8080 })");
  auto config = files.load();
  CHECK(config.node_name == "late");
  CHECK(config.datacenter == "east");
  CHECK(config.servers == words{"127.0.0.1:8301", "b:8301", "c:8301"});
  CHECK(config.node_meta
        == decltype(config.node_meta){{"rack", "2"}, {"role", "web"}});
  CHECK(config.http.at(0).port == 8080);
  CHECK(config.dns.at(0).port == 53);
  CHECK(config.unsupported.empty());

  config = files.load({"-hcl", "ports { dns = 54 }", "--dns-port=55", "-node",
                       "flag", "-node-meta", "rack:a:b"});
  CHECK(config.dns.at(0).port == 54);
  CHECK(config.node_name == "flag");
  CHECK(config.node_meta.at("rack") == "a:b");
}

TEST_CASE("other files and subdirectories are skipped") {
  namespace fs = std::filesystem;
  config_dir files("consul.env", "node_name = \"env\"");
  files.write("empty.json", "");
  files.write("comments.hcl", "# nothing\n/* yet */\n");
  fs::create_directory(files.path() / "old.hcl");
  files.write("old.hcl/linked.hcl", "datacenter = \"linked\"");
  CHECK(files.load().datacenter.empty());
  CHECK(files.unsupported().starts_with("consul.env: skipped"));
  CHECK(files.load({"-config-format=hcl"}).node_name == "env");

  fs::create_symlink("old.hcl/linked.hcl", files.path() / "link");
  CHECK(files.load().datacenter == "linked");
  fs::remove(files.path() / "old.hcl/linked.hcl");
  CHECK(files.refusal() == "link: cannot be read: No such file or directory");
}

TEST_CASE("a file means the same in every encoding") {
  using namespace std::string_literals;
  const std::u16string wide = u"\uFEFFnode_meta {\r\n a = \"é😀\"\r\n}\r\n";
  std::string little;
  std::string big;
  for (const auto unit : wide) {
    little += {static_cast<char>(unit), static_cast<char>(unit >> 8)};
    big += {static_cast<char>(unit >> 8), static_cast<char>(unit)};
  }
  for (const auto& content :
       {little, big, "\xEF\xBB\xBFnode_meta = {\r\n\"a\" = \"é😀\"}"s,
        R"({"NodeMeta": [{"a": "\u00e9\ud83d\ude00"}]})"s})
    CHECK(config_dir("a.hcl", content).load().node_meta.at("a") == "é😀");
}

TEST_CASE("a broken file is refused with its line") {
  test::check_refusals(
      "a.hcl",
      {{"\nports {\n http = 1\n", "a.hcl:4: syntax error"},
       {"\n\nnode_name = \"a\n", "a.hcl:3: syntax error"},
       {"\nretry_join = [\"a\"\n \"b\"]", "a.hcl:3: syntax error"},
       {"\nbind_addr = 10.0.0.1", "a.hcl:2: syntax error in column 13: "
                                  "expected a value; text must be in double"},
       {"a = 1\r\nb: 2", "a.hcl:2: syntax error"},
       {"ports {\n http = \"web\"\n}",
        "a.hcl:2: ports.http must be a whole number, not \"web\""},
       {"ports = 8500", "a.hcl:1: ports must be an object or a block"},
       {"node_name = [\"a\", \"b\"]", "a.hcl:1: node_name must be a string"},
       {"node_id = \"web-1\"", "a.hcl:1: node_id must be a UUID"},
       {"node_meta {\n\"a b\" = 1 }", "a.hcl:2: node_meta.a b needs a key"},
       {"log_level = \"loud\"", "a.hcl:1: log_level must be trace"},
       {"\nserver = true", "a.hcl:2: server cannot be true"}});
  test::check_refusals(
      "a.json",
      {{"{\n\"a\": 1\n\"b\": 2}", "a.json:3: syntax error"},
       {"{\n\"a\": 1,\n}", "a.json:2: invalid JSON: no comma can follow"},
       {"{\n// why\n\"a\": 1}", "a.json:2: syntax error"},
       {"{}\n{}", "a.json:2: syntax error"},
       {"\nnode_name = \"a\"", "a.json:2: invalid JSON"}});
  CHECK_FALSE(
      config_dir("a.hcl", "acl_token = s3cret").refusal().contains("s3cret"));
}

TEST_CASE("every truncation of a file loads or is refused with a line") {
  constexpr std::string_view whole = R"(client_addr = "{{ `a` }} ::1"
    service { name = "a", check { ttl = "1s", notes = <<-END
      \x41 ${x}
      END
    }, meta = [{ a = -1.5 }] } /* end */)";
  const config_dir files;
  for (std::size_t length = 0; length <= whole.size(); ++length) {
    files.write("a.hcl", whole.substr(0, length));
    const auto message = files.refusal({"-client=::1"});
    CHECK_MESSAGE((message == "accepted" || message.starts_with("a.hcl:")),
                  message);
  }
  CHECK(files.refusal({"-client=::1"}) == "accepted");
}

TEST_CASE("each key without effect is listed with its line, not its value") {
  const config_dir files("a.json", R"({"server": false,
    "encrypt": "c2VjcmV0",
    "ports": {"http": 8500, "grpc": 8502},
    "telemetry": {"statsd_address": "127.0.0.1:8125"},
    "watches": [{"type": "key"}],
    "ca_file": "ca.pem",
    "service": {"name": "first"},
    "service": {"name": "web", "namespace": "x", "check": {"ttl": "1s",
                                                           "token": "t"}}})");
  CHECK(
      files.unsupported({"-ui", "-retry-max", "3"})
      == "a.json:2: encrypt has no effect: the agent does not use gossip; "
         "verify_outgoing encrypts its connections to the nodes\n"
         "a.json:3: ports.grpc has no effect: Envoy gets xDS from Muster's "
         "nodes\n"
         "a.json:4: telemetry.statsd_address has no effect\n"
         "a.json:5: watches has no effect: run `consul watch` as a service of "
         "its own\n"
         "a.json:6: ca_file has no effect\n"
         "a.json:7: service has no effect: it is repeated at a.json:8\n"
         "a.json:8: service.namespace has no effect\n"
         "a.json:9: service.check.token has no effect\n"
         "-ui has no effect: Muster's nodes serve the console\n"
         "-retry-max has no effect");
  CHECK(files.load().services.size() == 1);
}

TEST_CASE("a misspelt key is refused, because it could remove a check") {
  test::check_refusals(
      "a.hcl",
      {{"service { name = \"a\"\n chek { ttl = \"1s\" } }",
        "a.hcl:2: service.chek is not a key of Consul; did you mean check?"},
       {"service { name = \"a\"\n health_check { ttl = \"1s\" } }",
        "a.hcl:2: service.health_check is not a key of Consul"},
       {"check { name = \"a\", ttl = \"1s\"\n retries = 3 }",
        "a.hcl:2: check.retries is not a key of Consul"},
       {"\nservcie { name = \"a\" }",
        "a.hcl:2: servcie is not a key of Consul; did you mean service?"},
       {"tls { defaults {\n verify_outgoig = true } }",
        "a.hcl:2: tls.defaults.verify_outgoig is not a key of Consul; did you "
        "mean verify_outgoing?"}});
  const config_dir files("a.hcl", "addresses { https = \"127.0.0.1\" }");
  CHECK(files.unsupported()
        == "a.hcl:1: addresses.https has no effect: its port is disabled");
}

TEST_CASE("a key of Consul that resembles a supported one is not refused") {
  const config_dir files("a.hcl", R"(gossip_wan { probe_interval = "5s" }
segments = [{ name = "a" }]
limits { grpc_max_conns_per_client = 1 }
tls { grpc { ca_file = "a" } }
service { name = "a", ports = [{ name = "b", port = 1, default = true }]
          ai { role = "agent" } })");
  CHECK(files.load().services.size() == 1);
  CHECK(files.unsupported().contains("a.hcl:6: service.ai.role has no effect"));
}

TEST_CASE("flags are parsed as Go parses them") {
  const config_dir files;
  CHECK(files.load({"-enable-local-script-checks"}).runs_scripts);
  CHECK_FALSE(files.load({"-enable-local-script-checks=false"}).runs_scripts);
  CHECK(files.load({"-dns-port", "-1", "-server=false"}).dns.empty());
  CHECK(files.load({"-log-level=ERR", "-dev=0", "--"}).log_level == "error");
  CHECK(files.refusal({"-server", "false"})
            .starts_with("unexpected argument \"false\""));
  CHECK(files.refusal({"-server"}).starts_with("-server cannot be true"));
  CHECK(files.refusal({"-dev"}).starts_with("-dev is not supported"));
  CHECK(files.refusal({"-node"}) == "-node needs a value");
  CHECK(files.refusal({"-nod=a"}).starts_with("-nod is not a flag"));
  CHECK(files.refusal({"-hcl=a {"}).starts_with("-hcl:1: syntax error"));
  CHECK(files.refusal({"-data-dir="}).starts_with("data_dir cannot be empty"));
  CHECK(files.refusal({"-config-file=/nonexistent/a.hcl"})
            .starts_with("/nonexistent/a.hcl: cannot be read"));
  CHECK(agent::describe_flags().contains("  -cluster HOST[:PORT],..."));
  CHECK_FALSE(agent::describe_flags().contains("-encrypt"));
}
