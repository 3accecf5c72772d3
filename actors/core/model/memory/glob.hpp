#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace muster::model::memory {

/// `*` is any text, `?` one character, `[a-c]` one of these and `[^a-c]` or
/// `[!a-c]` any other; after `\` a character stands for itself, and so does a
/// `[` that is never closed. Characters are code points.
class glob {
public:
  explicit glob(std::string_view pattern);

  /// What all that match begin with.
  const std::string& prefix() const noexcept { return prefix_; }

  /// Adds the work it took to `steps`: at most the product of both lengths.
  bool matches(std::string_view text, std::size_t& steps) const;

private:
  struct part {
    bool is_star = false;
    bool is_negated = false;
    std::vector<std::pair<char32_t, char32_t>> ranges = {};

    bool takes(char32_t one) const;
  };

  /// False, and nothing is taken, unless it begins with a whole `[...]`.
  bool take_set(std::string_view& pattern);

  std::vector<part> parts_;
  std::string prefix_;
};

} // namespace muster::model::memory
