// Errors and warnings about settings never quote a secret.
#include "actors/core/base/redaction.hpp"

#include <doctest/doctest.h>

#include "actors/node/settings/keys.hpp"
#include "actors/node/settings/source.hpp"
#include "tests/unit/actors/node/settings/load_helper.hpp"

using namespace muster;

namespace {

constexpr const char* marked_secret = "s3cr3tvalue";

std::string messages_about(const std::vector<std::string>& arguments) {
  const auto loaded = test::load(arguments);
  if (!loaded)
    return loaded.error().message;
  std::string out;
  for (const auto& each : loaded->warnings)
    out += each + '\n';
  return out;
}

} // namespace

TEST_CASE("redaction: no way to miswrite a secret setting prints its value") {
  const std::string value = marked_secret;
  std::size_t secrets = 0;
  for (const auto& row : keys::table()) {
    const auto flag = "--" + std::string(keys::first_name(row));
    if (!row.hidden || flag.ends_with('*'))
      continue;
    ++secrets;
    const auto joined = [&](const char* sign, const char* end = "") {
      return std::string(flag).append(sign).append(value).append(end);
    };
    const std::vector<std::vector<std::string>> mistakes{
        {flag, value},      {flag, "-" + value},  {flag + "=", value},
        {flag, "=", value}, {flag + "x", value},  {joined(" ")},
        {joined(":")},      {joined("=a${", "}")}};
    for (const auto& each : mistakes) {
      const auto text = messages_about(each);
      CHECK_MESSAGE(!text.contains(value), flag, ": ", text);
    }
  }
  CHECK(secrets > 10);
}

TEST_CASE("redaction: a secret may follow its name as the next argument") {
  const auto loaded =
      test::load({"--db.password", marked_secret, "--port", "9000"});
  REQUIRE(loaded);
  CHECK(loaded->values.database.password.text == marked_secret);
  CHECK(loaded->values.server.port == 9000);
}

TEST_CASE("redaction: an unexpected argument is located without its value") {
  const std::string value = marked_secret;
  CHECK(messages_about({"--join-tokn", value})
        == "command line: unknown option --join-tokn; did you mean "
           "--join-token?");
  CHECK(messages_about({"--join-tokn=" + value})
        == "command line: unknown option --join-tokn; did you mean "
           "--join-token?");
  CHECK(messages_about({"--port", "9000", value})
            .starts_with("command line: argument 3 was not expected"));
}

TEST_CASE("redaction: a YAML error does not quote the value") {
  const auto parsed = source::parse_yaml(
      std::string("db.password: *") + marked_secret, "a.yml");
  REQUIRE(!parsed);
  CHECK(parsed.error().message.starts_with("a.yml:1: "));
  CHECK(!parsed.error().message.contains(marked_secret));
}

TEST_CASE("redaction: URLs lose their credentials and keep the rest") {
  CHECK(redact_credentials("bad 'https://ann:p/w@d@host:1/a' or ldap://b:c@d")
        == "bad 'https://(hidden)@host:1/a' or ldap://(hidden)@d");
  CHECK(redact_credentials("'mysql://h/d?Password=a&user=b&accessToken=c'")
        == "'mysql://h/d?Password=(hidden)&user=b&accessToken=(hidden)'");
  for (const auto* plain :
       {"http://host/users/a@b", "use --join-token=TOKEN", "://"})
    CHECK(redact_credentials(plain) == plain);
}
