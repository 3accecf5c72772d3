// Settings files and variables written for Conflux, MemQuorum and Batata.
#include <algorithm>
#include <filesystem>
#include <fstream>
#include <random>
#include <string>
#include <string_view>
#include <vector>

#include <doctest/doctest.h>

#include "protocols/apis/conflux/module.hpp"
#include "protocols/apis/memquorum/module.hpp"
#include "tests/unit/actors/node/settings/load_helper.hpp"

using namespace muster;
using frontend::shared_settings;

namespace {

/// A temporary directory, because the name of a settings file matters here.
class settings_folder {
public:
  settings_folder() { std::filesystem::create_directory(path_); }
  ~settings_folder() { std::filesystem::remove_all(path_); }
  settings_folder(const settings_folder&) = delete;
  settings_folder& operator=(const settings_folder&) = delete;

  std::string path() const { return path_.string(); }

  result<loaded_settings> load(const std::string& name, const std::string& text,
                               std::vector<std::string> flags = {},
                               const process_environment& variables = {}) {
    std::ofstream(path_ / name) << text;
    flags.insert(flags.end(), {"--config", (path_ / name).string()});
    return test::load(flags, variables);
  }

private:
  std::filesystem::path path_ =
      std::filesystem::temp_directory_path()
      / ("muster-foreign-" + std::to_string(std::random_device{}()));
};

loaded_settings accepted(const result<loaded_settings>& loaded) {
  REQUIRE_MESSAGE(loaded, (loaded ? "" : loaded.error().message));
  return *loaded;
}

bool warns_about(const loaded_settings& loaded, const std::string& text) {
  return std::ranges::any_of(
      loaded.warnings, [&](const auto& each) { return each.contains(text); });
}

bool fails_with(const result<loaded_settings>& loaded,
                const std::string& text) {
  return !loaded && loaded.error().message.contains(text);
}

constexpr const char* conflux_example = R"(
server: {host: 127.0.0.2, port: 8090, max_connections: 77}
cluster:
  node_id: 1
  peers: ["127.0.0.2:9090", "127.0.0.3:9090", "[::1]:9090"]
database: {url: "postgresql://user:hush@127.0.0.1/conflux"}
storage: {data_dir: /srv/conflux, cache_size_mb: 3}
observability: {log_level: debug}
)";

} // namespace

TEST_CASE("a Conflux file is translated") {
  settings_folder folder;
  for (const auto* name : {"conflux.yaml", "node1.yml"}) {
    const auto loaded = accepted(folder.load(name, conflux_example));
    const auto& s = loaded.values;
    CHECK(s.of<conflux::api_settings>().enabled);
    CHECK(s.server.address == "127.0.0.2");
    CHECK(s.server.port == 8848);
    CHECK(s.of<shared_settings>().http.port == 8090);
    CHECK(s.of<shared_settings>().http.connections_max == 77);
    CHECK(s.storage.data_dir == "/srv/conflux");
    CHECK(s.storage.block_cache_bytes == 3U << 20U);
    CHECK(s.cluster.member_list == "127.0.0.2:8848,127.0.0.3:8848,[::1]:8848");
    CHECK(s.database.url.text.empty());
    CHECK(loaded.given.at("muster.log.level") == "debug");
    CHECK(warns_about(loaded, ":6: database.url: has no effect"));
    CHECK(!warns_about(loaded, "hush"));
    CHECK(!warns_about(loaded, "unknown"));
  }
}

TEST_CASE("Muster's names override those of a Conflux file") {
  settings_folder folder;
  const auto s =
      accepted(folder.load("conflux.yaml",
                           std::string("data.dir: /own\n") + conflux_example,
                           {"--port", "7000"},
                           {{"CONFLUX_SERVER_PORT", "8091"}}))
          .values;
  CHECK(s.storage.data_dir == "/own");
  CHECK(s.of<shared_settings>().http.port == 8091);
  CHECK(s.cluster.member_list.starts_with("127.0.0.2:7000,"));
}

