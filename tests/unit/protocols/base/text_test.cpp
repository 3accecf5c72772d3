#include <doctest/doctest.h>

#include "actors/core/base/join.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/utc_text.hpp"
#include "actors/support/accounts/sha256.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/base/percent.hpp"
#include "protocols/base/http/http_types.hpp"
#include "protocols/base/http/params.hpp"
#include "protocols/base/http/response_writer.hpp"
#include "protocols/base/text/digest.hpp"
#include "protocols/base/text/gzip.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"

using namespace muster;
using namespace muster::common;

TEST_CASE("split and join keep empty parts, and split_trimmed drops them") {
  CHECK(muster::split("", ',').size() == 1);
  CHECK(muster::join(muster::split(",a,,b,", ','), "|") == "|a||b|");
  CHECK(muster::join(muster::split_trimmed(" a ;, b,", ",;"), "|") == "a|b");
}

TEST_CASE("RFC 3339 times are truncated, not rounded") {
  CHECK(muster::rfc3339_millis(1'999) == "1970-01-01T00:00:01.999Z");
  CHECK(muster::rfc3339_seconds(1'999) == "1970-01-01T00:00:01Z");
}

TEST_CASE("gzip_within gives up at its limit") {
  const std::string plain(1'000, 'a');
  const auto packed = muster::common::gzip_within(plain, 100).value();
  CHECK(muster::common::gunzip(packed, plain.size()).value() == plain);
  CHECK_FALSE(muster::common::gzip_within(plain, packed.size() - 1));
}

TEST_CASE("url decoding is lenient, encoding is Java's") {
  struct row {
    std::string_view from, decoded, path;
  };
  for (const auto& [from, decoded, path] : {
           row{"", "", ""},
           row{"a+b%20c", "a b c", "a+b c"},
           row{"%e4%BD%a0", "\xe4\xbd\xa0", "\xe4\xbd\xa0"},
           row{"100%", "100%", "100%"},
           row{"%4", "%4", "%4"},
           row{"%zz%41", "%zzA", "%zzA"},
           row{"%%41", "%A", "%A"},
           row{"%2B%26%3d", "+&=", "+&="},
           row{"%D6%D0+%ce", "\uFFFD\uFFFD \uFFFD", "\uFFFD\uFFFD+\uFFFD"},
       }) {
    CHECK(url_decode(from) == decoded);
    CHECK(path_decode(from) == path);
  }
  CHECK(url_encode("a b-c_d.e*f~\xc3\xa9/") == "a+b-c_d.e*f%7E%C3%A9%2F");
}

TEST_CASE("parameters keep their order and the first value wins") {
  params p;
  REQUIRE(p.parse("a=1&b=x%20y&&a=2&empty=&bare&=v&c%3d=%41"));
  CHECK(p.get("a") == "1");
  CHECK(p.get("b") == "x y");
  CHECK(p.find("empty").value() == "");
  CHECK(p.find("bare").value() == "");
  CHECK(p.get("") == "v");
  CHECK(p.get("c=") == "A");
  CHECK_FALSE(p.find("none"));
  CHECK(p.get("none", "d") == "d");
  CHECK(p.all().size() == 7);
  p.add("late", "z");
  CHECK(p.get("late") == "z");
  auto moved = std::move(p);
  CHECK(moved.get("b") == "x y");
  moved.clear();
  CHECK(moved.all().empty());
}

TEST_CASE("parameters are UTF-8, whatever was sent") {
  params p;
  REQUIRE(p.parse("a=%D6%D0&b=\xD6&\xD0=%e4%b8%ad&c=\xe4\xb8\xad&d=%41"));
  CHECK(p.get("a") == "\uFFFD\uFFFD");
  CHECK(p.get("b") == "\uFFFD");
  CHECK(p.get("\uFFFD") == "中");
  CHECK(p.get("c") == "中");
  CHECK(p.get("d") == "A");
}

TEST_CASE("too many parameters change nothing") {
  params p;
  REQUIRE(p.parse("a=1"));
  std::string many;
  for (std::size_t i = 0; i < params::count_max; ++i)
    many += "x=1&";
  const auto no = p.parse(many);
  REQUIRE_FALSE(no);
  CHECK(no.error().code == errc::invalid_argument);
  CHECK(p.all().size() == 1);
}

TEST_CASE("query and form are merged, the query first") {
  http::request r;
  r.query = "dataId=q&x=1";
  r.body = "dataId=f&y=%32";
  r.headers.emplace_back("content-type",
                         "Application/X-WWW-form-urlencoded; charset=UTF-8");
  CHECK(r.params().get("dataId") == "q");
  CHECK(r.params().get("y") == "2");
  r.reset();
  r.body = "a=1";
  r.headers.emplace_back("Content-Type", "text/plain");
  CHECK(r.params().all().empty());
}

TEST_CASE("json_out writes a range as an array") {
  std::string out;
  const std::vector<int> none;
  json_out(out).array().values(split("a,b", ',')).values(none).end();
  CHECK(out == R"([["a","b"],[]])");
}

TEST_CASE("json_out escapes and puts commas") {
  std::string out;
  json_out(out)
      .object()
      .member("code", 200)
      .member("big", std::uint64_t{18446744073709551615u})
      .member("text", "a\"b\\c\n\x01\xe4\xbd\xa0")
      .member("ok", true)
      .member("none", nullptr)
      .member("weight", 1.0)
      .member("small", 0.25)
      .key("list")
      .array()
      .value(1)
      .value("x")
      .object()
      .end()
      .end()
      .member_raw("raw", "{}")
      .end();
  CHECK(out
        == R"({"code":200,"big":18446744073709551615,"text":"a\"b\\c\n\u0001)"
           "\xe4\xbd\xa0"
           R"(","ok":true,"none":null,"weight":1.0,"small":0.25,)"
           R"("list":[1,"x",{}],"raw":{}})");
  const auto back = parse_json(out);
  REQUIRE(back);
  CHECK((*back)->find("weight")->text() == "1.0");
}

TEST_CASE("json_out writes UTF-8 even of what is none") {
  std::string out = "[";
  append_json_string(out, "a\"\xD6\xD0\"中");
  CHECK(out == "[\"a\\\"\uFFFD\uFFFD\\\"中\"");
}

TEST_CASE("json values keep their spelling and order") {
  const std::string text =
      R"({"n":1.0,"big":12345678901234567890123,"e":-1E+2,"t":true,"x":null,)"
      R"("s":"a\u4e2d\n","list":[1,"2",[]],"n":2.50,"":{}} )";
  const auto parsed = parse_json(text);
  REQUIRE(parsed);
  const auto& value = **parsed;
  CHECK(value.is(json_kind::object));
  CHECK(value.members().size() == 9);
  CHECK(value.members()[0].value.text() == "1.0");
  CHECK(value.find("n")->text() == "2.50"); // the last one counts
  CHECK(value.find("big")->text() == "12345678901234567890123");
  CHECK(value.find("e")->text() == "-1E+2");
  CHECK(value.find("t")->is(json_kind::flag));
  CHECK(value.find("t")->text() == "true");
  CHECK(value.find("x")->is(json_kind::null));
  CHECK(value.find("s")->text() == "a中\n");
  CHECK(value.find("list")->items().size() == 3);
  CHECK(value.find("list")->items()[1].is(json_kind::text));
  CHECK(value.find("")->is(json_kind::object));
  CHECK(value.find("none") == nullptr);
  CHECK(value.items().empty());
  json_limits loose;
  loose.ignore_rest = true;
  CHECK((*parse_json("1 2", loose))->text() == "1");
  CHECK((*parse_json("\xEF\xBB\xBF[]"))->is(json_kind::array));
  const std::string gbk = "[\"\xD6\xD0\"]";
  auto repaired = parse_json(gbk);
  REQUIRE(repaired);
  const auto moved = std::move(*repaired);
  CHECK(moved->items()[0].text() == "\uFFFD\uFFFD");
}

TEST_CASE("json parsing is bounded") {
  const auto nested = [](std::size_t n) {
    return std::string(n, '[') + std::string(n, ']');
  };
  CHECK(parse_json(nested(64)));
  std::string keys = "{";
  for (int i = 0; i < 1'000'000; ++i)
    keys += "\"" + std::to_string(i) + "\":0,";
  keys += "\"end\":0}";
  std::string huge_number = "1" + std::string(100'000, '0');
  json_limits small;
  small.text_bytes_max = 3;
  struct row {
    std::string name, text;
    json_limits limits;
  };
  for (const auto& [name, text, limits] : {
           row{"empty", "", {}},
           row{"two values", "1 2", {}},
           row{"trailing comma", "[1,]", {}},
           row{"comment", "/**/1", {}},
           row{"depth 65", nested(65), {}},
           row{"depth 1e6", std::string(1'000'000, '['), {}},
           row{"lone surrogate", R"("\ud800")", {}},
           row{"million keys", keys, {}},
           row{"too long", "1234", small},
       }) {
    const auto no = parse_json(text, limits);
    CHECK_MESSAGE(!no, name);
    if (!no)
      CHECK(no.error().code == errc::invalid_argument);
  }
  CHECK((parse_json(huge_number) || true)); // ends, whatever it says
}

TEST_CASE("md5 is that of RFC 1321") {
  CHECK(md5_hex("") == "d41d8cd98f00b204e9800998ecf8427e");
  CHECK(md5_hex("abc") == "900150983cd24fb0d6963f7d28e17f72");
}

TEST_CASE("a rendered response is sent as the plain one is") {
  auto r = http::reply(404, "text/plain", "gone\n");
  r.headers.emplace_back("X-A", "b");
  const auto once =
      http::reply(std::make_shared<const std::string>(http::render(r)));
  CHECK(http::status_of(once) == 404);
  const auto date = http::http_date(wall_time{milliseconds{784111777000}});
  CHECK(date == "Sun, 06 Nov 1994 08:49:37 GMT"); // RFC 9110, 5.6.7
  CHECK(http::http_date(wall_time{}) == "Thu, 01 Jan 1970 00:00:00 GMT");
  CHECK(http::http_date(wall_time::max()) == "Fri, 31 Dec 9999 23:59:59 GMT");
  for (const bool head : {false, true})
    for (const auto* connection : {"", "Connection: close\r\n"}) {
      std::string a, b;
      const http::framing f{date, connection, head};
      CHECK(http::append_response(a, r, f).empty());
      CHECK(http::append_response(b, once, f).empty());
      CHECK(a == b);
      CHECK(a.ends_with(head ? "\r\n\r\n" : "gone\n"));
    }
  const auto large = http::reply(200, "", std::string(1 << 20, 'x'));
  std::string out;
  CHECK(http::append_response(out, large, {date, "", false}).size() == 1 << 20);
  CHECK(out.size() < 200);
}

TEST_CASE("a header value cannot end a line at any position") {
  const std::string date = "Sun, 06 Nov 1994 08:49:37 GMT";
  for (const char bad : {'\r', '\n', '\0'})
    for (const char filler : {'x', '\t', '\xe4'})
      for (std::size_t at = 0; at < 20; ++at) {
        std::string value(20, filler);
        value[at] = bad;
        auto r = http::reply(200, "text/plain", "");
        r.headers.emplace_back("X-Name", value);
        std::string out;
        http::append_response(out, r, {date, "", false});
        value[at] = ' ';
        CHECK(out.find("X-Name: " + value + "\r\n") != std::string::npos);
      }
}

TEST_CASE("ASCII helpers leave other bytes alone") {
  CHECK(ascii::lower("@AZ[\xC4") == "@az[\xC4");
  CHECK(ascii::upper("`az{\xE4") == "`AZ{\xE4");
  CHECK(ascii::equal_ignoring_case("Gzip", "gZIP"));
  CHECK_FALSE(ascii::equal_ignoring_case("[", "{"));
  CHECK_FALSE(ascii::equal_ignoring_case("a", "ab"));
  CHECK(ascii::is_made_of("aZ09-", "-"));
  CHECK_FALSE(ascii::is_made_of("a\xE4", "-"));
}

TEST_CASE("percent_decode keeps what is not an escape") {
  CHECK(percent_decode("a%2fb%2F+%FF") == "a/b/+\xFF");
  CHECK(percent_decode("%zz%-1%4") == "%zz%-1%4");
}

TEST_CASE("SHA-256 matches the example in FIPS 180") {
  CHECK(accounts::sha256_hex("abc")
        == "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad");
}
