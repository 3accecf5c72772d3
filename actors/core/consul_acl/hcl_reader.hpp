#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace muster::consul::acl {

/// A pull parser for HCL version 1 and the equivalent JSON. It builds no tree:
/// the caller reads one item at a time and skips unknown ones. A text that
/// starts with a brace is JSON.
///
///     for (hcl_reader in(text); in.next(names);)
///       in.skip();
///
/// The first error ends the input, so checking `error()` once at the end is
/// enough. The caller owns the reader and uses it on one thread. The text must
/// outlive it.
class hcl_reader {
public:
  static constexpr std::size_t depth_max = 64;

  explicit hcl_reader(std::string_view text);

  /// Advances to the value of the next item in the innermost open object.
  /// `names` receives the item's name and any block labels. At the end of the
  /// object, closes it and returns false.
  bool next(std::vector<std::string>& names);
  /// Does the same for the innermost open list.
  bool next_element();

  /// The current value is an object, a list or a scalar. The caller must
  /// consume it with `open`, `take_text` or `skip`.
  bool at_object() const noexcept { return now_ == token::object; }
  bool at_list() const noexcept { return now_ == token::list; }
  /// Enters the current object or list.
  void open();
  /// Consumes the current string or number. Returns nullopt, without consuming
  /// it, for any other value. JSON's null is an empty string.
  std::optional<std::string> take_text();
  /// Skips the current value, whatever its type.
  void skip();

  /// Returns the offset of the current value, for fail().
  std::size_t position() const noexcept { return begin_; }
  /// Records the error `At LINE:COLUMN: WHY`, unless there already is one.
  void fail(std::size_t position, std::string_view why) {
    fail(position, 0, why);
  }
  /// Returns "" if there has been no error.
  const std::string& error() const noexcept { return error_; }

private:
  enum class token : std::uint8_t {
    end,
    name,
    text,
    heredoc,
    number,
    flag,
    object,
    object_end,
    list,
    list_end,
    comma,
    assign,
  };

  static std::string_view to_string(token type) noexcept;
  /// Reports the error `beyond` columns after the position.
  void fail(std::size_t position, std::size_t beyond, std::string_view why);
  /// Returns zero past the end.
  char peek(std::size_t ahead = 0) const noexcept {
    return at_ + ahead < text_.size() ? text_[at_ + ahead] : '\0';
  }

  void scan();
  bool skip_blank_text();
  token scan_mark();
  token scan_word();
  token scan_text();
  token scan_heredoc();
  void take_interpolation();
  void take_escape();
  std::optional<char32_t> take_digits(std::size_t count, unsigned base);

  bool begin_entry(token closing, bool needs_comma);
  bool close();

  std::string_view text_;
  bool json_ = false;
  std::size_t at_ = 0; ///< the offset of the unscanned text
  std::size_t depth_ = 0;
  /// Whether the current token follows an item or element.
  bool follows_ = false;

  /// The current token, its offset and its value.
  token now_ = token::end;
  std::size_t begin_ = 0;
  std::string value_;

  std::string error_;
};

} // namespace muster::consul::acl
