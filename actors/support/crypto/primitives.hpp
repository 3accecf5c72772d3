#pragma once

#include <array>
#include <string>
#include <string_view>

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "actors/core/base/invariant.hpp"

/// OpenSSL's primitives for byte strings. They can run on any thread.
namespace muster::crypto {

inline const unsigned char* bytes_of(std::string_view text) noexcept {
  return reinterpret_cast<const unsigned char*>(text.data());
}

/// The timing reveals the lengths, but not the position of a difference.
inline bool constant_time_equal(std::string_view a,
                                std::string_view b) noexcept {
  return a.size() == b.size()
         && CRYPTO_memcmp(a.data(), b.data(), a.size()) == 0;
}

/// Returns raw bytes.
inline std::string hmac(const EVP_MD* digest, std::string_view key,
                        std::string_view text) {
  std::array<unsigned char, EVP_MAX_MD_SIZE> out{};
  unsigned size = 0;
  const auto* done = HMAC(digest, key.data(), static_cast<int>(key.size()),
                          bytes_of(text), text.size(), out.data(), &size);
  MUSTER_INVARIANT(done != nullptr, "OpenSSL has HMAC");
  return {out.begin(), out.begin() + size};
}

} // namespace muster::crypto
