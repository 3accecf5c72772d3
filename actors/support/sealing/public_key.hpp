#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/crc32c.hpp"

namespace muster::sealing {

/// An X25519 public key. Its text has a prefix, so that no secret is mistaken
/// for one. It also has a checksum, because the archives for a mistyped key
/// could never be restored.
struct public_key {
  static constexpr std::size_t size = 32;
  static constexpr std::string_view prefix = "x25519-";

  std::string bytes;

  static std::optional<public_key> parse(std::string_view text) {
    const auto decoded = text.starts_with(prefix)
                             ? decode(base64::url, text.substr(prefix.size()))
                             : std::nullopt;
    if (!decoded || decoded->size() < size)
      return std::nullopt;
    public_key parsed{decoded->substr(0, size)};
    if (parsed.text() != text)
      return std::nullopt;
    return parsed;
  }

  std::string text() const {
    auto checked = bytes;
    const auto checksum = crc32c(bytes);
    for (const unsigned shift : {24U, 16U, 8U, 0U})
      checked += static_cast<char>(checksum >> shift);
    return std::string(prefix) + encode(base64::url, checked);
  }

  bool operator==(const public_key&) const = default;
};

} // namespace muster::sealing
