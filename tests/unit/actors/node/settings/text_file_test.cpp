// Settings in the encodings and under the names that editors and systems give
// them.
#include <doctest/doctest.h>

#include <array>
#include <string>

#include "actors/node/settings/member_list.hpp"
#include "actors/node/settings/text_file.hpp"
#include "tests/unit/actors/node/settings/load_helper.hpp"
#include "tests/unit/actors/node/settings/temp_file.hpp"

using namespace muster;
using test::load;
using test::temp_file;

namespace {

std::string utf16(std::u16string_view text, bool little) {
  std::string out;
  for (const char16_t unit : text) {
    const auto low = static_cast<char>(unit & 0xFF);
    const auto high = static_cast<char>(unit >> 8);
    out += little ? low : high;
    out += little ? high : low;
  }
  return out;
}

} // namespace

TEST_CASE("text files: each encoding gives the same text") {
  const std::u16string text = u"a: 中😀\r\n";
  const std::string wanted = "a: 中😀\r\n";
  const std::array forms{wanted,
                         "\xEF\xBB\xBF" + wanted,
                         "\xFF\xFE" + utf16(text, true),
                         "\xFE\xFF" + utf16(text, false),
                         utf16(text, true),
                         utf16(text, false)};
  for (const auto& form : forms) {
    const auto decoded = source::decode_text(form);
    REQUIRE(decoded);
    CHECK(*decoded == wanted);
  }
  CHECK(source::decode_text("")->empty());
  CHECK(*source::decode_text("# x\ra\r\nb\r") == "# x\na\r\nb\n");
  // Another character set is not guessed.
  CHECK(*source::decode_text("a: \xD6\xD0") == "a: \xD6\xD0");
  using namespace std::string_literals;
  CHECK(source::decode_text("\xFF\xFE\0\0a\0\0\0"s).error().message
        == "is UTF-32; save it as UTF-8");
  CHECK(source::decode_text("PK\x03\x04\0\0"s).error().message
        == "contains NUL bytes, so it is not a text file");
}

TEST_CASE("settings: encodings and letter case of names") {
  const std::u16string properties = u"server.port=1001\r\n#中\r\n";
  const std::u16string yaml = u"server:\r\n  port: 1001\r\n";
  for (const auto& [ending, content] :
       {std::pair{".PROPERTIES", utf16(properties, true)},
        std::pair{".Properties", "\xFE\xFF" + utf16(properties, false)},
        std::pair{".properties", std::string{"\xEF\xBB\xBFserver.port=1001"}},
        std::pair{".YML", "\xFF\xFE" + utf16(yaml, true)},
        std::pair{".yaml", utf16(yaml, false)}}) {
    CAPTURE(ending);
    const temp_file file(ending, content);
    const auto loaded = load({"-c", file.path()});
    REQUIRE_MESSAGE(loaded, (loaded ? "" : loaded.error().message));
    CHECK(loaded->values.server.port == 1001);
    CHECK(loaded->warnings.empty());
  }
}

TEST_CASE("settings: a leading tab in YAML is reported") {
  for (const auto* text :
       {"server:\n\tport: 1\n", "server:\n  a: 1\n \tb: 2\n"}) {
    const temp_file file(".yml", text);
    const auto loaded = load({"--config", file.path()});
    REQUIRE_FALSE(loaded);
    CHECK(loaded.error().message.contains(
        ": the line is indented with a tab; YAML requires spaces"));
  }
}

TEST_CASE("settings: a value with invalid UTF-8 is used with a warning") {
  const temp_file file(".properties", "data.dir=/tmp/\xD6\xD0\n# \xD6\n");
  const auto loaded = load({"--config", file.path()});
  REQUIRE(loaded);
  CHECK(loaded->values.storage.data_dir == "/tmp/\xD6\xD0");
  REQUIRE(loaded->warnings.size() == 1);
  CHECK(loaded->warnings[0].contains(":1: data.dir: is not valid UTF-8"));
  const temp_file later(".properties", "console.title=\xD6\n");
  const auto both = load({"--config", later.path()});
  REQUIRE(both);
  REQUIRE(both->warnings.size() == 2);
  CHECK(both->warnings[0].contains("is not valid UTF-8"));
  CHECK(both->warnings[1].contains("has no effect in this version"));
  const auto wrong = load({"--server.port=\xD6"});
  REQUIRE_FALSE(wrong);
  CHECK(wrong.error().message.contains("'\uFFFD' is invalid"));
}

TEST_CASE("settings: a SQL database is reported once") {
  const temp_file file(".properties",
                       "spring.sql.init.platform=mysql\ndb.num=1\n"
                       "db.url.0=jdbc:mysql://${DB_HOST}:3306/nacos\n"
                       "db.user.0=nacos\ndb.password.0=secret\n");
  const auto loaded = load({"--config", file.path()});
  REQUIRE(loaded);
  REQUIRE(loaded->warnings.size() == 1);
  CHECK(loaded->warnings[0].contains("no SQL database is used"));
  const temp_file embedded(".properties", "spring.sql.init.platform=derby\n");
  CHECK(load({"--config", embedded.path()})->warnings.empty());
}

TEST_CASE("members: the file may be UTF-16, too") {
  const temp_file file(".conf",
                       "\xFF\xFE" + utf16(u"# one\r127.0.0.1:8848\r", true));
  const auto loaded =
      load({"--bind", "127.0.0.1", "--cluster.conf=" + file.path()});
  REQUIRE_MESSAGE(loaded, (loaded ? "" : loaded.error().message));
  const auto members = configured_members(loaded->values);
  REQUIRE(members);
  REQUIRE(*members);
  CHECK((*members)->front() == member_address{"127.0.0.1", 8848});
}
