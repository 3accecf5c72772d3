#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

/// Java's `.properties`. Pure, any thread.
namespace muster {

struct property {
  std::string key;
  std::string value;
  int line = 0; ///< where it begins, from 1
};

/// Hands over one property after the other. Returns the line of a malformed
/// Unicode escape, which is the only fault that this format knows.
std::optional<int> read_properties(std::string_view text,
                                   const std::function<void(property)>& take);

} // namespace muster
