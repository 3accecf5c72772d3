#include "tests/unit/tools/agent/config/config_dir.hpp"

using namespace muster;
using test::config_dir;
using test::words;
using listeners = std::vector<agent::listen_address>;

TEST_CASE("the defaults are Consul's") {
  const auto config = config_dir().load();
  CHECK_FALSE(config.node_name.empty());
  CHECK(config.http == listeners{{"127.0.0.1", 8500, ""}});
  CHECK(config.dns == listeners{{"127.0.0.1", 8600, ""}});
  CHECK(config.https.empty());
  CHECK(config.advertise_address.empty());
  CHECK(config.domain == "consul");
  CHECK((config.leaves_on_terminate && config.leaves_on_interrupt));
  CHECK_FALSE((config.runs_scripts || config.verify_outgoing));
}

TEST_CASE("listeners, advertised addresses and DNS settings") {
  const config_dir files("a.hcl", R"(
    bind_addr = "127.0.0.2"
    client_addr = "[::] {{ GetAllInterfaces | include `name` `^lo$` | include `type` `IPv4` | attr `address` }}"
    addresses { http = "unix:///run/a.sock 127.0.0.3" }
    unix_sockets { mode = "0660" }
    ports { http = "8080" }
    domain = "Example.Test."
    recursors = ["127.0.0.53", "[::1]:5353"]
    http_config { response_headers { Access-Control-Allow-Origin = "*" } }
    skip_leave_on_interrupt = true
    check_update_interval = "1m30s")");
  const auto config = files.load();
  CHECK(config.http
        == listeners{{"", 0, "/run/a.sock"}, {"127.0.0.3", 8080, ""}});
  CHECK(config.dns == listeners{{"::", 8600, ""}, {"127.0.0.1", 8600, ""}});
  CHECK(config.socket_mode == 0660);
  CHECK(config.advertise_address == "127.0.0.2");
  CHECK(config.domain == "example.test");
  CHECK(config.recursors == words{"127.0.0.53:53", "[::1]:5353"});
  CHECK(config.response_headers.at("Access-Control-Allow-Origin") == "*");
  CHECK_FALSE(config.leaves_on_interrupt);
  CHECK(config.check_update_interval == std::chrono::seconds(90));
  CHECK(files.load({"-recursor=localhost:54"}).recursors.size() == 3);
  CHECK(files.load({"-log-level=WARNING"}).log_level == "warn");
  CHECK(files.load({"-bind=0.0.0.0"}).advertise_address.empty());
  CHECK(files.load({"-advertise=::1"}).advertise_address == "::1");

  test::check_refusals(
      "a.hcl",
      {{R"(bind_addr = "eth0")", "a.hcl:1: bind_addr must be an IP address"},
       {R"(bind_addr = "::1 ::2")", "a.hcl:1: bind_addr must be one address"},
       {R"(bind_addr = "{{ GetInterfaceIP `^none$` }}")",
        "a.hcl:1: bind_addr is empty, or its template matches no address"},
       {R"(bind_addr = "{{ env `IP` }}")", "a.hcl:1: bind_addr has a template"},
       {R"(advertise_addr = "0.0.0.0")", "a.hcl:1: advertise_addr cannot be"},
       {R"(addresses { dns = "unix:///a" })", "a.hcl:1: addresses.dns must be"},
       {"ports { dns = 8500 }", "a.hcl:1: ports.dns is already"},
       {"ports { dns = 65536 }", "a.hcl:1: ports.dns must be at most"},
       {R"(recursors = ["0.0.0.0"])", "a.hcl:1: recursors must be the IP"}});
}

TEST_CASE("dns_config merges its TTLs by service") {
  config_dir files("a.hcl", R"(dns_config {
    service_ttl { "*" = "5s", web = "1s" }
    node_ttl = "1m", only_passing = true, a_record_limit = 2, allow_stale = true
    soa { min_ttl = 30 } })");
  files.write("b.json", R"({"dns_config": {"service_ttl": {"web": "2.5s"}}})");
  const auto options = files.load().dns_config;
  CHECK(options.service_ttl == "*=5,web=2");
  CHECK(options.node_ttl == 60);
  CHECK(options.soa_min_ttl == 30);
  CHECK(options.a_record_limit == 2);
  CHECK(options.udp_answer_limit == 3);
  CHECK((options.only_passing && !options.enable_truncate));
  CHECK(files.unsupported() == "a.hcl:3: dns_config.allow_stale has no effect");
  CHECK(files.refusal({R"(-hcl=dns_config { node_ttl = "-1s" })"})
        == "-hcl:1: dns_config.node_ttl is negative or too large");
}

