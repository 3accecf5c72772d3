#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::model::memory {

/// A glob pattern. `*` matches any text, `?` one character, `[a-c]` one
/// character in the set, and `[^a-c]` or `[!a-c]` any other. A character after
/// `\` is literal, and so is an unclosed `[`. Characters are code points.
class glob {
public:
  explicit glob(std::string_view pattern);

  /// The literal prefix of every match.
  const std::string& prefix() const noexcept { return prefix_; }

  /// Adds the work done to `steps`. It is at most the product of both lengths.
  bool matches(std::string_view text, std::size_t& steps) const;

private:
  struct part {
    bool is_star = false;
    bool is_negated = false;
    std::vector<std::pair<char32_t, char32_t>> ranges = {};

    bool takes(char32_t one) const;
  };

  /// Returns false and consumes nothing unless `pattern` starts with a complete
  /// `[...]`.
  bool take_set(std::string_view& pattern);

  std::vector<part> parts_;
  std::string prefix_;
};

} // namespace muster::model::memory
