#include "actors/support/sealing/archive_parts.hpp"

#include <cstddef>
#include <utility>

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/evp.h>
#include <openssl/pem.h>

#include "actors/core/base/crc32c.hpp"
#include "actors/core/base/invariant.hpp"
#include "actors/core/model/table.hpp"
#include "actors/support/crypto/aes_gcm.hpp"

namespace muster::sealing {

namespace {

using crypto::aes_gcm;
using bio_ptr = std::unique_ptr<BIO, decltype(&BIO_free)>;

constexpr std::size_t number_bytes = 8;
constexpr std::size_t label_bytes = 5 * number_bytes;
/// The label and the sender's public key, which the tag also covers.
constexpr std::size_t header_bytes = label_bytes + public_key::size;

unsigned char* writable_bytes(std::string& text) {
  return reinterpret_cast<unsigned char*>(text.data());
}

/// Each part has a sender's key of its own, so no cipher key is used twice and
/// the nonce is fixed.
aes_gcm part_cipher(aes_gcm::direction direction, std::string_view secret,
                    const public_key& recipient, std::string_view header) {
  const auto context = "muster archive part"
                       + std::string(header.substr(label_bytes))
                       + recipient.bytes;
  const std::string nonce(aes_gcm::nonce_bytes, '\0');
  return {direction, crypto::hmac(EVP_sha256(), context, secret), nonce,
          header};
}

/// A password manager or an editor may have joined or indented the lines.
std::string restore_lines(std::string_view text) {
  const std::string first_line = "-----BEGIN PRIVATE KEY-----";
  const std::string last_line = "-----END PRIVATE KEY-----";
  const auto begin = text.find(first_line);
  if (begin == std::string_view::npos)
    return std::string(text);
  text.remove_prefix(begin + first_line.size());
  std::string body(text.substr(0, text.find(last_line)));
  std::erase_if(body, [](char letter) { return letter <= ' '; });
  return first_line + '\n' + body + '\n' + last_line + '\n';
}

std::unexpected<error> damaged_part() {
  return fail(errc::data_loss, "an encrypted part is damaged");
}

} // namespace

result<std::string> seal_part(const public_key& recipient,
                              const part_label& label, std::string_view part) {
  const auto sender = private_key::generate();
  const auto secret = sender.shared_secret(recipient.bytes);
  MUSTER_TRY(secret);
  auto sealed = key_codec::encode(label.partition, label.number,
                                  static_cast<std::uint64_t>(label.is_last),
                                  label.rows, label.bytes)
                + sender.public_part().bytes;
  auto cipher = part_cipher(aes_gcm::encryption, *secret, recipient, sealed);
  sealed.reserve(header_bytes + part.size() + aes_gcm::tag_bytes
                 + number_bytes);
  sealed.resize(header_bytes + part.size() + aes_gcm::tag_bytes);
  cipher.encrypt(part, sealed.data() + header_bytes);
  key_codec::append(sealed, std::uint64_t{crc32c(sealed, 0)});
  return sealed;
}

result<part_label> label_of(std::string_view sealed) {
  if (sealed.size() < header_bytes + aes_gcm::tag_bytes + number_bytes)
    return damaged_part();
  const auto checked = sealed.substr(0, sealed.size() - number_bytes);
  part_label label;
  std::uint64_t is_last = 0;
  if (sealed.substr(checked.size())
          != key_codec::encode(std::uint64_t{crc32c(checked, 0)})
      || !key_codec::decode(sealed.substr(0, label_bytes), label.partition,
                            label.number, is_last, label.rows, label.bytes))
    return damaged_part();
  label.is_last = is_last != 0;
  return label;
}

private_key::private_key(EVP_PKEY* owned) : key_(owned, &EVP_PKEY_free) {}

private_key private_key::generate() {
  auto* const generated = EVP_PKEY_Q_keygen(nullptr, nullptr, "X25519");
  MUSTER_INVARIANT(generated != nullptr, "OpenSSL has X25519");
  return private_key(generated);
}

result<private_key> private_key::parse(std::string_view saved_text) {
  const auto pem = restore_lines(saved_text);
  const bio_ptr input(BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size())),
                      &BIO_free);
  // Without a callback, OpenSSL would ask for a passphrase on the terminal.
  const auto no_passphrase = [](char*, int, int, void*) { return -1; };
  private_key parsed(
      PEM_read_bio_PrivateKey(input.get(), nullptr, no_passphrase, nullptr));
  ERR_clear_error();
  if (!parsed.key_ || EVP_PKEY_is_a(parsed.key_.get(), "X25519") != 1)
    return fail(errc::invalid_argument,
                "has no X25519 private key in PEM without a passphrase");
  return parsed;
}

std::string private_key::pem() const {
  const bio_ptr output(BIO_new(BIO_s_mem()), &BIO_free);
  const int status = PEM_write_bio_PrivateKey(output.get(), key_.get(), nullptr,
                                              nullptr, 0, nullptr, nullptr);
  MUSTER_INVARIANT(status == 1, "OpenSSL writes X25519 keys");
  std::string text(BIO_ctrl_pending(output.get()), '\0');
  BIO_read(output.get(), text.data(), static_cast<int>(text.size()));
  return text;
}

public_key private_key::public_part() const {
  auto size = public_key::size;
  public_key derived{std::string(size, '\0')};
  const int status = EVP_PKEY_get_raw_public_key(
      key_.get(), writable_bytes(derived.bytes), &size);
  MUSTER_INVARIANT(status == 1, "an X25519 key has a public part");
  return derived;
}

result<std::string>
private_key::shared_secret(std::string_view peer_bytes) const {
  const std::unique_ptr<EVP_PKEY, decltype(&EVP_PKEY_free)> peer(
      EVP_PKEY_new_raw_public_key(EVP_PKEY_X25519, nullptr,
                                  crypto::bytes_of(peer_bytes),
                                  peer_bytes.size()),
      &EVP_PKEY_free);
  const std::unique_ptr<EVP_PKEY_CTX, decltype(&EVP_PKEY_CTX_free)> exchange(
      EVP_PKEY_CTX_new(key_.get(), nullptr), &EVP_PKEY_CTX_free);
  auto size = public_key::size;
  std::string secret(size, '\0');
  if (peer && exchange && EVP_PKEY_derive_init(exchange.get()) == 1
      && EVP_PKEY_derive_set_peer(exchange.get(), peer.get()) == 1
      && EVP_PKEY_derive(exchange.get(), writable_bytes(secret), &size) == 1)
    return secret;
  ERR_clear_error();
  return fail(errc::failed_precondition,
              "the public key belongs to no private key");
}

result<std::string> private_key::open_part(std::string_view sealed) const {
  MUSTER_TRY(label_of(sealed));
  const auto header = sealed.substr(0, header_bytes);
  const auto body =
      sealed.substr(header_bytes, sealed.size() - header_bytes - number_bytes);
  const auto secret = shared_secret(header.substr(label_bytes));
  std::string part(body.size() - aes_gcm::tag_bytes, '\0');
  if (!secret
      || !part_cipher(aes_gcm::decryption, *secret, public_part(), header)
              .decrypt(body, part.data()))
    return damaged_part();
  return part;
}

} // namespace muster::sealing