TEST_CASE("servers come from retry_join, unless -cluster replaces it") {
  config_dir files("a.hcl", R"(start_join = ["A.test:8301"]
    retry_join = ["::1", "[::2]:8301", "b.test:9301", "127.0.0.1:8301"])");
  CHECK(files.load().servers
        == words{"127.0.0.1:8301", "a.test:8301", "[::1]:8301", "[::2]:8301",
                 "b.test:9301"});
  files.write("a.hcl",
              R"(retry_join = ["provider=aws secret_access_key=k3y"])");
  CHECK(files.refusal()
        == "a.hcl:1: retry_join uses cloud auto-join, which is not supported: "
           "name Muster's nodes with -cluster HOST,HOST,HOST");
  CHECK(files.load({"-cluster", "a.test, b.test:9301"}).servers
        == words{"a.test:8301", "b.test:9301"});
  CHECK(files.unsupported({"-cluster=a.test"})
            .ends_with("a.hcl:1: retry_join has no effect: -cluster replaces "
                       "it"));
  CHECK(files.refusal({"-cluster=http://a.test"})
            .starts_with("-cluster must be HOST or HOST:PORT"));
  const auto alone = agent::load_config(words{"-data-dir=/nonexistent/data"});
  REQUIRE_FALSE(alone);
  CHECK(alone.error().message.starts_with("no node of the cluster"));
}

TEST_CASE("a current key wins over an old one only within its file") {
  config_dir files("a.hcl", R"(acl { enable_token_persistence = true
      tokens { default = "new", agent = "new", agent_master = "r", dns = "d" } }
    acl_token = "old")");
  files.write("b.json", R"({"acl_agent_token": "later"})");
  const auto config = files.load();
  CHECK(config.tokens.default_token == "new");
  CHECK(config.tokens.agent == "later");
  CHECK(config.tokens.recovery == "r");
  CHECK(config.tokens.dns == "d");
  CHECK(config.persists_tokens);
}

TEST_CASE("a TLS section overrides the defaults and the top-level keys") {
  const config_dir files("a.hcl", R"(datacenter = "east"
    ca_file = "old.pem", verify_incoming = false, verify_incoming_https = true
    ports { https = 8501 }
    tls {
      defaults { cert_file = "c.pem", key_file = "k.pem" }
      https { ca_file = "clients.pem" }
      internal_rpc { verify_server_hostname = true }
    })");
  const auto config = files.load();
  CHECK(config.verify_outgoing);
  CHECK(config.server_name == "server.east.consul");
  CHECK(config.outgoing_tls
        == agent::tls_files{"old.pem", "", "c.pem", "k.pem"});
  CHECK(config.https_tls
        == agent::tls_files{"clients.pem", "", "c.pem", "k.pem"});
  CHECK(config.https_verify_incoming);
  for (const auto* const cause :
       {"verify_outgoing = true", "tls { defaults { verify_outgoing = true } }",
        "auto_encrypt { tls = true }"})
    CHECK(config_dir("a.hcl", cause)
              .load({"-hcl=ca_path = \"ca\""})
              .verify_outgoing);
}

TEST_CASE("a protection that cannot take effect stops the start") {
  test::check_refusals(
      "a.hcl",
      {{"http_config {\nblock_endpoints = [\"/v1/kv\"] }",
        "a.hcl:2: http_config.block_endpoints is not supported"},
       {R"(http_config { allow_write_http_from = ["127.0.0.0/8"] })",
        "a.hcl:1: http_config.allow_write_http_from is not supported"},
       {"http_config { block_endpoints = [] }", "accepted"},
       {"auto_encrypt { tls = true }", "a.hcl:1: auto_encrypt.tls needs ca_"},
       {"auto_config { enabled = true }", "a.hcl:1: auto_config.enabled is"},
       {"verify_outgoing = true", "a.hcl:1: verify_outgoing needs ca_file"},
       {"ports { https = 8501 }", "a.hcl:1: ports.https needs cert_file"},
       {R"(ports { https = 8501 }, cert_file = "c", key_file = "k"
           verify_incoming = true)",
        "a.hcl:2: verify_incoming needs ca_file"},
       {R"(verify_outgoing = true, ca_file = "ca"
           tls { defaults { tls_min_version = "TLSv1_3" } })",
        "a.hcl:2: tls.defaults.tls_min_version cannot be enforced"},
       {R"(addresses { http = "unix:///a" }, unix_sockets { group = "app" })",
        "a.hcl:1: unix_sockets.group is not supported"}});
}
