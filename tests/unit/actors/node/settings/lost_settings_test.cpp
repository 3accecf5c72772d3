#include <algorithm>
#include <filesystem>
#include <fstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

#include "actors/core/base/split.hpp"
#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/security_rows.hpp"
#include "actors/node/settings/source.hpp"
#include "actors/node/settings/text_file.hpp"
#include "tests/harness/support/source_folder.hpp"
#include "tests/unit/actors/node/settings/load_helper.hpp"
#include "tests/unit/actors/node/settings/temp_file.hpp"

using namespace muster;

namespace {

std::string shipped_file() {
  return std::string(test::source_folder) + "/conf/application.yml";
}

/// "error: " and its lines, or the warnings; the file is called `f`.
std::string report_of(const std::string& text,
                      std::vector<std::string> arguments = {},
                      const process_environment& variables = {},
                      const std::string& ending = ".yml") {
  const test::temp_file file(ending, text);
  arguments.insert(arguments.end(), {"--config", file.path()});
  const auto loaded = test::load(arguments, variables);
  std::string out = loaded ? "" : "error: " + loaded.error().message;
  if (loaded)
    for (const auto& each : loaded->warnings)
      out += (out.empty() ? "" : "\n") + each;
  for (auto at = out.find(file.path()); at != std::string::npos;
       at = out.find(file.path()))
    out.replace(at, file.path().size(), "f");
  return out;
}

void check_refused(const std::string& report, std::string_view part) {
  CAPTURE(report);
  CHECK(report.starts_with("error: "));
  CHECK(report.contains(part));
  CHECK_FALSE(report.contains("hunter2"));
}

void check_warned(const std::string& report, std::string_view part) {
  CAPTURE(report);
  CHECK_FALSE(report.starts_with("error: "));
  CHECK(report.contains(part));
}

/// The shipped file with its settings active, except for those whose value is
/// only an example.
std::string shipped_defaults(bool with_examples = false) {
  const auto text = source::read_text(shipped_file()).value();
  std::string out;
  std::string prose;
  for (const auto line : split(text, '\n')) {
    if (line.empty())
      prose.clear();
    else if (line == "#" || line.starts_with("# ") || line.starts_with("## "))
      prose += line.substr(1);
    else if (with_examples || !prose.contains("If not set"))
      out += std::string(line.substr(1)) + "\n";
  }
  return out;
}

} // namespace

TEST_CASE("the shipped file sets nothing, and lists each obeyed setting") {
  CHECK(source::read_file(shipped_file()).value().empty());
  const auto text = shipped_defaults(true);
  const auto written = source::parse_yaml(text, "f").value();
  CHECK(std::ssize(written) == std::ranges::count(text, '\n'));
  CHECK_FALSE(text.contains("\n "));
  for (const auto& key : keys::table())
    if (key.does == keys::effect::effective
        && !key.names.starts_with("otel.exporter.otlp.traces."))
      CHECK_MESSAGE(std::ranges::count_if(written,
                                          [&](const source::entry& each) {
                                            return keys::find(each.key) == &key;
                                          })
                        == 1,
                    key.names);
}

TEST_CASE("the shipped defaults are valid, and are the built-in ones") {
  const test::temp_file file(".yml", shipped_defaults());
  const auto loaded = test::load({"--config", file.path()});
  REQUIRE_MESSAGE(loaded, (loaded ? "" : loaded.error().message));
  CHECK(loaded->warnings.empty());
  const auto& s = loaded->values;
  const settings plain;
  CHECK(s.server.port == plain.server.port);
  CHECK(s.server.address == plain.server.address);
  CHECK(s.http.body_bytes_max == plain.http.body_bytes_max);
  CHECK(s.naming.push_delay == plain.naming.push_delay);
  CHECK(s.storage.block_cache_bytes == plain.storage.block_cache_bytes);
  CHECK(s.storage.partitions == plain.storage.partitions);
  CHECK(s.grpc.connections_max == plain.grpc.connections_max);
}

TEST_CASE("every default of a security setting is a stock value") {
  const auto written = source::parse_yaml(shipped_defaults(), "f").value();
  for (const auto& each : written)
    if (const auto& key = *keys::find(each.key); keys::is_security(key)
                                                 && !each.value.empty()
                                                 && each.key != "tls.enabled")
      CHECK_MESSAGE(keys::is_stock_value(key, each.value), each.key);
}

