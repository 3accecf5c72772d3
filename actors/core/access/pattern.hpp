#pragma once

#include <cstddef>
#include <limits>
#include <string>
#include <string_view>
#include <vector>

/// The resources that a policy applies to.
namespace muster::access {

/// Matches one exact name, all names with a prefix, or a glob in which `*`
/// matches zero or more characters and everything else is literal. It is
/// immutable and can be used on any thread.
class pattern {
public:
  /// Matches only `text`. Stars in it are literal.
  static pattern exactly(std::string_view text);
  /// Matches names that start with `prefix`, in which stars are literal. An
  /// empty prefix matches everything.
  static pattern below(std::string_view prefix);
  /// `*` matches any characters.
  static pattern glob(std::string_view text);

  bool matches(std::string_view resource) const noexcept;

  /// When two policies match a resource, the one with the greater number wins:
  /// an exact name beats a pattern, and a longer prefix beats a shorter one.
  /// Never 0.
  std::size_t exactness() const noexcept {
    return parts_.size() == 1 ? exact : front().size() + 1;
  }
  static constexpr auto exact = std::numeric_limits<std::size_t>::max();

  /// The literal prefix of every match.
  std::string_view front() const noexcept { return parts_.front(); }

  bool operator==(const pattern&) const = default;

private:
  explicit pattern(std::vector<std::string> parts) : parts_(std::move(parts)) {}

  /// The literal texts between the stars; never empty.
  std::vector<std::string> parts_;
};

} // namespace muster::access
