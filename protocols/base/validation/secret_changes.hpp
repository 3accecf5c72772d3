#pragma once

#include <cstdint>
#include <span>
#include <string_view>
#include <vector>

#include "protocols/base/validation/secret_text.hpp"

/// Tells a reviewer which hidden values change. Pure; any thread.
namespace muster::validation {

struct text_with_secrets {
  std::string_view text;
  /// In the order of the text, without overlaps.
  std::span<const found_secret> secrets;
  /// The names in parsed and in unparsed text are not comparable.
  bool is_parsed = false;
};

enum class secret_change : std::uint8_t { none, possible, certain };

/// Returns one entry for each secret of `later`.
std::vector<secret_change> compare_secrets(const text_with_secrets& earlier,
                                           const text_with_secrets& later);

} // namespace muster::validation