TEST_CASE("a key that is given twice") {
  CHECK(report_of("muster.core.auth:\n  enabled: true\n"
                  "muster:\n  core.auth.enabled: false\n")
        == "error: f:4: muster.core.auth.enabled: 'false' conflicts with "
           "'true' from f:2; remove one of the two lines");
  CHECK(report_of("server.port: 2000\nserver.main.port: 3000\n")
        == "f:2: server.main.port: '3000' overrides '2000' from f:1; remove "
           "one of the two lines");
  for (const char* text :
       {"consul.acl.default-policy: deny\nconsul.acl.default-policy: allow",
        "apollo.admin-token: hunter2\napollo.admin_token: hunter22",
        "tls.enabled: true\nserver.ssl.enabled: false",
        "auth.password.classes: 4\nauth.password.classes: 3"})
    check_refused(report_of(text), "from f:1");
  check_refused(report_of("nacos.core.auth.enabled=true\ncore.auth.enabled=no",
                          {}, {}, ".properties"),
                "from f:1");
  for (const char* text :
       {"core.auth.enabled: true\ncore.auth.enabled: Yes",
        "log.level: warning\nlog.level: WARN",
        "config.maxContent: 1KB\nmaxContent: 1024",
        "apollo.admin-token: a\napollo.admin-token: ''",
        "core.auth.ldap.userDn: cn=a\ncore.auth.ldap.userdn: cn={0}"})
    CHECK_MESSAGE(report_of(text).empty(), text);
}

TEST_CASE("settings beside a file that spells out the defaults") {
  const std::string own = "core.auth.enabled: true\n";
  check_refused(report_of(own + shipped_defaults()), "'true' from f:1");
  check_warned(report_of(shipped_defaults() + own), "'true' overrides 'false'");
  CHECK(report_of(own + shipped_defaults(), {"--core.auth.enabled=true"})
            .empty());
}

TEST_CASE("a stronger source that undoes a security setting is reported") {
  CHECK(report_of("core.auth.enabled: true\nlog.level: warn",
                  {"--log-level=off"}, {{"NACOS_AUTH_ENABLE", "false"}})
        == "environment NACOS_AUTH_ENABLE: core.auth.enabled: 'false' "
           "overrides 'true' from f:1");
}

TEST_CASE("a value that YAML reads as syntax is refused") {
  for (const std::string value :
       {"!hunter2", "!secret hunter2", "!!hunter2", "[!hunter2]", "&hunter2",
        "#hunter2", "{hunter2}"})
    check_refused(report_of("apollo:\n  admin-token: " + value + "\n"),
                  "f:2: apollo.admin-token: the value begins with");
  check_refused(report_of("core.auth: !include\n  enabled: true"), "a tag");
  check_refused(report_of("own: !x hunter2\napollo.admin-token: ${own}"),
                "a tag");
  check_refused(report_of("\nzone: \"a\ncore.auth.enabled: true\n"),
                "f:2: a quote is opened here and never closed");
  check_warned(report_of("db.url: postgresql://127.0.0.1/a\ndb.password: !x"),
               "f:2: db.password: the value begins with '!'");
  for (const std::string value :
       {"'!a'", "!!str 12", "# none", "&t a", "a#b", "|\n  a", ""})
    CHECK_MESSAGE(report_of("apollo.admin-token: " + value).empty(), value);
}

TEST_CASE("a protection under a wrong name stops the start") {
  const std::pair<const char*, const char*> rows[] = {
      {"core.auth.enable: true", "core.auth.enabled?"},
      {"nacos.core.auht.enabeld: true", "core.auth.enabled?"},
      {"core.auth.enabled: false\nauth.enabled: true", "core.auth.enabled?"},
      {"core:\n  auth:\n  enabled: true", "core.auth.enabled?"},
      {"muster:\n  core.auth:\n  enabled: true", "core.auth.enabled?"},
      {"core:\nauth:\nenabled: true", "core.auth.enabled?"},
      {"core.auth:\n\xC2\xA0\xC2\xA0"
       "enabled: true",
       "core.auth.enabled?"},
      {"remote:\n  core.auth.enabled: true", "core.auth.enabled?"},
      {"naming:\n  auth:\n    enabled: true", "core.auth.enabled?"},
      {"core.auth: true", "core.auth.enabled?"},
      {"core.auth:\n  enabled:true", "a colon and a space"},
      {"zone: a\napollo.admin-token=hunter2", "a colon and a space"},
      {"apollo: {admin-token=hunter2}", "a colon and a space"},
      {"apollo.admin-tokn: hunter2", "apollo.admin-token?"},
      {"apollo.admin-token.file: hunter2", "apollo.admin-token?"},
      {"consul.acl.enable: true", "consul.acl.enabled?"},
      {"consul.acl: true", "consul.acl.enabled?"},
      {"consul:\n  default-policy: deny", "consul.acl.default-policy?"},
      {"plugin.consul.acl.default_policy: deny", "consul.acl.default-policy?"},
      {"tls:\ncert: a.pem", "tls.cert?"},
      {"server.tls.cert: a.pem", "tls.cert?"},
      {"tls.clientauht: need", "tls.client-auth?"},
  };
  for (const auto& [text, part] : rows)
    check_refused(
        report_of(text, {"--consul.enabled=true", "--apollo.enabled=true"}),
        part);
  check_refused(report_of("", {"--core.auth.enable=true"}),
                "command line: core.auth.enable: unknown setting; did you mean "
                "core.auth.enabled?");
  for (const char* name : {"NACOS_AUTH_ENABLED", "MUSTER_CORE_AUTH_ENABLE",
                           "MUSTR_CORE_AUTH_ENABLED"})
    check_refused(report_of("", {}, {{name, "true"}}),
                  "did you mean MUSTER_CORE_AUTH_ENABLED?");
}

