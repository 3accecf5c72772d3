#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace muster {

enum class json_token : std::uint8_t {
  end,
  invalid,
  open_object,
  close_object,
  open_array,
  close_array,
  comma,
  colon,
  string,
  number,
  true_value,
  false_value,
  null_value,
};

/// Splits a JSON text into the tokens of RFC 8259. It checks neither their
/// order nor UTF-8. `apply` reads stored JSON with it, because all replicas
/// must get the same result whatever libraries they run with.
///
/// Pure, any thread. The text must outlive the scanner.
class json_scanner {
public:
  explicit json_scanner(std::string_view json) : rest_(json) {}

  /// An invalid token is at least one byte long, so a caller can skip it.
  json_token next();

  /// The last token as it stands in the text.
  std::string_view raw() const { return raw_; }
  /// The value of the last `string` token, which other tokens do not change.
  const std::string& text() const { return text_; }

private:
  bool consume(std::string_view word);
  std::size_t skip_all_of(std::string_view characters);
  json_token read_token();
  bool read_number();
  bool read_string();
  bool read_escape();
  bool read_code_point();
  std::optional<std::uint32_t> read_code_unit();

  std::string_view rest_;
  std::string_view raw_;
  std::string text_;
};

} // namespace muster
