#pragma once

#include <algorithm>
#include <string_view>

/// Character rules of HTTP, private to this library.
namespace muster::outbound::syntax {

inline bool has_control(std::string_view text) {
  return std::ranges::any_of(text, [](unsigned char c) {
    return (c < ' ' && c != '\t') || c == 0x7F;
  });
}

/// RFC 9110, 5.6.2.
inline bool is_token(std::string_view text) {
  return !text.empty() && text.find_first_of("\"(),/:;<=>?@[\\]{}") == text.npos
         && std::ranges::all_of(
             text, [](unsigned char c) { return c > ' ' && c < 0x7F; });
}

} // namespace muster::outbound::syntax
