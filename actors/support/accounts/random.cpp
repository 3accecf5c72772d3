#include "actors/support/accounts/random.hpp"

#include <openssl/rand.h>

#include "actors/core/base/invariant.hpp"

namespace muster::accounts {

void fill_random(std::span<unsigned char> out) {
  MUSTER_INVARIANT(RAND_bytes(out.data(), static_cast<int>(out.size())) == 1,
                   "OpenSSL has random bytes");
}

} // namespace muster::accounts
