// The shared cryptographic primitives.
#include <doctest/doctest.h>

#include "actors/core/base/hex.hpp"
#include "actors/support/crypto/aes_gcm.hpp"

TEST_CASE("AES-GCM matches test case 14 of its specification") {
  using muster::crypto::aes_gcm;
  const std::string key(32, '\0'), nonce(12, '\0'), plain(16, '\0');
  std::string sealed(32, 'x'), opened(16, 'x');
  aes_gcm(aes_gcm::encryption, key, nonce, "").encrypt(plain, sealed.data());
  CHECK(muster::to_hex(sealed)
        == "cea7403d4d606b6e074ec5d3baf39d18d0d1c8a799996bf0265b98b5d48ab919");
  CHECK(aes_gcm(aes_gcm::decryption, key, nonce, "")
            .decrypt(sealed, opened.data()));
  CHECK(opened == plain);
  CHECK_FALSE(aes_gcm(aes_gcm::decryption, key, nonce, "other")
                  .decrypt(sealed, opened.data()));
}