TEST_CASE("server.port stays the main port in other files") {
  settings_folder folder;
  const auto keeps_meaning = [&](const char* name, const std::string& more) {
    const auto s =
        accepted(folder.load(name, "server.port: 7000\n" + more)).values;
    return s.server.port == 7000 && s.of<shared_settings>().http.port == 8080;
  };
  CHECK(keeps_meaning("application.yml", "cluster.node_id: 1\n"));
  CHECK(keeps_meaning("muster.yml", ""));
  CHECK(keeps_meaning("muster.yml", "server.host: 127.0.0.1\n"));
  CHECK(keeps_meaning("conflux.yaml", "data.dir: /own\n"));
  CHECK(keeps_meaning("conflux.yaml", "conflux.enabled: true\nnode_id: 1\n"));
  CHECK(keeps_meaning("application.yml", "spring.application.name: shop\n"));
  CHECK(keeps_meaning("application.yml",
                      "spring.application.name: memquorum-api\n"
                      "memquorum.enabled: true\n"));
}

TEST_CASE("Conflux's protections fail closed") {
  settings_folder folder;
  const auto load = [&](const std::string& text) {
    return folder.load("conflux.yaml", "cluster.node_id: 1\n" + text);
  };
  const auto s = accepted(load("security: {jwt_secret: hush, enable_mtls: "
                               "false, jwt_expiration_hours: 2}"))
                     .values;
  CHECK(s.auth.enabled);
  CHECK(s.auth.token_secret.text.empty());
  CHECK(s.auth.token_expire == decltype(s.auth.token_expire){7200});
  CHECK(fails_with(load("security.jwt_secret: x\ncore.auth.enabled: false"),
                   "conflicts with"));
  CHECK(fails_with(load("security.enable_mtls: true"), "cluster.tls.*"));
  CHECK(fails_with(load("security.cert_file: a.pem"), "cluster.tls.*"));
  CHECK(fails_with(load("security.allow: 10.0.0.0/8"), "unprotected"));
  CHECK(fails_with(load("raft.data_dir: /srv/raft"), "Set data.dir"));
  CHECK(load("raft.data_dir: /srv/raft\nstorage.data_dir: /srv/storage"));
  CHECK(fails_with(
      load("security.jwt_secret: x\nobservability.metrics_enabled: false"),
      "core.auth.metrics.enabled=true"));
  CHECK(fails_with(load("cluster.peers: [a:1, b:1]"), "require TLS"));
  CHECK(fails_with(load("cluster.peers: [a:1, a:2]"), "listed twice"));
  CHECK(fails_with(load("server.host: nowhere"), ":2: server.host"));
  CHECK(accepted(load("security.mode: strict")).values.security.is_strict());
}

TEST_CASE("Conflux's TOML file is rejected") {
  CHECK(fails_with(settings_folder().load("default.toml", "[server]\nport = 1"),
                   "TOML is not supported"));
}

TEST_CASE("Conflux's variables apply only if Conflux is enabled") {
  const process_environment variables{{"CONFLUX_API_ADDRESS", "127.0.0.2:8090"},
                                      {"CONFLUX_STORAGE_DATA_DIR", "/srv/c"}};
  const auto on = accepted(
      test::load({"--conflux.enabled=true", "--data", "/own"}, variables));
  CHECK(on.values.server.address == "127.0.0.2");
  CHECK(on.values.of<shared_settings>().http.port == 8090);
  CHECK(on.values.storage.data_dir == "/own");
  const auto off = accepted(test::load({}, variables));
  CHECK(off.values.of<shared_settings>().http.port == 8080);
  CHECK(warns_about(off, "CONFLUX_API_ADDRESS: ignored"));
  CHECK(fails_with(test::load({"--conflux.enabled=true"},
                              {{"CONFLUX_SECURITY_ENABLE_MTLS", "true"}}),
                   "CONFLUX_SECURITY_ENABLE_MTLS"));
}

