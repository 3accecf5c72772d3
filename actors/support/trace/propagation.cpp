#include "actors/support/trace/propagation.hpp"

#include <algorithm>
#include <span>

#include "actors/core/base/hex.hpp"

namespace muster::trace {

namespace {

/// Lower-case hex only: the standard forbids upper case.
int digit(char c) noexcept {
  if (c >= '0' && c <= '9')
    return c - '0';
  if (c >= 'a' && c <= 'f')
    return c - 'a' + 10;
  return -1;
}

bool read_hex(std::string_view text, std::span<std::uint8_t> out) noexcept {
  for (std::size_t i = 0; i < out.size(); ++i) {
    const int high = digit(text[2 * i]);
    const int low = digit(text[2 * i + 1]);
    if (high < 0 || low < 0)
      return false;
    out[i] = static_cast<std::uint8_t>(high * 16 + low);
  }
  return true;
}

bool all_zero(std::span<const std::uint8_t> bytes) noexcept {
  return std::ranges::all_of(bytes, [](auto b) { return b == 0; });
}

std::string hex(std::span<const std::uint8_t> bytes) {
  std::string out;
  append_hex(out, bytes.data(), bytes.size());
  return out;
}

} // namespace

std::optional<trace_context> parse_traceparent(std::string_view header) {
  // version "-" trace-id "-" parent-id "-" flags; later versions may add more.
  static constexpr std::size_t size = 55;
  if (header.size() < size || header[2] != '-' || header[35] != '-'
      || header[52] != '-')
    return std::nullopt;
  std::uint8_t version = 0;
  trace_context trace;
  if (!read_hex(header, {&version, 1}) || version == 0xff
      || !read_hex(header.substr(3), trace.trace)
      || !read_hex(header.substr(36), trace.parent)
      || !read_hex(header.substr(53), {&trace.flags, 1}))
    return std::nullopt;
  if (header.size() > size && (version == 0 || header[size] != '-'))
    return std::nullopt;
  if (all_zero(trace.trace) || all_zero(trace.parent))
    return std::nullopt;
  return trace;
}

std::string format_traceparent(const trace_context& trace) {
  return "00-" + hex(trace.trace) + "-" + hex(trace.parent) + "-"
         + hex({&trace.flags, 1});
}

std::string trace_id(const trace_context& trace) {
  return all_zero(trace.trace) ? std::string{} : hex(trace.trace);
}

} // namespace muster::trace
