#include "actors/support/sealing/keys.hpp"

#include <algorithm>
#include <array>
#include <sstream>
#include <utility>

#include <unistd.h>

#include <openssl/evp.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/base64.hpp"
#include "actors/core/base/invariant.hpp"
#include "actors/core/base/lines.hpp"
#include "actors/support/crypto/aes_gcm.hpp"
#include "actors/support/sealing/key_service.hpp"

namespace muster::sealing {
namespace {

using crypto::aes_gcm;

constexpr auto key_bytes = aes_gcm::key_bytes;
constexpr std::size_t salt_bytes = 16;
constexpr auto tag_bytes = aes_gcm::tag_bytes;
constexpr std::size_t head_bytes = sealing_key::id_bytes + salt_bytes;
constexpr std::size_t keys_max = 64;
/// Names are logged, so they must be too short to hold a key.
constexpr std::size_t name_bytes_max = 32;

bool is_name(std::string_view text) {
  return !text.empty() && text.size() <= name_bytes_max
         && ascii::is_made_of(text, "-_.");
}

result<std::string> plain_key(std::string_view encoded) {
  if (encoded.ends_with('='))
    encoded.remove_suffix(1);
  auto bytes = decode(base64::plain, encoded);
  if (!bytes || bytes->size() != key_bytes)
    return fail(errc::invalid_argument,
                "a key must be 32 bytes in base64; generate one with "
                "`openssl rand -base64 32`");
  return std::move(*bytes);
}

result<std::string> wrapped_key(std::string_view key_id,
                                std::string_view encoded,
                                const key_unwrapper& unwrap) {
  const bool is_of_module = is_module_key(key_id);
  if (!unwrap)
    return fail(errc::invalid_argument,
                std::string("only config.encryption.key-file can have ")
                    .append(is_of_module ? "module keys" : "aws-kms keys"));
  const auto ciphertext = decode(
      base64::plain, encoded.substr(0, encoded.find_last_not_of('=') + 1));
  // Anything shorter may be a plain key, which must not leave the node.
  if (!ciphertext || ciphertext->size() <= key_bytes)
    return fail(
        errc::invalid_argument,
        is_of_module
            ? "module:MODULE:KEY: must be followed by a wrapped key in "
              "base64"
            : "aws-kms: must be followed by a CiphertextBlob in base64");
  auto bytes = unwrap(key_id, *ciphertext);
  if (bytes && bytes->size() != key_bytes)
    return fail(errc::invalid_argument,
                "the wrapped key has " + std::to_string(bytes->size())
                    + " bytes instead of 32; generate it with the key spec "
                      "AES_256");
  return bytes;
}

result<named_key> parse_key(std::string line, const key_ring& before,
                            const key_unwrapper& unwrap) {
  std::ranges::replace(line, ':', ' ');
  std::string name;
  std::string key;
  std::string more;
  std::istringstream words(line);
  words >> name >> key;
  const bool is_wrapped = key == "aws-kms" || key == "module";
  if (key == "module") {
    std::string module_name;
    std::string key_name;
    words >> module_name >> key_name;
    key.append(":").append(module_name).append(":").append(key_name);
  }
  std::string ciphertext;
  if (is_wrapped)
    words >> ciphertext;
  words >> more;
  if (!is_name(name) || key.empty() || !more.empty())
    return fail(
        errc::invalid_argument,
        "expected NAME: KEY, with a name of 1 to 32 of a-z A-Z 0-9 - _ .");
  auto bytes =
      is_wrapped ? wrapped_key(key, ciphertext, unwrap) : plain_key(key);
  MUSTER_TRY(bytes);
  for (const auto& other : before)
    if (other.name == name || other.bytes == *bytes)
      return fail(errc::invalid_argument,
                  "repeats the name or the key of " + other.name);
  if (before.size() == keys_max)
    return fail(errc::invalid_argument,
                "more than " + std::to_string(keys_max) + " keys");
  return named_key{std::move(name), std::move(*bytes)};
}

std::string derive(const named_key& from, std::string purpose,
                   std::string_view salt) {
  return crypto::hmac(EVP_sha256(), from.bytes, purpose.append(salt));
}

/// The cipher for one value, with a key of its own.
aes_gcm value_cipher(aes_gcm::direction way, std::string_view key,
                     std::string_view salt, std::string_view place) {
  // Looking it up takes longer than sealing a row.
  static const auto* const sha = EVP_MD_fetch(nullptr, "SHA256", nullptr);
  std::array<char, key_bytes + salt_bytes> both{};
  key.copy(both.data(), key_bytes);
  salt.copy(both.data() + key_bytes, salt_bytes);
  std::array<char, key_bytes> value_key{};
  const int status =
      EVP_Digest(both.data(), both.size(),
                 reinterpret_cast<unsigned char*>(value_key.data()), nullptr,
                 sha, nullptr);
  MUSTER_INVARIANT(status == 1, "OpenSSL has SHA-256");
  const auto nonce = salt.substr(0, aes_gcm::nonce_bytes);
  return {way, {value_key.data(), key_bytes}, nonce, place};
}

} // namespace

result<key_ring> parse_key_ring(std::string_view text,
                                const key_unwrapper& unwrap) {
  key_ring out;
  for (int number = 1; !text.empty(); ++number) {
    const std::string line(take_text_line(text));
    const auto said = line.substr(0, line.find('#'));
    if (said.find_first_not_of(" \t\r") == std::string::npos)
      continue;
    auto key = parse_key(said, out, unwrap);
    if (!key)
      return fail(key.error().code, "line " + std::to_string(number) + ": "
                                        + key.error().message);
    out.push_back(std::move(*key));
  }
  if (out.empty())
    return fail(errc::invalid_argument, "has no key; add a line NAME: KEY");
  return out;
}

std::string generate_salt() {
  std::string out(salt_bytes, '\0');
  // OpenSSL's generator would keep state in RocksDB's threads, which outlive
  // OpenSSL.
  const int status = ::getentropy(out.data(), out.size());
  MUSTER_INVARIANT(status == 0, "the system has random bytes");
  return out;
}

sealing_key::sealing_key(const named_key& from, std::string_view directory_salt)
    : name_(from.name),
      id_(derive(from, "muster key id", directory_salt).substr(0, id_bytes)),
      secret_(derive(from, "muster values", directory_salt)) {}

void sealing_key::seal(std::string& out, std::string_view place,
                       std::string_view value) const {
  const auto salt = generate_salt();
  out.assign(id_).append(salt).resize(head_bytes + value.size() + tag_bytes);
  value_cipher(aes_gcm::encryption, secret_, salt, place)
      .encrypt(value, out.data() + head_bytes);
}

bool sealing_key::open(std::string& out, std::string_view place,
                       std::string_view sealed) const {
  if (sealed.size() < head_bytes + tag_bytes || !sealed.starts_with(id_))
    return false;
  out.resize(sealed.size() - head_bytes - tag_bytes);
  const auto salt = sealed.substr(id_bytes, salt_bytes);
  return value_cipher(aes_gcm::decryption, secret_, salt, place)
      .decrypt(sealed.substr(head_bytes), out.data());
}

} // namespace muster::sealing
