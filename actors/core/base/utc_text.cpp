#include "actors/core/base/utc_text.hpp"

#include <array>
#include <ctime>

namespace muster {

std::string utc_text(std::uint64_t unix_ms) {
  const auto seconds = static_cast<std::time_t>(unix_ms / 1000);
  std::tm utc{};
  gmtime_r(&seconds, &utc);
  std::array<char, 40> text{};
  const auto n = std::strftime(text.data(), text.size(), "%FT%T", &utc);
  auto millis = std::to_string(1000 + unix_ms % 1000);
  millis.front() = '.';
  return std::string{text.data(), n} + millis;
}

std::string rfc3339_millis(std::uint64_t unix_ms) {
  return utc_text(unix_ms) + 'Z';
}

std::string rfc3339_seconds(std::uint64_t unix_ms) {
  auto text = utc_text(unix_ms);
  return text.erase(text.rfind('.')) + 'Z';
}

} // namespace muster
