#pragma once

#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

/// Finds where the keys, values and comments of a config are in its author's
/// text. Pure; any thread.
namespace muster::validation {

/// Byte offsets; `end` is exclusive.
struct text_span {
  std::size_t begin = 0;
  std::size_t end = 0;

  bool is_empty() const { return begin >= end; }
  std::string_view in(std::string_view text) const {
    return text.substr(begin, end - begin);
  }
};

enum class escapes : std::uint8_t { none, backslashes, entities };

inline constexpr auto no_field = std::numeric_limits<std::size_t>::max();

/// A value or a container. An XML element contains its attributes and texts.
struct field {
  std::size_t parent = no_field;
  std::string key = {}; ///< decoded; empty for a list's item or a text
  text_span key_place = {};
  text_span value = {}; ///< without its quotes; empty for a container
  escapes escaping = escapes::none;
  std::size_t alias_of = no_field;
};

struct outline {
  /// Each field is directly followed by its descendants. A field without a
  /// parent is a document.
  std::vector<field> fields;
  /// Adjacent comment lines are one span.
  std::vector<text_span> comments;
};

inline constexpr std::size_t outline_fields_max = 500'000;

/// `format` is json, yaml, toml, xml or properties. Returns nothing for other
/// formats, invalid text, a document that is a single value, or too many
/// fields.
std::optional<outline> outline_of(std::string_view format,
                                  std::string_view text);

struct unescaped_text {
  std::string text;
  /// Where each byte, and then the end, is in the written text.
  std::vector<std::uint32_t> offsets;
};
unescaped_text unescaped(std::string_view written, escapes escaping);

/// Converts the positions of parsers that count characters. `text` is UTF-8.
class character_offsets {
public:
  explicit character_offsets(std::string_view text);

  std::size_t byte_at(std::size_t character) const;
  std::size_t character_at(std::size_t byte) const;

private:
  std::size_t size_;
  std::vector<std::uint32_t> starts_; ///< empty for ASCII
};

} // namespace muster::validation
