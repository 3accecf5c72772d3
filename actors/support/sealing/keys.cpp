#include "actors/support/sealing/keys.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <sstream>
#include <utility>

#include <unistd.h>

#include <openssl/evp.h>
#include <openssl/hmac.h>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/invariant.hpp"
#include "actors/core/base/lines.hpp"

namespace muster::sealing {
namespace {

constexpr std::size_t key_bytes = 32;
constexpr std::size_t salt_bytes = 16;
constexpr std::size_t tag_bytes = 16;
constexpr std::size_t head_bytes = sealing_key::id_bytes + salt_bytes;
constexpr std::size_t keys_max = 64;
/// Names are logged, so they must be too short to hold a key.
constexpr std::size_t name_bytes_max = 32;

bool is_name(std::string_view text) {
  return !text.empty() && text.size() <= name_bytes_max
         && std::ranges::all_of(text, [](char c) {
              return c == '.' || is_letter(base64::url, c);
            });
}

result<named_key> parse_key(std::string line, const key_ring& before) {
  std::ranges::replace(line, ':', ' ');
  std::string name;
  std::string key;
  std::string more;
  std::istringstream(line) >> name >> key >> more;
  if (!is_name(name) || key.empty() || !more.empty())
    return fail(
        errc::invalid_argument,
        "expected NAME: KEY, with a name of 1 to 32 of a-z A-Z 0-9 - _ .");
  if (key.ends_with('='))
    key.pop_back();
  auto bytes = decode(base64::plain, key);
  if (!bytes || bytes->size() != key_bytes)
    return fail(errc::invalid_argument,
                "a key must be 32 bytes in base64; generate one with "
                "`openssl rand -base64 32`");
  for (const auto& other : before)
    if (other.name == name || other.bytes == *bytes)
      return fail(errc::invalid_argument,
                  "repeats the name or the key of " + other.name);
  if (before.size() == keys_max)
    return fail(errc::invalid_argument,
                "more than " + std::to_string(keys_max) + " keys");
  return named_key{std::move(name), std::move(*bytes)};
}

const unsigned char* raw(const char* bytes) {
  return reinterpret_cast<const unsigned char*>(bytes);
}

unsigned char* raw(char* bytes) {
  return reinterpret_cast<unsigned char*>(bytes);
}

std::string derive(const named_key& from, std::string purpose,
                   std::string_view salt) {
  purpose += salt;
  std::string out(key_bytes, '\0');
  const auto* done =
      HMAC(EVP_sha256(), from.bytes.data(), static_cast<int>(from.bytes.size()),
           raw(purpose.data()), purpose.size(), raw(out.data()), nullptr);
  MUSTER_INVARIANT(done != nullptr, "OpenSSL has HMAC");
  return out;
}

/// AES-256-GCM for one value.
class value_cipher {
public:
  enum direction { opening = 0, sealing = 1 };

  value_cipher(direction way, std::string_view key, std::string_view salt) {
    // Looking them up takes longer than sealing a row.
    static const auto* const sha = EVP_MD_fetch(nullptr, "SHA256", nullptr);
    static const auto* const aes =
        EVP_CIPHER_fetch(nullptr, "AES-256-GCM", nullptr);
    std::array<char, key_bytes + salt_bytes> both{};
    key.copy(both.data(), key_bytes);
    salt.copy(both.data() + key_bytes, salt_bytes);
    std::array<unsigned char, key_bytes> own{};
    require(context_ && sha && aes ? 1 : 0);
    require(EVP_Digest(both.data(), both.size(), own.data(), nullptr, sha,
                       nullptr));
    // The nonce is the beginning of the salt.
    require(EVP_CipherInit_ex2(context_.get(), aes, own.data(),
                               raw(salt.data()), way, nullptr));
  }

  void bind_to(std::string_view place) { convert(place, nullptr); }

  void convert(std::string_view from, char* to) {
    int written = 0;
    if (!from.empty())
      require(EVP_CipherUpdate(context_.get(), raw(to), &written,
                               raw(from.data()),
                               static_cast<int>(from.size())));
  }

  void write_tag(char* to) {
    require(finish());
    require(EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_GCM_GET_TAG, tag_bytes,
                                to));
  }

  bool has_tag(std::string_view stored) {
    std::array<char, tag_bytes> tag{};
    stored.copy(tag.data(), tag.size());
    require(EVP_CIPHER_CTX_ctrl(context_.get(), EVP_CTRL_GCM_SET_TAG, tag_bytes,
                                tag.data()));
    return finish() == 1;
  }

private:
  static void require(int status) {
    MUSTER_INVARIANT(status == 1, "OpenSSL has SHA-256 and AES-256-GCM");
  }

  int finish() {
    int written = 0;
    return EVP_CipherFinal_ex(context_.get(), nullptr, &written);
  }

  std::unique_ptr<EVP_CIPHER_CTX, void (*)(EVP_CIPHER_CTX*)> context_{
      EVP_CIPHER_CTX_new(), &EVP_CIPHER_CTX_free};
};

} // namespace

result<key_ring> parse_key_ring(std::string_view text) {
  key_ring out;
  for (int number = 1; !text.empty(); ++number) {
    const std::string line(take_text_line(text));
    const auto said = line.substr(0, line.find('#'));
    if (said.find_first_not_of(" \t\r") == std::string::npos)
      continue;
    auto key = parse_key(said, out);
    if (!key)
      return fail(errc::invalid_argument, "line " + std::to_string(number)
                                              + ": " + key.error().message);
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
  value_cipher cipher(value_cipher::sealing, secret_, salt);
  cipher.bind_to(place);
  cipher.convert(value, out.data() + head_bytes);
  cipher.write_tag(out.data() + head_bytes + value.size());
}

bool sealing_key::open(std::string& out, std::string_view place,
                       std::string_view sealed) const {
  if (sealed.size() < head_bytes + tag_bytes || !sealed.starts_with(id_))
    return false;
  out.resize(sealed.size() - head_bytes - tag_bytes);
  value_cipher cipher(value_cipher::opening, secret_,
                      sealed.substr(id_bytes, salt_bytes));
  cipher.bind_to(place);
  cipher.convert(sealed.substr(head_bytes, out.size()), out.data());
  return cipher.has_tag(sealed.substr(head_bytes + out.size()));
}

} // namespace muster::sealing
