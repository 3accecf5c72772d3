#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "actors/core/base/result.hpp"

/// Hashes, validates and generates passwords. All functions can be called on
/// any thread, and no message that they return contains a password.
namespace muster::accounts {

/// Bcrypt ignores further bytes, so longer passwords could collide.
inline constexpr std::size_t password_bytes_max = 72;

/// Each step doubles the hashing time. 10, as in Nacos, takes about 50 ms.
inline constexpr int bcrypt_cost = 10;
/// An imported hash with a higher cost would take seconds, so it never matches.
inline constexpr int bcrypt_cost_max = 15;

/// Returns the hash to store (`$2a$…`), which Nacos can also read. It blocks
/// for a time that depends on `cost`, so do not call it on an actor's thread.
/// Fails with `invalid_argument` if the password is empty, too long or contains
/// a NUL byte.
result<std::string> hash_password(const std::string& password,
                                  int cost = bcrypt_cost);

/// Whether the password matches `hash` (`$2a$`, `$2b$`, `$2y$`). It also
/// blocks. An empty hash, for a missing user or password, never matches but
/// takes as long as a hash of `dummy_hash_cost`, so timing does not reveal
/// which users exist.
bool verify_password(const std::string& password, const std::string& hash,
                     int dummy_hash_cost = bcrypt_cost);

/// Requirements for a new password. Passwords set elsewhere are not checked.
struct password_policy {
  std::size_t length_min = 8; ///< characters
  /// The classes are lower case, upper case, digits and everything else.
  int classes_min = 3;
};

/// Fails with `invalid_argument` if the password violates the policy or bcrypt
/// cannot process it. The message gives the reason.
result<void> check_password(std::string_view password,
                            const password_policy& policy);

/// Generates a password of at least 8 characters with all four classes. Its
/// characters are unambiguous and need no escaping in a URL, a shell or JSON.
std::string generate_password(std::size_t length = 16);

} // namespace muster::accounts
