#pragma once

#include <array>
#include <memory>
#include <string_view>

#include "actors/support/crypto/primitives.hpp"

namespace muster::crypto {

/// Encrypts or decrypts one message with AES-256-GCM.
class aes_gcm {
public:
  static constexpr std::size_t key_bytes = 32;
  static constexpr std::size_t nonce_bytes = 12;
  static constexpr std::size_t tag_bytes = 16;

  enum direction { decryption = 0, encryption = 1 };

  /// `associated_data` is authenticated, but is not part of the message.
  aes_gcm(direction way, std::string_view key, std::string_view nonce,
          std::string_view associated_data) {
    // Looking it up takes longer than encrypting a row.
    static const auto* const aes =
        EVP_CIPHER_fetch(nullptr, "AES-256-GCM", nullptr);
    MUSTER_INVARIANT(key.size() == key_bytes && nonce.size() == nonce_bytes,
                     "keys have 32 bytes, and nonces 12");
    require(context_ && aes ? 1 : 0);
    require(EVP_CipherInit_ex2(context_.get(), aes, bytes_of(key),
                               bytes_of(nonce), way, nullptr));
    update(associated_data, nullptr);
  }

  /// Writes the ciphertext and its tag: `plain.size() + tag_bytes` bytes.
  void encrypt(std::string_view plain, char* to) {
    update(plain, to);
    require(finish());
    require(EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_GCM_GET_TAG, tag_bytes,
                                to + plain.size()));
  }

  /// `sealed` has at least `tag_bytes`, and the output is shorter by as many.
  /// Returns false if authentication fails.
  [[nodiscard]] bool decrypt(std::string_view sealed, char* to) {
    const auto size = sealed.size() - tag_bytes;
    std::array<char, tag_bytes> tag{};
    sealed.copy(tag.data(), tag_bytes, size);
    update(sealed.substr(0, size), to);
    require(EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_GCM_SET_TAG, tag_bytes,
                                tag.data()));
    return finish() == 1;
  }

private:
  static void require(int status) {
    MUSTER_INVARIANT(status == 1, "OpenSSL has AES-256-GCM");
  }

  void update(std::string_view from, char* to) {
    int written = 0;
    if (!from.empty())
      require(EVP_CipherUpdate(context_.get(),
                               reinterpret_cast<unsigned char*>(to), &written,
                               bytes_of(from), static_cast<int>(from.size())));
  }

  int finish() {
    int written = 0;
    return EVP_CipherFinal_ex(context_.get(), nullptr, &written);
  }

  std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context_{
      EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free};
};

} // namespace muster::crypto
