#include "protocols/base/validation/masking.hpp"

#include <cstddef>
#include <random>
#include <string>
#include <utility>
#include <vector>

#include <doctest/doctest.h>

namespace {
namespace masks {

using texts = std::vector<std::string>;

texts masked(std::string_view format, texts versions) {
  const texts patterns{"*PASSWORD*", "db.key", "pin"};
  muster::validation::mask_secrets({patterns, "***", format}, versions);
  return versions;
}

/// `«` and `»` enclose what must be hidden, and nothing else may be.
struct sample {
  const char* format;
  std::string_view marked;

  std::string with(bool shows_secrets) const {
    constexpr std::string_view open = "«";
    constexpr std::string_view close = "»";
    std::string out;
    auto rest = marked;
    for (auto at = rest.find(open); at != rest.npos; at = rest.find(open)) {
      const auto begin = at + open.size();
      const auto end = rest.find(close);
      out.append(rest.substr(0, at))
          .append(shows_secrets ? rest.substr(begin, end - begin) : "***");
      rest.remove_prefix(end + close.size());
    }
    return out.append(rest);
  }
};

constexpr sample samples[] = {
    {"json", R"({"a": {"Password": ["«hunter2»", «7»]}, "rate": 0.050})"},
    {"json", R"({"\u0070assword": "«hunter2»", "名": "\ud83d\ude00"})"},
    {"json", R"({"db": {"key": "«hunter2»"}, "key": "shown", "spin": 1})"},
    {"json", R"({"inner": "{\"password\": \"«hunter2»\", \"a\": 1}"})"},
    {"json", R"({"inner": "a=1\npin=«hunter2»\nb=2"})"},
    {"json", R"({"url": "redis:\/\/:«hunter2»@db"})"},
    {"json",
     R"([{"value": "«hunter2»", "name": "DB_PASSWORD"}, {"value": 1}])"},
    {"json", "{\"password\": \"«hunter2»\",\n \"key\": «hunter2»\n \"a\": 1"},
    {"json", "{\"passwords\": «[\n\"hunter2\"\n],»\n\"a\": 1"},
    {"yaml", "mode: 0644\non: \"on\"\nrule: !SHARDING\npassword: «hunter2»\n"},
    {"yaml", "\xEF\xBB\xBF# 数据库\r\n名: 值\r\npassword: '«hunter2»'\r\na: 1"},
    {"yaml", "password: «|\n  hunter2\n  more»\n\na: 1\n"},
    {"yaml", "a: 1\n---\ndb:\n  key: «hunter2»\npassword:\n  old: «hunter2»\n"},
    {"yaml", "password: «!hunter2»\npin: «&hunter2»\nempty-password: ''\n"},
    {"yaml", "password: {«hunter2»}\n"},
    {"yaml", "a: «&shared hunter2»\npassword: *shared\n"},
    {"yaml", "base: &base\n  key: «hunter2»\ndb:\n  <<: *base\n"},
    {"yaml", "password: «new» # «was hunter2»\na: 1 # the pool\n"},
    {"yaml", "a: 1 # password: «hunter2»\n"},
    {"yaml", "  # password: «|\n  #   hunter2»\n  # user: shop\n  a: 1\n"},
    {"yaml", "# «The password is hunter2.»\na: 1\n"},
    {"yaml", "url: mysql://root:«hun/ter2@x»@db/shop?user=a@b\n"},
    {"yaml",
     "url: jdbc:mysql://db:3306/shop?user=a@b&password=«hunter2»&a=1\n"},
    {"yaml", "url: jdbc:sqlserver://db;password=«{hunter2;}}}»;encrypt=true\n"},
    {"yaml", "url: https://«hunter2»@git/a,http://b/?access_token=«hunter2»\n"},
    {"yaml", "db: Data Source=a; User ID=b; Password = «hunter2 x»; Port=1\n"},
    {"yaml", "url: amqp://a:«hunter2»@b:1,amqp://a:«hunter2»@c:1\n"},
    {"yaml", "jaas: Plain required username=\"a\" password=\"«hunter2»\";\n"},
    {"text", R"(SPRING_JSON='{"db": {"password": "«hunter2»", "pool": 1}}')"},
    {"yaml", "url: http://password-service:80/password/reset\n"},
    {"yaml", "url: db/${DB_PASSWORD:«hunter2»}/shop\n"},
    {"yaml", "options: -Dpin=«hunter2» -Xmx1g --password «hunter2» -v\n"},
    {"yaml", "db: root:«hunter2»@tcp(db:3306)/shop\n"},
    {"yaml", "db: jdbc:oracle:thin:scott/«hunter2»@db:1521:shop\n"},
    {"yaml", "sql: CREATE USER a PASSWORD '«hunter2»' VALID\n"},
    {"yaml", "cmd: |\n  app --password \\\n    «hunter2» \\\n    --host a\n"},
    {"yaml", "args:\n- --password\n- «hunter2»\n- --host\n"},
    {"yaml", "cmd: PASSWORD=«hunter2» ./run\nimage: repo/password-app:1.0\n"},
    {"yaml", "url: http://a:«hunter2»@b # «was x»\n# Why\npin: #«x»\n"},
    {"yaml", "passwords:\n  - «hunter2»\n  # «- hunter2»\nb: 1\n# Why\nc: 1"},
    {"yaml", "db: jdbc:oracle:thin:scott/«\"hunter2@x\"»@db\n"},
    {"json", "{\"password\": «\"x\", // hunter2»\n\"a\": 1}"},
    {"xml", "<a><arg>--pin</arg><arg>«hunter2»</arg><arg>-v</arg></a>"},
    {"xml", "<a><b pin='«hunter2»'/> <!-- «was x» -->\n<!-- Why --></a>"},
    {"xml", "<sql>update a set password = #{b} where id = 1</sql>"},
    {"yaml", "error: Password is too short\n"},
    {"yaml", "- AddRequestHeader=X-Password, «hunter2»\n- StripPrefix=1\n"},
    {"yaml", "env:\n- value: «hunter2»\n  name: DB_PASSWORD\n"},
    {"yaml", "a: «&all\n- hunter2»\nb: &b 1\npasswords: «*all»\n["},
    {"xml", "<a>\n<value>«hunter2»</value>\n<name>pin</name>\n</a>"},
    {"xml", "<a>\n<arg>--pin</arg>\n<arg>«hunter2»</arg>\n</a>"},
    {"yaml", "redis:\n  password:«hunter2»\n"},
    {"yaml", "redis:\n  password：«hunter2»\n"},
    {"yaml", "redis:\n  password «hunter2»\n"},
    {"yaml", "redis:\n  host: a\n  password:«hunter2»\n  port: 1\n"},
    {"yaml", "redis:\n  host: a\n  «password;hunter2»\n  port: 1\n"},
    {"yaml",
     "a: [\n- name: PASSWORD\n  value: «hunter2»\n- password: «x»\n  b: 1"},
    {"yaml", "a: [\npasswords:«\n- hunter2\n  # hunter2\n- x»\nb: 1\n"},
    {"properties", "\xEF\xBB\xBF"
                   "db.password = «a\\\n  hunter2»\nrate : 0.05\n"},
    {"properties", "a=1\nmysql://root:«hunter2»@db/shop\n"},
    {"properties", "url=mysql\\://root\\:«hunter2»@db?pin\\=«hunter2»&a\\=1\n"},
    {"properties", "pin：«hunter2» «hunter2»\n#pin=«hunter2»\n! Why\na=1"},
    {"toml",
     "'名' = '值'\r\n[db]\r\npassword = '''«\nhunter2»'''\r\nkey = «7»"},
    {"toml", "a = {pin = \"«hunter2»\", b = 1.50} # «pin = hunter2»\n"},
    {"toml", "[[passwords]]\nall = ['«hunter2»', «1979-05-27»]\n[b]\nc = 0x10"},
    {"ini", "[db]\npassword = «hunter2;x»\n;pin=«hunter2;x»\npool = 1\n"},
    {"ini", "[passwords]\nann = «hunter2»\n[b]\nclass = my.PasswordEncoder\n"},
    {"xml",
     "<?xml version='1.0'?><a b='1'><password> «hunter2» </password></a>"},
    {"xml", "<a pin='«hunter2»' url=\"db?a=1&amp;pin=«hunter2»&amp;b=2\"/>"},
    {"xml",
     "<a><b name=\"password\" value=\"«hunter2»\"/><b value=\"1\"/></a>"},
    {"xml", "<a><entry key='pin'><![CDATA[«hunter2»]]></entry></a>"},
    {"xml", "<a><name>db.password</name><value>«hunter2»</value></a>"},
    {"xml", "<a><!-- <pin>«hunter2»</pin> --><b>1</b></a>"},
    {"xml", "<a>\n«<b name='pin' value='hunter2'>»\n<pin>«hunter2»</pin><c>"},
    {"text", "export PASSWORD=«hunter2»\n# The pool\nPOOL=1\nPIN=\nA=1\n"},
    {"text", "PIN=\"«hunter2\nhunter2»\"\nPIN=«'a'hunter2»\nA=1\n"},
    {"text", "PIN=«-----BEGIN KEY-----\nhunter2=\n-----END KEY-----»\nA=1\n"},
    {"text", "port 6379\n«masterauth-password hunter2»\n"},
    {"", "db:\n  key: «hunter2»\nkey: 1"}};

} // namespace masks
} // namespace