TEST_CASE("Conflux's data directory does not hide existing data") {
  settings_folder folder;
  const auto load = [&] {
    return accepted(folder.load(
        "muster.yml", "conflux.enabled: true\ndata.dir: " + folder.path(), {},
        {{"CONFLUX_STORAGE_DATA_DIR", folder.path() + "/new"}}));
  };
  CHECK(load().values.storage.data_dir == folder.path() + "/new");
  std::ofstream(folder.path() + "/IDENTITY") << "node";
  CHECK(load().values.storage.data_dir == folder.path());
  CHECK(warns_about(load(), "already contains a node's data"));
}

TEST_CASE("a MemQuorum file is translated") {
  settings_folder folder;
  const auto load = [&](const std::string& process) {
    return accepted(folder.load("application.properties",
                                "spring.application.name=memquorum-" + process
                                    + "\nserver.port=${SERVER_PORT:8080}\n"
                                      "memquorum.node.port=9191\n",
                                {}, {{"SERVER_PORT", "8090"}}))
        .values;
  };
  const auto gateway = load("api");
  CHECK(gateway.of<memquorum::api_settings>().enabled);
  CHECK(gateway.server.port == 8848);
  CHECK(gateway.of<shared_settings>().http.port == 8090);
  const auto engine = load("engine");
  CHECK(engine.server.port == 8848);
  CHECK(engine.console_port() == 8090);
  CHECK(engine.of<shared_settings>().grpc_port == 9191);
}

TEST_CASE("MemQuorum's Nacos is read from every source, with its prefix") {
  const auto address = [](const result<loaded_settings>& loaded) {
    return accepted(loaded).values.of<memquorum::api_settings>().nacos_address;
  };
  const process_environment variable{{"NACOS_SERVER_ADDR", "variable"}};
  settings_folder folder;
  CHECK(address(test::load({})).empty());
  CHECK(address(test::load({}, variable)) == "variable");
  CHECK(address(test::load({"--nacos.server.addr=flag"}, variable)) == "flag");
  CHECK(address(folder.load("muster.yml", "nacos.server.addr: file\n"))
        == "file");
  CHECK(address(folder.load("application.properties",
                            "spring.application.name=memquorum-engine\n"
                            "nacos.server.addr=${NACOS_SERVER_ADDR:a:8848}\n"))
        == "a:8848");
  CHECK(
      address(test::load({"--server.addr=a"}, {{"SERVER_ADDR", "b"}})).empty());
  const auto invalid = test::load({"--nacos.server.addr=a:b"});
  CHECK(address(invalid).empty());
  CHECK(warns_about(accepted(invalid), "'a:b' is invalid"));
}

TEST_CASE("the servers of MemQuorum's Nacos become URLs") {
  const std::vector<std::string> expected{
      "http://a:8848/nacos", "http://b:80/nacos", "http://[::1]:8848/nacos",
      "http://c:1/registry", "https://d/nacos",   "http://e:2/nacos"};
  const auto urls = memquorum::parse_nacos_urls(
      "a, b:80,[::1];c:1/registry/,https://d/,http://e:2/nacos,");
  REQUIRE(urls.has_value());
  CHECK(std::ranges::equal(*urls, expected));
  for (const std::string_view list :
       {",", "a:0", "a b", "a,ftp://b", "http://user:secret@a", "a/b?c=d"})
    CHECK_FALSE(memquorum::parse_nacos_urls(list).has_value());
}

TEST_CASE("Batata's token lifetime and RUST_LOG are read") {
  const auto given = [](const std::string& flag, const char* rust_log) {
    return accepted(test::load({flag}, {{"RUST_LOG", rust_log}})).given;
  };
  const std::string lifetime = "--nacos.core.auth.token.expire.seconds=600";
  CHECK(given(lifetime, "info")
            .at("muster.core.auth.plugin.nacos.token.expire.seconds")
        == "600");
  CHECK(given(lifetime, "warn,app=debug").at("muster.log.level") == "warn");
  CHECK(!given(lifetime, "app=debug").contains("muster.log.level"));
  CHECK(given("--log.level=error", "warn").at("muster.log.level") == "error");
}