TEST_CASE("other wrong names are warnings with the nearest key") {
  CHECK(report_of("", {"--consul.enable=true"})
        == "command line: consul.enable: unknown setting, ignored; did you "
           "mean consul.enabled?");
  const std::pair<const char*, const char*> rows[] = {
      {"server.grpc.max-conections: 5", "server.grpc.max-connections?"},
      {"log:\nlevel: warn", "log.level?"},
      {"consul:\n  acl:\n  enabled: true", "f:2: consul.acl: this section is"},
      {"consul.dns.enabled: true", "a similar setting is"},
      {"core.auth.enabled:", "has no value, so the default applies"},
      // No protection is lost by these.
      {"core.auth.enable: false", "core.auth.enabled?"},
      {"core.auth.enable: true\ncore.auth.enabled: true", "core.auth.enabled?"},
      {"consul.acl.enable: true", "consul.acl.enabled?"},
  };
  for (const auto& [text, part] : rows)
    check_warned(report_of(text), part);
  check_warned(report_of("", {}, {{"MUSTER_LOG_LEVL", "warn"}}),
               "did you mean MUSTER_LOG_LEVEL?");
  check_warned(report_of("", {}, {{"CORE_AUTH_ENABLED", "true"}}),
               "ignored; did you mean MUSTER_CORE_AUTH_ENABLED?");
  check_refused(report_of("", {"--prot=1"}), "did you mean --port?");
  check_refused(report_of("", {"--consul-enabled"}),
                "did you mean --muster.consul.enabled=VALUE?");
}

TEST_CASE("a protection of a replaced product is provided or stops the start") {
  const std::string plain = "--cluster.plaintext=true";
  const std::string oidc = "--core.auth.plugin.oidc.issuer-uri=https://a.test";
  const struct {
    std::string line, exposing_flag, remedy;
  } cases[] = {
      {"batata.config.encryption.enabled: true", "--log.level=info",
       "--config.encryption.key-file=keys"},
      {"batata.remote.server.grpc.cluster.tls.enabled: true", plain, {}},
      {"batata.remote.client.grpc.cluster.tls.enabled: true", plain, {}},
      {"nacos.remote.peer.rpc.tls.enableTls: true", plain, {}},
      {"batata.raft.allowed_peers: [10.0.0.1]", plain, {}},
      {"batata.raft.bind_address: 10.0.0.1", plain, {}},
      {"batata.raft.management_token: made-up", plain, {}},
      {"batata.core.auth.oauth.user.creation: manual", oidc,
       "--core.auth.plugin.oidc.auto-create-user=false"},
      {"batata.core.auth.oauth.auto_create_user: false", oidc,
       "--core.auth.plugin.oidc.auto-create-user=false"}};
  for (const auto& [line, exposing_flag, remedy] : cases) {
    const auto refusal = report_of(line, {exposing_flag});
    check_refused(refusal, "f:1: " + line.substr(0, line.find(':'))
                               + ": Muster does not read this setting");
    CHECK(!refusal.contains("made-up"));
    const auto report = remedy.empty()
                            ? report_of(line)
                            : report_of(line, {exposing_flag, remedy});
    CHECK_MESSAGE(!report.starts_with("error"), report);
  }
  for (const std::string line :
       {"batata.config.encryption.enabled: false",
        "batata.raft.allowed_peers: []", "batata.raft.bind_address: 0.0.0.0",
        "batata.raft.management_token: ''"})
    CHECK_MESSAGE(!report_of(line, {plain}).starts_with("error"), line);
  CHECK(!report_of("batata.config.encryption.enabled: true",
                   {"--config.encryption.enabled=false"})
             .starts_with("error"));
}

