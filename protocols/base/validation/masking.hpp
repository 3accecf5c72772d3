#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>

/// Hides the secrets of configs from people who look at them. Pure; any thread.
namespace muster::validation {

struct masking_rules {
  /// Gets a key, or its path with dots, in lowercase.
  std::function<bool(std::string_view)> is_secret;
  std::string_view placeholder;
  /// As for `format_named`. If it is empty, JSON and YAML are tried.
  std::string_view format = {};
};

/// `versions` are of one config, the oldest first. If any may have a secret,
/// all become lists of keys and values, without comments. One that cannot be
/// parsed is hidden whole. Returns whether they were changed.
bool mask_secrets(const masking_rules& rules, std::span<std::string> versions);

} // namespace muster::validation
