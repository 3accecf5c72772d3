#pragma once

#include <span>
#include <string>
#include <string_view>

/// Hides the secrets of configs from people who look at them. Pure; any thread.
namespace muster::validation {

struct masking_rules {
  /// Patterns of keys, or of their paths with dots.
  std::span<const std::string> masks;
  std::string_view placeholder;
  /// As for `format_named`. For plain text, JSON, XML and YAML are tried.
  std::string_view format = {};
};

/// `versions` are of one config, the oldest first. Replaces each secret with
/// the placeholder, which says if the secret differs from the version before.
/// All other text stays as it is. Returns whether there was a secret.
bool mask_secrets(const masking_rules& rules, std::span<std::string> versions);

} // namespace muster::validation