TEST_CASE("masks replace exactly the secrets") {
  for (const auto& sample : masks::samples)
    CHECK(masks::masked(sample.format, {sample.with(true)})[0]
          == sample.with(false));
}

TEST_CASE("a reviewer sees which secret changes") {
  using masks::masked;
  using masks::texts;
  CHECK(masked("yaml", {"pool: 1\npassword: a\nold_password: a\n",
                        "pin: a\npool: 2\npassword: b\nold_password: a\n"})[1]
        == "pin: ***\npool: 2\npassword: *** (changed)\nold_password: ***\n");
  CHECK(masked("json", {R"({"pin": [1, 2]})", R"({"pin": [2, 1]})"})[1]
        == R"json({"pin": [*** (changed), *** (changed)]})json");
  CHECK(masked("yaml", {"db:\n  pin: a\n", "db:\n  pin: a\n["})[1]
        == "db:\n  pin: ***\n[");
  constexpr const char* two = "[dev]\npin=a\n[prod]\npin=b\n";
  CHECK(masked("ini", {two, "[prod]\npin=a"})[1]
        == "[prod]\npin=*** (changed)");
  CHECK(masked("ini", {two, "[prod]\npin=b"})[1] == "[prod]\npin=***");
  CHECK(masked("ini", {two, "[live]\npin=a"})[1]
        == "[live]\npin=*** (may have changed)");
  CHECK(masked("text", {"PIN=a\n#PIN=b", "#PIN=a\nPIN=b"})[1]
        == "#PIN=*** (changed)\nPIN=*** (changed)");
  CHECK(masked("text", {"pin=a", "pin=b", "pin=b"})
        == texts{"pin=***", "pin=*** (changed)", "pin=***"});
}

