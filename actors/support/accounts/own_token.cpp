#include "actors/support/accounts/own_token.hpp"

#include "actors/support/accounts/random.hpp"
#include "actors/support/crypto/primitives.hpp"

namespace muster::accounts {

const std::string& own_token() {
  static const auto token = random_letters("0123456789abcdef", 64);
  return token;
}

bool is_own_token(std::string_view shown) {
  return shown.size() == own_token().size()
         && crypto::constant_time_equal(shown, own_token());
}

} // namespace muster::accounts
