#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "actors/core/base/base64.hpp"

namespace muster::sealing {

/// An X25519 public key. Its text has a prefix, so that no secret is mistaken
/// for one.
struct public_key {
  static constexpr std::size_t size = 32;
  static constexpr std::string_view prefix = "x25519-";

  std::string bytes;

  static std::optional<public_key> parse(std::string_view text) {
    auto decoded = text.starts_with(prefix)
                       ? decode(base64::url, text.substr(prefix.size()))
                       : std::nullopt;
    if (!decoded || decoded->size() != size)
      return std::nullopt;
    return public_key{std::move(*decoded)};
  }

  std::string text() const {
    return std::string(prefix) + encode(base64::url, bytes);
  }

  bool operator==(const public_key&) const = default;
};

} // namespace muster::sealing
