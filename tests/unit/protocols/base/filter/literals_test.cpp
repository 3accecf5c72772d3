// Values as Go writes them.
#include <doctest/doctest.h>

#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/base/filter/literals.hpp"

using namespace muster::filter;

TEST_CASE("numbers may have a base and underscores") {
  using limits = std::numeric_limits<std::int64_t>;
  const std::vector<std::pair<std::string_view, std::int64_t>> rows{
      {"0", 0},
      {"-0", 0},
      {"+80", 80},
      {"0x1F", 31},
      {"0b101", 5},
      {"0o17", 15},
      {"017", 15},
      {"1_000", 1000},
      {"0x_1f", 31},
      {"0_7", 7},
      {"-0X10", -16},
      {"9223372036854775807", limits::max()},
      {"-9223372036854775808", limits::min()}};
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(read_integer(text) == expected);
  }
  for (const std::string_view text : {"", "-", "_1", "1_", "1__0", "08", "0x",
                                      "8.5", " 8", "1e3", "--1", "0x-1"}) {
    CAPTURE(text);
    CHECK(read_integer(text).error() == "invalid syntax");
  }
  for (const std::string_view text :
       {"9223372036854775808", "-9223372036854775809",
        "99999999999999999999"}) {
    CAPTURE(text);
    CHECK(read_integer(text).error() == "value out of range");
  }
}

TEST_CASE("escapes are those of Go") {
  const std::vector<std::pair<std::string_view, std::optional<std::string>>>
      rows{{"", ""},
           {R"(a\tb\\\")", "a\tb\\\""},
           {R"(\x41\101\u00e9\U0001F600)", "AA\xC3\xA9\xF0\x9F\x98\x80"},
           {R"(\')", std::nullopt},
           {R"(\q)", std::nullopt},
           {R"(\x4)", std::nullopt},
           {R"(\400)", std::nullopt},
           {R"(\ud800)", std::nullopt},
           {R"(\U00110000)", std::nullopt},
           {"\\", std::nullopt},
           {"a\nb", std::nullopt}};
  for (const auto& [text, expected] : rows) {
    CAPTURE(text);
    CHECK(unescape(text) == expected);
  }
}

TEST_CASE("what is quoted stays on its line and can be read back") {
  CHECK(quote("a\"b\\\r\n\x01\x7f") == R"("a\"b\\\r\n\x01\x7f")");
  CHECK(quote("d\xC3\xA9\xC2\x85\xff") == "\"d\xC3\xA9\\u0085\\xff\"");
  for (int c = 0; c < 256; ++c) {
    const std::string text(1, static_cast<char>(c));
    const auto quoted = quote(text);
    CHECK(unescape(std::string_view(quoted).substr(1, quoted.size() - 2))
          == text);
  }
}
