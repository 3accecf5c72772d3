#include "actors/support/accounts/password_memory.hpp"

#include <string>

#include <openssl/crypto.h>
#include <openssl/sha.h>

#include "actors/support/accounts/random.hpp"

namespace muster::accounts {

password_digester::password_digester() {
  fill_random(salt_);
}

password_digest password_digester::operator()(std::string_view user,
                                              log_index credentials,
                                              std::string_view password) const {
  // The length prefix marks where the name ends.
  std::string text(salt_.begin(), salt_.end());
  text += std::to_string(credentials.value) + ':' + std::to_string(user.size())
          + ':';
  text.reserve(text.size() + user.size() + password.size());
  text += user;
  text += password;
  password_digest out{};
  static_assert(sizeof out == SHA256_DIGEST_LENGTH);
  SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(),
         reinterpret_cast<unsigned char*>(out.data()));
  OPENSSL_cleanse(text.data(), text.size());
  return out;
}

} // namespace muster::accounts
