#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Checks whether text is well-formed JSON, YAML, XML, TOML or Java properties.
/// These pure functions can run on any thread. Their time grows with the text,
/// and they never fetch external references.
namespace muster::common {

enum class syntax : std::uint8_t { json, yaml, xml, toml, properties };

/// Looks up a syntax by name, in any letter case. `yml` is also accepted.
std::optional<syntax> syntax_named(std::string_view name) noexcept;

/// The first syntax error in a text.
struct syntax_fault {
  std::size_t line = 1;
  std::string cause;

  /// `line 3: …`
  std::string text() const;
};

/// Windows editors add this mark to UTF-8 files.
constexpr std::string_view
without_byte_order_mark(std::string_view text) noexcept {
  constexpr std::string_view mark = "\xEF\xBB\xBF";
  return text.starts_with(mark) ? text.substr(mark.size()) : text;
}

/// The nesting limit for JSON, YAML and XML. toml++ has the same limit.
inline constexpr std::size_t nesting_max = 256;

/// `text` must be UTF-8, with or without a byte order mark. YAML may have
/// several documents, but no duplicate key in a mapping and no alias without an
/// anchor.
std::optional<syntax_fault> check_syntax(syntax of, std::string_view text);

} // namespace muster::common
