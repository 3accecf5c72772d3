#pragma once

#include <string>
#include <string_view>

#include <openssl/sha.h>

#include "actors/core/base/hex.hpp"

/// SHA-256 digests. These pure functions can run on any thread.
namespace muster::accounts {

/// Returns 32 raw bytes.
inline std::string sha256(std::string_view bytes) {
  std::string out(SHA256_DIGEST_LENGTH, '\0');
  SHA256(reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
         reinterpret_cast<unsigned char*>(out.data()));
  return out;
}

/// Returns 64 lower-case hex digits.
inline std::string sha256_hex(std::string_view bytes) {
  return to_hex(sha256(bytes));
}

} // namespace muster::accounts
