#include "actors/support/accounts/random.hpp"

#include <openssl/rand.h>

#include "actors/core/base/invariant.hpp"

namespace muster::accounts {

void fill_random(std::span<unsigned char> out) {
  MUSTER_INVARIANT(RAND_bytes(out.data(), static_cast<int>(out.size())) == 1,
                   "OpenSSL has random bytes");
}

std::string random_bytes(std::size_t count) {
  std::string out(count, '\0');
  fill_random({reinterpret_cast<unsigned char*>(out.data()), count});
  return out;
}

std::string random_letters(std::string_view alphabet, std::size_t count) {
  // Rejection sampling: a plain remainder would favor the first letters.
  const auto limit = 256 / alphabet.size() * alphabet.size();
  std::string out;
  while (out.size() < count)
    if (const std::size_t byte = random_number<unsigned char>(); byte < limit)
      out += alphabet[byte % alphabet.size()];
  return out;
}

} // namespace muster::accounts
