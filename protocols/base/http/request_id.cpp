#include "protocols/base/http/request_id.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <random>

#include "protocols/base/text/digest.hpp"

namespace muster::common {

bool is_request_id(std::string_view text) noexcept {
  constexpr std::size_t bytes_max = 128;
  return !text.empty() && text.size() <= bytes_max
         && std::ranges::all_of(text,
                                [](char c) { return c > ' ' && c <= '~'; });
}

std::string generate_request_id() {
  thread_local auto chance = [] {
    std::random_device device;
    std::seed_seq seed{device(), device(), device(), device()};
    return std::mt19937_64(seed);
  }();
  const auto bytes = std::bit_cast<std::array<std::uint8_t, 16>>(
      std::array<std::uint64_t, 2>{chance(), chance()});
  std::string out;
  append_hex(out, bytes.data(), bytes.size());
  return out;
}

} // namespace muster::common