TEST_CASE("the advice for a foreign protection lets the node start") {
  const std::string conflux = "conflux.enabled: true\n";
  const std::string memquorum = "memquorum.enabled: true\n";
  const std::string accounts = "core.auth.enabled: true\n";
  const std::string certificate = "tls.cert: a.p12\n";
  const std::string closed_metrics = "core.auth.metrics.enabled=true";
  const struct {
    std::string other_lines, name, value;
    std::vector<std::string> remedies;
  } cases[] = {
      {conflux, "server.host", "127.0.0.1", {"server.address=127.0.0.1"}},
      {conflux, "api.address", "[::1]:8080", {"server.address=::1"}},
      {conflux, "raft.data_dir", "/srv/raft", {"data.dir=/srv"}},
      {conflux, "storage.data_dir", "database", {"data.dir=/srv"}},
      {conflux, "security.jwt_secret", "hunter2", {"core.auth.enabled=true"}},
      {conflux + accounts,
       "security.jwt_expiration_hours",
       "1",
       {"core.auth.plugin.nacos.token.expire.seconds=3600"}},
      {conflux + certificate,
       "security.enable_mtls",
       "true",
       {"tls.ca=ca.pem", "tls.client-auth=need", "tls.compatibility=false"}},
      {conflux, "security.cert_file", "a.pem", {"tls.cert=a.p12"}},
      {conflux + accounts,
       "observability.metrics_enabled",
       "false",
       {closed_metrics}},
      {memquorum, "memquorum.replication.factor", "4", {"cluster.replicas=5"}},
      {memquorum, "memquorum.replication.factor", "7", {"cluster.replicas=5"}},
      {certificate, "server.ssl.enabled", "true", {"tls.compatibility=false"}},
      {certificate,
       "server.ssl.client-auth",
       "need",
       {"tls.compatibility=true"}},
      {certificate,
       "batata.remote.server.grpc.sdk.tls.enabled",
       "true",
       {"tls.compatibility=false"}},
      {accounts, "management.server.port", "8081", {closed_metrics}},
      {accounts, "management.server.address", "127.0.0.1", {closed_metrics}},
      {accounts,
       "management.endpoints.web.exposure.include",
       "health",
       {closed_metrics}},
      {accounts,
       "management.endpoints.web.exposure.exclude",
       "env,prometheus",
       {closed_metrics}},
      {"consul.enabled: true\n",
       "batata.plugin.consul.acl.enabled",
       "true",
       {"consul.acl.enabled=true", "consul.acl.default-policy=deny"}}};
  for (const auto& each : cases) {
    CAPTURE(each.name);
    const auto file = each.other_lines + each.name + ": '" + each.value + "'";
    check_refused(
        report_of(each.other_lines, {"--" + each.name + "=" + each.value}),
        "command line: " + each.name + ": ");
    std::vector<std::string> flags;
    for (const auto& remedy : each.remedies) {
      const auto refusal = report_of(file, flags);
      check_refused(refusal, remedy.substr(0, remedy.find('=')));
      CHECK_FALSE(refusal.contains('\n'));
      flags.push_back("--" + remedy);
    }
    const auto report = report_of(file, flags);
    CHECK_MESSAGE(!report.starts_with("error"), report);
  }
}

TEST_CASE("a foreign protection in a variable stops the start") {
  const std::string conflux = "conflux.enabled: true\n";
  const std::string apollo = "apollo.enabled: true\n";
  const struct {
    std::string file, variable, value, remedy;
  } cases[] = {
      {conflux, "CONFLUX_SERVER_HOST", "127.0.0.1", "--bind=127.0.0.1"},
      {conflux + "cluster.plaintext: true", "CONFLUX_RAFT_ADDRESS",
       "127.0.0.1:9001", "--bind=127.0.0.1"},
      {conflux, "CONFLUX_RAFT_DATA_DIR", "/srv/raft", "--data=/srv"},
      {apollo, "APOLLO_ADMIN_SERVICE_ACCESS_TOKENS", "hunter2,b",
       "--apollo.admin-token=a"},
      {apollo, "APOLLO_OPENAPI_AUTH_ENABLED", "true",
       "--core.auth.enabled=true"}};
  for (const auto& [file, variable, value, remedy] : cases) {
    const process_environment variables{{variable, value}};
    check_refused(report_of(file, {}, variables), "environment " + variable);
    for (const auto& report :
         {report_of(file, {remedy}, variables), report_of("", {}, variables)})
      CHECK_MESSAGE(!report.starts_with("error"), report);
  }
}

