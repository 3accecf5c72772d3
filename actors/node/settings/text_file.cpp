#include "actors/node/settings/text_file.hpp"

#include <cerrno>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <system_error>
#include <utility>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/lines.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::source {
namespace {

constexpr std::uintmax_t file_bytes_max = std::uintmax_t{4} << 20;

constexpr std::string_view utf8_mark = "\xEF\xBB\xBF";
constexpr std::string_view utf16_little_mark = "\xFF\xFE";
constexpr std::string_view utf16_big_mark = "\xFE\xFF";
constexpr std::string_view utf32_little_mark{"\xFF\xFE\0\0", 4};
constexpr std::string_view utf32_big_mark{"\0\0\xFE\xFF", 4};

enum class byte_order : std::uint8_t { little, big };

std::string from_utf16(std::string_view bytes, byte_order order) {
  const auto unit = [&](std::size_t i) {
    const auto low = static_cast<unsigned char>(bytes[i]);
    const auto high = static_cast<unsigned char>(bytes[i + 1]);
    return order == byte_order::little ? char32_t{low} | char32_t{high} << 8
                                       : char32_t{high} | char32_t{low} << 8;
  };
  std::string out;
  for (std::size_t i = 0; i + 1 < bytes.size(); i += 2) {
    auto code = unit(i);
    const bool pair = (code & 0xFC00) == 0xD800 && i + 3 < bytes.size()
                      && (unit(i + 2) & 0xFC00) == 0xDC00;
    if (pair) {
      i += 2;
      code = 0x10000 + ((code & 0x3FF) << 10) + (unit(i) & 0x3FF);
    }
    append_utf8(out, code);
  }
  return out;
}

result<std::string> decode_bytes(std::string bytes) {
  const std::string_view text = bytes;
  if (text.starts_with(utf32_little_mark) || text.starts_with(utf32_big_mark))
    return fail(errc::invalid_argument, "is UTF-32; save it as UTF-8");
  if (text.starts_with(utf8_mark))
    return bytes.substr(utf8_mark.size());
  if (text.starts_with(utf16_little_mark))
    return from_utf16(text.substr(2), byte_order::little);
  if (text.starts_with(utf16_big_mark))
    return from_utf16(text.substr(2), byte_order::big);
  const auto zero = text.find('\0');
  if (zero == text.npos)
    return bytes;
  // Settings start with an ASCII character, so in UTF-16 one of the first two
  // bytes is zero.
  if (zero <= 1 && text.size() % 2 == 0)
    return from_utf16(text, zero == 0 ? byte_order::big : byte_order::little);
  return fail(errc::invalid_argument,
              "contains NUL bytes, so it is not a text file");
}

} // namespace

result<std::string> decode_text(std::string bytes) {
  auto text = decode_bytes(std::move(bytes));
  if (text)
    replace_lone_cr(*text);
  return text;
}

result<std::string> read_text(const std::string& path) {
  std::error_code failed;
  if (std::filesystem::is_directory(path, failed))
    return fail(errc::invalid_argument, path + ": is a directory");
  std::ifstream file(path, std::ios::binary);
  if (!file)
    return fail(
        errc::invalid_argument,
        path + ": cannot be read: " + std::generic_category().message(errno));
  const auto size = std::filesystem::file_size(path, failed);
  if (!failed && size > file_bytes_max)
    return fail(errc::invalid_argument, path + ": larger than 4 MiB");
  std::string bytes(std::istreambuf_iterator<char>(file), {});
  if (file.bad())
    return fail(errc::invalid_argument, path + ": cannot be read");
  auto text = decode_text(std::move(bytes));
  if (!text)
    return fail(errc::invalid_argument, path + ": " + text.error().message);
  return text;
}

bool has_extension(std::string_view path, std::string_view extension) {
  return ascii::lower(path).ends_with(extension);
}

} // namespace muster::source
