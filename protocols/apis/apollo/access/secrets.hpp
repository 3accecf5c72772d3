#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include <openssl/crypto.h>
#include <openssl/sha.h>

#include "actors/support/accounts/random.hpp"
#include "actors/support/accounts/sha256.hpp"

/// Helpers for generating and comparing tokens.
namespace muster::apollo {

/// The timing reveals neither the position of a difference nor the lengths.
inline bool is_same_secret(std::string_view a, std::string_view b) {
  return CRYPTO_memcmp(accounts::sha256(a).data(), accounts::sha256(b).data(),
                       SHA256_DIGEST_LENGTH)
         == 0;
}

/// Returns `count` cryptographically random characters from `letters`.
inline std::string random_letters(std::string_view letters, std::size_t count) {
  std::string out;
  const auto even = 256 / letters.size() * letters.size();
  while (out.size() < count) {
    std::array<unsigned char, 64> bytes{};
    accounts::fill_random(bytes);
    for (const auto one : bytes)
      if (one < even && out.size() < count)
        out += letters[one % letters.size()];
  }
  return out;
}

} // namespace muster::apollo