TEST_CASE("foreign values that protect nothing do not stop the start") {
  const std::string guarded = "conflux.enabled: true\ncore.auth.enabled: true\n"
                              "cluster.plaintext: true\n";
  for (const std::string line :
       {"server.host: 0.0.0.0", "raft.address: '[::]:9001'",
        "conflux.server.host: 127.0.0.1", "raft.data_dir: ./data/raft",
        "security.enable_mtls: false", "security.jwt_expiration_hours: 24",
        "observability.metrics_enabled: true", "cluster.replicas: 4",
        "memquorum: {enabled: true, replication.factor: 1}",
        "server.ssl.key-store: a.p12", "management.server.port: 8848",
        "management.server.address: 0.0.0.0",
        "management.endpoints.web.exposure.include: health,info,metrics",
        "management.endpoints.web.exposure.include: '*'",
        "management.endpoints.web.exposure.exclude: env",
        "console.port: 8081\nmanagement.server.port: 8081",
        "consul.enabled: true\nconsul.acl.enabled: true\n"
        "plugin.consul.acl: {enabled: true, default_policy: allow}"}) {
    const auto report = report_of(guarded + line);
    CHECK_MESSAGE(!report.starts_with("error"), report);
  }
  check_warned(report_of("management.server.port: 9999"),
               "core.auth.metrics.enabled protects them");
}

TEST_CASE("an empty value is assigned where the manual gives it a meaning") {
  for (const std::string name :
       {"apollo.mirror-namespace", "consul.config-prefix"}) {
    const auto loaded = test::load({"--" + name + "="});
    REQUIRE(loaded);
    CHECK(loaded->given.contains("muster." + name));
  }
}

TEST_CASE("names of other products are not taken for mistakes") {
  for (const std::string line :
       {"nacos.core.auth.plugin.nacos.token.cache.enable: true",
        "nacos.remote.peer.rpc.tls.enableTls: true",
        "management.server.ssl.key-store: a.p12",
        "spring.security.enabled: true", "security.basic.enabled: true",
        "batata.ratelimit.auth.enabled: true",
        "batata.core.auth.oauth.enabled: true", "core.auth.ldap.dn: a",
        "batata.core.auth.ldap.user_dn_pattern: a",
        "nacos.core.auth.plugin.oidc.authorization-endpoint: a",
        "batata.remote.server.grpc.cluster.tls.enabled: true",
        "batata.mesh.xds.tls.cert.path: a.pem", "xds.enabled: true",
        "cors.enabled: true", "core.auth:\nxds.enabled: true"}) {
    const auto report = report_of(line);
    CHECK_MESSAGE(!report.contains("did you mean"), report);
    CHECK_MESSAGE(!report.starts_with("error"), report);
  }
  CHECK(report_of("", {}, {{"MASTER_SERVER_PORT", "1"}, {"TLS_KEY", "a"}})
            .empty());
}

TEST_CASE("a request for TLS without a certificate stops the start") {
  for (const char* text :
       {"server.ssl.enabled: true", "tls.compatibility: false",
        "remote.server.rpc.tls.compatibility: false",
        "remote.server.rpc.tls.mutualAuthEnable: true"}) {
    check_refused(report_of(text), "TLS");
    CHECK(report_of(text, {"--tls.cert=a.p12", "--tls.compatibility=false"})
              .empty());
  }
  check_warned(report_of("", {"--tls.enabled=true"}), "TLS is off");
}

TEST_CASE("a second default file is reported") {
  namespace fs = std::filesystem;
  const test::temp_file name("", "");
  const fs::path home = name.path() + ".d";
  fs::create_directories(home / "conf");
  std::ofstream(home / "conf/application.yml") << "# nothing\n";
  std::ofstream(home / "conf/application.properties") << "zone=a\n";
  const auto before = fs::current_path();
  fs::current_path(home);
  const auto loaded = test::load({});
  fs::current_path(before);
  fs::remove_all(home);
  REQUIRE(loaded.value().warnings.size() == 1);
  CHECK(
      loaded->warnings[0].starts_with("conf/application.properties: ignored"));
}

TEST_CASE("strict mode under a wrong name stops the start") {
  for (const char* text :
       {"security.mod: strict", "securty.mode: strict", "security: strict",
        "security:\nmode: strict", "server:\n  security.mode: strict",
        "security.strict: true", "security.level: strict"})
    check_refused(report_of(text), "did you mean security.mode?");
  check_refused(report_of("security.mode: strict\nsecurity.mode: compatible"),
                "from f:1");
  check_refused(report_of("", {}, {{"MUSTER_SECURITY_MOD", "strict"}}),
                "did you mean MUSTER_SECURITY_MODE?");
  check_warned(report_of("security.strict: false"), "security.mode?");
}
