#include "protocols/base/validation/masking.hpp"

#include <string>
#include <vector>

#include <doctest/doctest.h>

namespace {
namespace masks {

using texts = std::vector<std::string>;

texts masked(std::string_view format, texts versions) {
  const auto is_secret = [](std::string_view key) {
    return key.contains("password") || key == "db.key";
  };
  muster::validation::mask_secrets({is_secret, "<hidden>", format}, versions);
  return versions;
}

} // namespace masks
} // namespace

TEST_CASE("no format shows a planted secret") {
  for (const auto& entry : std::vector<std::pair<const char*, const char*>>{
           {"json", R"({"a": {"Password": ["hunter2"]}})"},
           {"json", R"({"\u0070assword": "hunter2"})"},
           {"json", R"({"db": {"key": "hunter2"}})"},
           {"json", R"({"inner": "{\"password\": \"hunter2\"}"})"},
           {"json", R"({"broken": "hunter2")"},
           {"yaml", "password: |\n  hunter2\n  more\n"},
           {"yaml", "a: 1\r\n---\r\npassword:\r\n  old: hunter2\r\n"},
           {"yaml", "a: 1 # password: hunter2\n"},
           {"yaml", "url: mysql://root:hunter2@db/shop\n"},
           {"yaml", "url: jdbc:mysql://db/shop?user=a&password=hunter2\n"},
           {"properties", "\xEF\xBB\xBF"
                          "db.password = a\\\n  hunter2\n"},
           {"yaml", "options: -Ddb.password=hunter2\n"},
           {"yaml", "db: root:hunter2@tcp(db:3306)/shop\n"},
           {"yaml", "db: jdbc:oracle:thin:scott/hunter2@db:1521:shop\n"},
           {"toml", "[db]\npassword = '''\nhunter2'''\n"},
           {"ini", "[db]\npassword=hunter2\n"},
           {"xml", "<password>hunter2</password>"},
           {"text", "PASSWORD=hunter2"},
           {"", "password: hunter2"}}) {
    const std::string text = entry.second;
    CAPTURE(text);
    CHECK_FALSE(masks::masked(entry.first, {text})[0].contains("hunter2"));
  }
}

TEST_CASE("a reviewer sees what else changes, and that a secret does") {
  CHECK(masks::masked("yaml", {"pool: 1\npassword: a\nold_password: a\n",
                               "pool: 2\npassword: b\nold_password: a\n"})
        == masks::texts{
            "pool = 1\npassword = <hidden>\nold_password = <hidden>\n",
            "pool = 2\npassword = <hidden> (changed)\nold_password = "
            "<hidden>\n"});
  CHECK(masks::masked("text", {"password=a", "password=b"})
        == masks::texts{"<hidden>\n", "<hidden> (changed)\n"});
  const masks::texts harmless{"# Why\npool: 1\n", "pool: 2\n"};
  CHECK(masks::masked("yaml", harmless) == harmless);
}
