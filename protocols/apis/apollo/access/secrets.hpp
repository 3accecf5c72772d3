#pragma once

#include <string_view>

#include "actors/support/accounts/sha256.hpp"
#include "actors/support/crypto/primitives.hpp"

/// Compares secret tokens in constant time.
namespace muster::apollo {

/// The timing reveals neither the position of a difference nor the lengths.
inline bool is_same_secret(std::string_view a, std::string_view b) {
  return crypto::constant_time_equal(accounts::sha256(a), accounts::sha256(b));
}

} // namespace muster::apollo
