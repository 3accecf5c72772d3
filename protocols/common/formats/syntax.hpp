#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Whether a text is well-formed. Pure, any thread; the time grows with the
/// text, and nothing that it refers to is fetched.
namespace muster::common {

enum class syntax : std::uint8_t { json, yaml, xml, toml, properties };

/// By its name, in any letter case; `yml` is one, too.
std::optional<syntax> syntax_named(std::string_view name) noexcept;

/// The first thing that is wrong with a text.
struct syntax_fault {
  std::size_t line = 1;
  std::string cause;

  /// `line 3: …`
  std::string text() const;
};

/// Editors of Windows put one in front of UTF-8.
constexpr std::string_view
without_byte_order_mark(std::string_view text) noexcept {
  constexpr std::string_view mark = "\xEF\xBB\xBF";
  return text.starts_with(mark) ? text.substr(mark.size()) : text;
}

/// Levels of JSON, YAML and XML; toml++ has the same bound.
inline constexpr std::size_t nesting_max = 256;

/// `text` is UTF-8, with or without a byte-order mark. YAML may have several
/// documents, but no key twice in a mapping and no alias without its anchor.
std::optional<syntax_fault> check_syntax(syntax of, std::string_view text);

} // namespace muster::common
