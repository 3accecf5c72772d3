#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>

/// A parser for Java's `.properties` format. It can run on any thread.
namespace muster {

struct property {
  std::string key;
  std::string value;
  int line = 0; ///< its first line, starting at 1
};

/// Passes each property to `take`. Returns the line of a malformed Unicode
/// escape, which is the only possible error in this format.
std::optional<int> read_properties(std::string_view text,
                                   const std::function<void(property)>& take);

} // namespace muster