TEST_CASE("a secret stays hidden if the change mistypes its key") {
  CHECK(masks::masked("yaml", {"password: hunter2", "pasword: hunter2"})[1]
        == "pasword: ***");
  // This one is no secret, because the first version shows it too.
  CHECK(masks::masked("yaml", {"password: postgres\nurl: postgresql://a",
                               "url: postgresql://b"})[1]
        == "url: postgresql://b");
}

TEST_CASE("no single typing error reveals a secret of the earlier version") {
  constexpr std::string_view typed = " \n\"-";
  for (const auto& sample : masks::samples) {
    // Other secrets have further text, which the error can tear off.
    if (!sample.marked.contains("«hunter2»"))
      continue;
    const auto text = sample.with(true);
    for (std::size_t at = 0; at < text.size(); ++at) {
      masks::texts changes{std::string(text).erase(at, 1)};
      for (const char character : typed)
        changes.push_back(std::string(text).insert(at, 1, character));
      for (const auto& changed : changes)
        if (const auto shown = masks::masked(sample.format, {text, changed})[1];
            shown.contains("hunter2"))
          FAIL_CHECK(shown);
    }
  }
}

TEST_CASE("a typing error elsewhere does not reveal a secret") {
  constexpr std::string_view typed = " \t\n:#{[\"'<&\\-x";
  std::mt19937 random(1);
  for (const auto& sample : masks::samples) {
    const auto text = sample.with(true);
    for (int round = 0; round < 20; ++round) {
      // Any position must be safe to handle, but can destroy a key.
      auto mistyped = text;
      mistyped.insert(random() % text.size(), 1,
                      typed[random() % typed.size()]);
      masks::masked(sample.format, {text, mistyped.substr(random() % 4)});
    }
    const auto broken = masks::masked(sample.format, {text + "\n]}<\\u"})[0];
    CHECK_MESSAGE(!broken.contains("hunter2"), broken);
  }
}

TEST_CASE("a text with too many values for an outline is masked too") {
  std::string text = "[";
  for (std::size_t count = 0; count < 500'000; ++count)
    text += "0,";
  CHECK(masks::masked("json", {text + R"({"pin": "hunter2"}])"})[0].ends_with(
      R"(0,{"pin": "***"}])"));
}
