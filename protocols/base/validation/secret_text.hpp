#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "actors/core/access/pattern.hpp"
#include "protocols/base/validation/outline.hpp"

/// Finds secrets in text whose structure is unknown. Pure; any thread. The time
/// is linear in the text.
namespace muster::validation {

/// Compares keys with a policy's masks, in any letter case.
class secret_keys {
public:
  explicit secret_keys(std::span<const std::string> masks);

  bool matches_path(std::string_view path) const;
  /// A key such as `db.password` also matches by its parts.
  bool matches(std::string_view key) const;
  /// For a key whose parents are unknown: `key` may match the mask `db.key`.
  bool may_match(std::string_view key) const;

private:
  std::vector<access::pattern> masks_;
  std::vector<access::pattern> last_parts_;
};

struct found_secret {
  text_span place;
  std::string name; ///< identifies it in other versions of the text
};

enum class text_kind : std::uint8_t {
  /// A value, such as a URL or a command line. It can mention a secret's key.
  value,
  /// A comment or unparsed text, in which such a mention hides its line.
  free
};

/// The spans can overlap.
std::vector<found_secret> find_secrets(const secret_keys& keys,
                                       std::string_view text, text_kind kind);

} // namespace muster::validation
