#include "protocols/apis/consul/http/value_encoding.hpp"

#include <algorithm>

#include "actors/core/base/base64.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::consul {

namespace {
namespace wrapped_base64 {

constexpr std::string_view white_space = " \t\r\n";

std::optional<std::string> decode_line(std::string_view line) {
  const auto letters = line.substr(0, line.find_last_not_of('=') + 1);
  const auto padding = line.size() - letters.size();
  if (padding > 2 || letters.size() % 4 == 1
      || (padding > 0 && line.size() % 4 != 0))
    return std::nullopt;
  return decode(base64::plain, letters);
}

/// Ruby wraps at 60 columns, OpenSSL at 64, and MIME and coreutils at 76. A
/// shell turns the line breaks into spaces unless the text is quoted.
bool has_encoder_lines(std::string_view text) {
  const auto width = text.find_first_of(white_space);
  if (width != 60 && width != 64 && width != 76)
    return false;
  while (text.find_first_of(white_space) == width)
    text.remove_prefix(text.find_first_not_of(white_space, width));
  return text.size() <= width
         && text.find_first_of(white_space) == std::string_view::npos;
}

bool is_readable(std::string_view bytes) {
  return !bytes.empty() && is_utf8(bytes)
         && std::ranges::none_of(bytes, [](char c) {
              return static_cast<unsigned char>(c) < ' '
                     && !white_space.contains(c);
            });
}

/// Words and lists of checksums are also valid Base64 without their white
/// space, and must stay text.
bool is_encoder_output(std::string_view value, std::string_view bytes) {
  const auto text = value.substr(0, value.find_last_not_of("\r\n") + 1);
  if (text.find_first_of(white_space) == std::string_view::npos)
    return is_readable(bytes);
  return !white_space.contains(text.back()) && has_encoder_lines(text)
         && text.find_first_not_of("0123456789abcdefABCDEF \r\n")
                != std::string_view::npos;
}

} // namespace wrapped_base64
} // namespace

std::optional<value_encoding> value_encoding_named(std::string_view name) {
  if (name == "auto")
    return value_encoding::automatic;
  if (name == "base64")
    return value_encoding::base64;
  if (name == "text")
    return value_encoding::text;
  return std::nullopt;
}

std::optional<std::string> decode_value(std::string_view value,
                                        value_encoding encoding) {
  if (encoding == value_encoding::text)
    return std::string(value);
  std::string line(value);
  std::erase_if(line, [](char c) {
    return c <= ' ' && wrapped_base64::white_space.contains(c);
  });
  auto bytes = wrapped_base64::decode_line(line);
  if (encoding == value_encoding::base64)
    return bytes;
  if (bytes && line.size() % 4 == 0
      && (line.size() == value.size()
          || wrapped_base64::is_encoder_output(value, *bytes)))
    return bytes;
  return std::string(value);
}

} // namespace muster::consul
