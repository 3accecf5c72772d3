#include "actors/support/accounts/passwords.hpp"

#include <algorithm>
#include <array>
#include <bitset>
#include <memory>
#include <optional>

#include <crypt.h>
#include <openssl/crypto.h>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/invariant.hpp"
#include "actors/support/accounts/random.hpp"

namespace muster::accounts {

namespace {

/// `$2a$10$`, 22 characters of salt, 31 of the hash itself.
constexpr std::size_t hash_size = 60;
constexpr std::size_t digest_size = 31;

/// Omits characters that look alike: 0 O o, 1 I l.
constexpr std::string_view drawn_letters =
    "abcdefghijkmnpqrstuvwxyzABCDEFGHJKLMNPQRSTUVWXYZ23456789_.";

std::string beginning(int cost) {
  return (cost < 10 ? "$2a$0" : "$2a$") + std::to_string(cost) + '$';
}

bool is_bcrypt(std::string_view hash) {
  if (hash.size() != hash_size || !hash.starts_with("$2") || hash[3] != '$'
      || !ascii::is_digit(hash[4]) || !ascii::is_digit(hash[5])
      || hash[6] != '$')
    return false;
  const int cost = (hash[4] - '0') * 10 + (hash[5] - '0');
  return (hash[2] == 'a' || hash[2] == 'b' || hash[2] == 'y') && cost >= 4
         && cost <= bcrypt_cost_max && ascii::is_made_of(hash.substr(7), "./");
}

/// Hashes a password with the salt and cost at the start of `like`.
std::optional<std::string> hash_as(const std::string& password,
                                   const std::string& like) {
  const auto room = std::make_unique<crypt_data>(); // 32 KiB
  const char* made =
      crypt_rn(password.c_str(), like.c_str(), room.get(), sizeof(crypt_data));
  return made == nullptr ? std::nullopt : std::optional<std::string>(made);
}

/// Checks that bcrypt would use the whole password.
result<void> check_bytes(std::string_view password) {
  if (password.empty())
    return fail(errc::invalid_argument, "the password is empty");
  if (password.size() > password_bytes_max)
    return fail(errc::invalid_argument, "the password is longer than "
                                            + std::to_string(password_bytes_max)
                                            + " bytes");
  if (password.find('\0') != password.npos)
    return fail(errc::invalid_argument, "the password contains a NUL byte");
  return {};
}

/// Lower case, upper case, digits, everything else.
std::bitset<4> classes(std::string_view password) {
  std::bitset<4> found;
  for (const char c : password)
    found.set(c >= 'a' && c <= 'z'   ? 0
              : c >= 'A' && c <= 'Z' ? 1
              : ascii::is_digit(c)   ? 2
                                     : 3);
  return found;
}

} // namespace

result<std::string> hash_password(const std::string& password, int cost) {
  MUSTER_INVARIANT(cost >= 4 && cost <= bcrypt_cost_max, "bcrypt has the cost");
  MUSTER_TRY(check_bytes(password));
  const auto entropy = random_bytes(16);
  std::array<char, CRYPT_GENSALT_OUTPUT_SIZE> salt{};
  const char* made =
      crypt_gensalt_rn("$2a$", static_cast<unsigned long>(cost), entropy.data(),
                       static_cast<int>(entropy.size()), salt.data(),
                       static_cast<int>(salt.size()));
  MUSTER_INVARIANT(made != nullptr, "libcrypt knows bcrypt");
  auto hash = hash_as(password, made);
  MUSTER_INVARIANT(hash && is_bcrypt(*hash), "bcrypt takes any password");
  return std::move(*hash);
}

bool verify_password(const std::string& password, const std::string& hash,
                     int dummy_hash_cost) {
  const bool is_somebodys = is_bcrypt(hash);
  const bool is_whole = check_bytes(password).has_value();
  const auto& like = is_somebodys ? hash
                                  : beginning(dummy_hash_cost)
                                        + std::string(hash_size - 7, '.');
  const auto made = hash_as(password, like);
  // The prefix and salt come from `like`, so only the digest is compared.
  return made && made->size() == hash_size
         && CRYPTO_memcmp(made->data() + hash_size - digest_size,
                          like.data() + hash_size - digest_size, digest_size)
                == 0
         && is_somebodys && is_whole;
}

result<void> check_password(std::string_view password,
                            const password_policy& policy) {
  MUSTER_TRY(check_bytes(password));
  const auto length = std::ranges::count_if(password, [](char c) {
    return (static_cast<unsigned char>(c) & 0xC0U) != 0x80U; // a lead byte
  });
  if (static_cast<std::size_t>(length) < policy.length_min)
    return fail(errc::invalid_argument, "the password has fewer than "
                                            + std::to_string(policy.length_min)
                                            + " characters");
  if (static_cast<int>(classes(password).count()) < policy.classes_min)
    return fail(errc::invalid_argument,
                "the password must contain at least "
                    + std::to_string(policy.classes_min)
                    + " of these: lower case letters, upper case letters, "
                      "digits, other characters");
  return {};
}

std::string generate_password(std::size_t length) {
  std::string out;
  do
    out = random_letters(drawn_letters, std::max<std::size_t>(length, 8));
  while (!classes(out).all());
  return out;
}

} // namespace muster::accounts
