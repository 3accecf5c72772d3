#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

namespace muster::dns {

/// Over TCP each message follows its length (RFC 1035, 4.2.2).
using length_bytes = std::array<unsigned char, 2>;

inline std::size_t read_length(const length_bytes& from) noexcept {
  return std::size_t{from[0]} << 8 | from[1];
}

/// `message` must have at most `message_bytes_max` bytes.
inline std::string with_length(std::string_view message) {
  std::string out;
  out.reserve(message.size() + 2);
  out += static_cast<char>(message.size() >> 8);
  out += static_cast<char>(message.size());
  out += message;
  return out;
}

} // namespace muster::dns
