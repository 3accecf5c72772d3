#include "actors/core/base/md5.hpp"

#include <array>
#include <bit>
#include <cmath>
#include <cstdint>
#include <cstring>

#include "actors/core/base/hex.hpp"

namespace muster {

namespace {

using state = std::array<std::uint32_t, 4>;

constexpr std::size_t block_size = 64;
// Built-in arrays, because sanitizer builds would make a call for each access.
constexpr unsigned shifts[4][4]{
    {7, 12, 17, 22}, {5, 9, 14, 20}, {4, 11, 16, 23}, {6, 10, 15, 21}};
constexpr std::size_t word_steps[4]{1, 5, 3, 7};
constexpr std::size_t first_words[4]{0, 1, 5, 0};

/// RFC 1321, section 3.4: the integer part of 2^32 times abs(sin(i)).
std::array<std::uint32_t, 64> make_sines() {
  std::array<std::uint32_t, 64> out{};
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i] = static_cast<std::uint32_t>(
        std::floor(std::abs(std::sin(static_cast<double>(i + 1))) * 0x1p32));
  return out;
}

void add_block(state& s, const char* block) {
  static const auto sine_table = make_sines();
  const auto* const sines = sine_table.data();
  std::uint32_t words[16];
  std::memcpy(words, block, block_size);
  auto a = s[0], b = s[1], c = s[2], d = s[3];
#pragma GCC unroll 64
  for (std::size_t i = 0; i < 64; ++i) {
    const auto round = i / 16;
    const auto mixed = round == 0   ? (b & c) | (~b & d)
                       : round == 1 ? (b & d) | (c & ~d)
                       : round == 2 ? b ^ c ^ d
                                    : c ^ (b | ~d);
    const auto word = words[(first_words[round] + word_steps[round] * i) % 16];
    const auto sum = a + mixed + sines[i] + word;
    const auto shift = shifts[round][i % 4];
    a = d;
    d = c;
    c = b;
    b += (sum << shift) | (sum >> (32 - shift));
  }
  s = {s[0] + a, s[1] + b, s[2] + c, s[3] + d};
}

} // namespace

std::string plain_md5_hex(std::string_view bytes) {
  static_assert(std::endian::native == std::endian::little);
  state s{0x67452301, 0xEFCDAB89, 0x98BADCFE, 0x10325476};
  const std::uint64_t bits = std::uint64_t{bytes.size()} * 8;
  for (; bytes.size() >= block_size; bytes.remove_prefix(block_size))
    add_block(s, bytes.data());
  std::string end{bytes};
  end += '\x80';
  end.resize(end.size() <= block_size - sizeof bits ? block_size
                                                    : 2 * block_size);
  std::memcpy(end.data() + end.size() - sizeof bits, &bits, sizeof bits);
  for (std::size_t at = 0; at < end.size(); at += block_size)
    add_block(s, end.data() + at);
  return to_hex({reinterpret_cast<const char*>(s.data()), sizeof s});
}

} // namespace muster
