#pragma once

#include <array>
#include <cstdint>

namespace muster {

/// The W3C trace context (https://www.w3.org/TR/trace-context/) that every
/// request carries. It is all zero if there is none.
struct trace_context {
  static constexpr std::uint8_t sampled = 1;

  std::array<std::uint8_t, 16> trace{};
  /// The parent span for further work.
  std::array<std::uint8_t, 8> parent{};
  std::uint8_t flags = 0;

  bool is_sampled() const noexcept { return (flags & sampled) != 0; }
  bool operator==(const trace_context&) const = default;
};

} // namespace muster
