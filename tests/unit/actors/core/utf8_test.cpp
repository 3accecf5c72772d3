// What becomes of bytes that are no UTF-8. The right sides were made by Java's
// `new String(bytes, UTF_8)`; '?' stands for U+FFFD.
#include <doctest/doctest.h>

#include <string>
#include <string_view>

#include "actors/core/base/md5.hpp"
#include "actors/core/base/utf8.hpp"

using namespace muster;
using namespace std::string_view_literals;

namespace {

std::string read(std::string_view bytes) {
  std::string text = to_utf8(bytes);
  for (auto at = text.find(replacement_character); at != text.npos;
       at = text.find(replacement_character))
    text.replace(at, replacement_character.size(), "?");
  return text;
}

} // namespace

TEST_CASE("malformed bytes become as many U+FFFD as in Java") {
  struct row {
    std::string_view bytes, text;
  };
  for (const auto& [bytes, text] : {
           row{"", ""},
           row{"plain", "plain"},
           row{"gr\xC3\xB6\xC3\x9F"
               "e",
               "größe"},
           row{"\xE4\xB8\xAD\xE6\x96\x87 \xF0\x9F\x98\x80", "中文 😀"},
           row{"\xD6\xD0\xCE\xC4", "????"}, // 中文 in GBK
           row{"a\xE4", "a?"},
           row{"\xE4\xB8", "?"},
           row{"\xE4\xB8z", "?z"},
           row{"\xE4z", "?z"},
           row{"\xF0\x9F\x98", "?"},
           row{"\xF0\x9F\x98z", "?z"},
           row{"\xF0\x9Fz", "?z"},
           row{"\xE0\x80\x80", "???"},
           row{"\xF0\x80\x80\x80", "????"},
           row{"\xF4\x90\x80\x80", "????"},
           row{"\xC0\x80", "??"},
           row{"\xED\xA0\x80", "?"},
           row{"\xED\xA0\xBD\xED\xB8\x80", "??"},
           row{"\xF8\x88\x80\x80\x80", "?????"},
           row{"\x80\xBF\xFF", "???"},
       }) {
    CAPTURE(text);
    CHECK(read(bytes) == text);
    CHECK(is_utf8(bytes) == (text.find('?') == text.npos));
    // The same far behind, where long steps are taken.
    const std::string front = "0123456789abcdef0123456789abcdef中文";
    CHECK(read(front + std::string{bytes}) == front + std::string{text});
    CHECK(utf8_prefix(front + "\xFF" + std::string{bytes}) == front.size());
  }
}

TEST_CASE("code points are written and read back") {
  for (const char32_t code : {0x0U, 0x7FU, 0x80U, 0x7FFU, 0x800U, 0xD7FFU,
                              0xE000U, 0xFFFDU, 0xFFFFU, 0x10000U, 0x10FFFFU}) {
    std::string text;
    append_utf8(text, code);
    const auto back = first_code_point(text);
    CHECK(back.value == code);
    CHECK(back.length == text.size());
  }
  for (const char32_t code : {0xD800U, 0xDFFFU, 0x110000U}) {
    std::string text;
    append_utf8(text, code);
    CHECK(text == replacement_character);
  }
  CHECK(first_code_point("\xFF").length == 0);
  CHECK(is_ascii("0123456789abcdefg"));
  CHECK_FALSE(is_ascii("0123456789abcdefg\x80"));
}

TEST_CASE("the core's own md5 is that of RFC 1321, A.5") {
  CHECK(plain_md5_hex("") == "d41d8cd98f00b204e9800998ecf8427e");
  CHECK(plain_md5_hex("message digest") == "f96b697d7cb7938d525a2f31aaf161d0");
  CHECK(plain_md5_hex("1234567890123456789012345678901234567890123456789012345"
                      "6789012345678901234567890")
        == "57edf4a22be3c955ac49da2e2107b67a");
}
