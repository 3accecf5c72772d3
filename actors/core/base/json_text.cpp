#include "actors/core/base/json_text.hpp"

#include <algorithm>
#include <array>
#include <cstddef>

#include "actors/core/base/utf8.hpp"

namespace muster {

namespace {

/// Per byte: 0 = goes as it is, 'u' = \u00XX, else the letter after '\'.
constexpr auto escapes = [] {
  std::array<char, 256> table{};
  for (std::size_t c = 0; c < 0x20; ++c)
    table[c] = 'u';
  table['\b'] = 'b';
  table['\f'] = 'f';
  table['\n'] = 'n';
  table['\r'] = 'r';
  table['\t'] = 't';
  table['"'] = '"';
  table['\\'] = '\\';
  return table;
}();

/// The bytes that are neither escaped nor part of a multibyte character.
constexpr auto is_plain_byte = [] {
  std::array<bool, 256> out{};
  for (std::size_t byte = 0; byte < 0x80; ++byte)
    out[byte] = escapes[byte] == 0;
  return out;
}();

} // namespace

void append_json_string(std::string& out, std::string_view text) {
  static constexpr char digits[] = "0123456789abcdef";
  const auto begin = out.size();
  out += '"';
  if (std::ranges::all_of(text, [](unsigned char byte) {
        return is_plain_byte[byte];
      })) {
    out += text;
    out += '"';
    return;
  }
  std::size_t plain = 0;
  unsigned all = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    all |= byte;
    const char escape = escapes[byte];
    if (escape == 0)
      continue;
    out.append(text, plain, i - plain);
    plain = i + 1;
    out += '\\';
    out += escape;
    if (escape == 'u') {
      out += "00";
      out += digits[byte >> 4];
      out += digits[byte & 15];
    }
  }
  // What comes in is UTF-8, but other nodes and old data may hold something
  // else, and one such text would make the whole answer unreadable.
  if (all >= 0x80 && !is_utf8(text)) {
    out.resize(begin);
    return append_json_string(out, to_utf8(text));
  }
  out.append(text, plain);
  out += '"';
}

} // namespace muster
