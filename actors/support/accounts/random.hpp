#pragma once

#include <concepts>
#include <span>
#include <string>
#include <string_view>

namespace muster::accounts {

/// Fills `out` with cryptographically secure random bytes, on any thread. Ends
/// the process if the system has none, because all security depends on them.
void fill_random(std::span<unsigned char> out);

std::string random_bytes(std::size_t count);

/// Returns `count` characters from `alphabet`, each equally likely.
std::string random_letters(std::string_view alphabet, std::size_t count);

template <std::unsigned_integral Number>
Number random_number() {
  Number out = 0;
  fill_random({reinterpret_cast<unsigned char*>(&out), sizeof out});
  return out;
}

} // namespace muster::accounts
