#include "actors/core/base/utf8.hpp"

#include <bit>
#include <cstdint>
#include <cstring>

namespace muster {

namespace {

static_assert(std::endian::native == std::endian::little,
              "the words below are compared as they lie in memory");

unsigned byte_at(std::string_view text, std::size_t i) noexcept {
  return static_cast<unsigned char>(text[i]);
}

/// Whether there is a continuation byte at `i`.
bool continues(std::string_view text, std::size_t i) noexcept {
  return i < text.size() && (byte_at(text, i) & 0xC0) == 0x80;
}

/// Whether the second byte of a three- or four-byte sequence is valid. Other
/// values would be overlong or above U+10FFFF. Surrogates are accepted.
bool second_fits(std::string_view text) noexcept {
  const auto second = byte_at(text, 1);
  switch (byte_at(text, 0)) {
  case 0xE0:
    return second >= 0xA0;
  case 0xF0:
    return second >= 0x90;
  case 0xF4:
    return second < 0x90;
  default:
    return true;
  }
}

/// The length of the well-formed sequence at the start, or 0 if there is none.
std::size_t sequence_length(std::string_view text) noexcept {
  const auto first = byte_at(text, 0);
  if (first < 0x80)
    return 1;
  if (first < 0xC2 || first > 0xF4 || !continues(text, 1))
    return 0;
  if (first < 0xE0)
    return 2;
  if (!second_fits(text) || !continues(text, 2))
    return 0;
  if (first < 0xF0)
    return first == 0xED && byte_at(text, 1) >= 0xA0 ? 0 : 3;
  return continues(text, 3) ? 4 : 0;
}

/// The number of invalid leading bytes that Java replaces together: the longest
/// prefix that could have begun a valid sequence. A surrogate counts as one
/// unit.
std::size_t malformed_length(std::string_view text) noexcept {
  const auto first = byte_at(text, 0);
  if (first < 0xE0 || first > 0xF4 || !continues(text, 1) || !second_fits(text))
    return 1;
  return continues(text, 2) ? 3 : 2;
}

/// Counts leading bytes below 0x80 in steps of 16, so up to 15 more may follow.
std::size_t ascii_steps(std::string_view text) noexcept {
  std::size_t done = 0;
  std::uint64_t words[2];
  for (; text.size() - done >= sizeof words; done += sizeof words) {
    std::memcpy(words, text.data() + done, sizeof words);
    if (((words[0] | words[1]) & 0x8080808080808080ULL) != 0)
      break;
  }
  return done;
}

/// Counts the leading bytes that form three-byte characters with no restriction
/// on the second byte: Chinese, Japanese and most others.
std::size_t plain_triples(std::string_view text) noexcept {
  std::size_t done = 0;
  for (; text.size() - done >= 4; done += 3) {
    std::uint32_t word = 0;
    std::memcpy(&word, text.data() + done, sizeof word);
    const auto first = word & 0xFF;
    if ((word & 0xC0C0F0) != 0x8080E0 || first == 0xE0 || first == 0xED)
      break;
  }
  return done;
}

} // namespace

bool is_ascii(std::string_view text) noexcept {
  text.remove_prefix(ascii_steps(text));
  unsigned all = 0;
  for (const char c : text)
    all |= static_cast<unsigned char>(c);
  return all < 0x80;
}

std::size_t utf8_prefix(std::string_view text) noexcept {
  auto rest = text;
  while (!rest.empty()) {
    // Text in other scripts has few ASCII runs, so look for a run only where
    // one starts.
    if (byte_at(rest, 0) < 0x80)
      rest.remove_prefix(ascii_steps(rest));
    while (!rest.empty() && byte_at(rest, 0) < 0x80)
      rest.remove_prefix(1);
    rest.remove_prefix(plain_triples(rest));
    if (rest.empty() || byte_at(rest, 0) < 0x80)
      continue;
    const auto length = sequence_length(rest);
    if (length == 0)
      break;
    rest.remove_prefix(length);
  }
  return text.size() - rest.size();
}

std::string to_utf8(std::string_view text) {
  std::string out;
  out.reserve(text.size() + 2 * replacement_character.size());
  for (;;) {
    const auto good = utf8_prefix(text);
    out += text.substr(0, good);
    text.remove_prefix(good);
    if (text.empty())
      return out;
    out += replacement_character;
    text.remove_prefix(malformed_length(text));
  }
}

void append_utf8(std::string& out, char32_t code) {
  const auto put = [&out](char32_t byte) {
    out += static_cast<char>(static_cast<unsigned char>(byte));
  };
  const auto tail = [&](unsigned shift) { put(0x80 | (code >> shift & 0x3F)); };
  if (code > 0x10FFFF || (code >= 0xD800 && code < 0xE000)) {
    out += replacement_character;
  } else if (code < 0x80) {
    put(code);
  } else if (code < 0x800) {
    put(0xC0 | code >> 6);
    tail(0);
  } else if (code < 0x10000) {
    put(0xE0 | code >> 12);
    tail(6);
    tail(0);
  } else {
    put(0xF0 | code >> 18);
    tail(12);
    tail(6);
    tail(0);
  }
}

code_point first_code_point(std::string_view text) noexcept {
  const auto length = sequence_length(text);
  if (length <= 1)
    return {length == 0 ? char32_t{0} : char32_t{byte_at(text, 0)}, length};
  auto value = static_cast<char32_t>(byte_at(text, 0) & (0x7FU >> length));
  for (std::size_t i = 1; i < length; ++i)
    value = value << 6 | static_cast<char32_t>(byte_at(text, i) & 0x3F);
  return {value, length};
}

} // namespace muster
