#include <doctest/doctest.h>

#include <algorithm>
#include <string>

#include "actors/node/settings/keys.hpp"
#include "tests/unit/actors/node/settings/load_helper.hpp"
#include "tests/unit/actors/node/settings/temp_file.hpp"

using namespace muster;
using test::load;
using test::temp_file;

TEST_CASE("every secret can come from a file") {
  const temp_file file("", "a-secret-of-more-than-20-letters\n");
  for (const auto& row : keys::table()) {
    if (!row.hidden || row.set == nullptr || row.names.starts_with("otel."))
      continue;
    const auto name = keys::display_name(row);
    auto variable = name + "_FILE";
    std::ranges::replace(variable, '.', '_');
    CAPTURE(variable);
    const auto loaded = load({}, {{variable, file.path()}});
    REQUIRE(loaded);
    CHECK(loaded->given.at(keys::given_name(row, name))
          == "a-secret-of-more-than-20-letters");
  }
}

TEST_CASE("a secret file is read as editors save it, without placeholders") {
  for (const std::string& content : {std::string("a${b}"),
                                     std::string("\xEF\xBB\xBF"
                                                 "a${b}\r\n\r\n"),
                                     std::string("\xFF\xFE"
                                                 "a\0$\0{\0b\0}\0\n\0",
                                                 14)}) {
    const temp_file file("", content);
    const auto loaded = load({"--db.password=${MYSQL_SERVICE_PASSWORD}"},
                             {{"NACOS_AUTH_TOKEN_FILE", file.path()},
                              {"NACOS_AUTH_TOKEN", ""},
                              {"MYSQL_SERVICE_PASSWORD_FILE", file.path()}});
    REQUIRE(loaded);
    CHECK(loaded->values.auth.token_secret.text == "a${b}");
    CHECK(loaded->values.database.password.text == "a${b}");
  }
}

TEST_CASE("an unusable secret file is an error that hides the secret") {
  const temp_file good("", "hunter2"), empty("", " \n"), two("", "hunter2\nb");
  const struct {
    std::string path, value, reason;
  } rows[] = {{good.path(), "hunter2", "NACOS_AUTH_TOKEN is also set"},
              {empty.path(), "", "is empty"},
              {two.path(), "", "on one line"},
              {good.path() + "x", "", "x: cannot be read"},
              {"hunter2", "", "no such file"}};
  for (const auto& row : rows) {
    const auto loaded = load({}, {{"NACOS_AUTH_TOKEN_FILE", row.path},
                                  {"NACOS_AUTH_TOKEN", row.value}});
    REQUIRE(!loaded);
    const auto& message = loaded.error().message;
    CAPTURE(message);
    CHECK(message.starts_with("environment NACOS_AUTH_TOKEN_FILE: "));
    CHECK(message.contains(row.reason));
    CHECK(!message.contains("hunter2"));
  }
}

TEST_CASE("other variables that end in _FILE keep their meaning") {
  const auto loaded = load({}, {{"MUSTER_LOG_FILE", "/a"},
                                {"MUSTER_CONFIG_ENCRYPTION_KEY_FILE", "/b"},
                                {"POSTGRES_PASSWORD_FILE", "/c"},
                                {"OTEL_EXPORTER_OTLP_CLIENT_KEY_FILE", "/d"}});
  REQUIRE(loaded);
  CHECK(loaded->values.log.file == "/a");
  CHECK(loaded->values.encryption.key_file == "/b");
}

TEST_CASE("Spring's data source counts only with the platform of Nacos") {
  const temp_file file("", "hunter2");
  process_environment given{
      {"SPRING_DATASOURCE_URL", "jdbc:postgresql://localhost/nacos"},
      {"SPRING_DATASOURCE_PASSWORD_FILE", file.path()}};
  CHECK(load({}, given).value().values.database.url.text.empty());
  given.emplace_back("SPRING_DATASOURCE_PLATFORM", "postgresql");
  const auto loaded = load({}, given);
  REQUIRE(loaded);
  CHECK(loaded->values.database.url.text == given[0].second);
  CHECK(loaded->values.database.password.text == "hunter2");
  CHECK(loaded->warnings.empty());
}

TEST_CASE("the usual variables of the Nacos image cause no warning") {
  process_environment given{{"MODE", "standalone"},
                            {"PREFER_HOST_MODE", "hostname"},
                            {"NACOS_AI_REGISTRY_ENABLED", "true"},
                            {"JVM_XMX", "1g"},
                            {"JAVA_OPT_EXT", "-Xss1m"}};
  const auto loaded = load({}, given);
  REQUIRE(loaded);
  CHECK(loaded->warnings.empty());
  CHECK(loaded->values.mcp_registry.enabled);
  given.back().second = "-Dnacos.core.auth.enabled=true";
  CHECK(load({}, given).value().warnings.size() == 1);
}
