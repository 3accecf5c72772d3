#include "protocols/base/http/params.hpp"

#include <algorithm>

#include "actors/core/base/ascii.hpp"
#include "actors/core/base/hex.hpp"
#include "actors/core/base/utf8.hpp"

namespace muster::common {

namespace {

/// Decodes into `out`, which has room for `text.size()` bytes; gives the end.
char* decode_to(char* out, std::string_view text, bool plus_is_space) noexcept {
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '%' && i + 2 < text.size()) {
      const auto high = hex_digit_value(text[i + 1]);
      const auto low = hex_digit_value(text[i + 2]);
      if (high && low) {
        *out++ = static_cast<char>(*high * 16 + *low);
        i += 2;
        continue;
      }
    }
    *out++ = c == '+' && plus_is_space ? ' ' : c;
  }
  return out;
}

std::string decode(std::string_view text, bool plus_is_space) {
  std::string out(text.size(), '\0');
  const char* end = decode_to(out.data(), text, plus_is_space);
  out.resize(static_cast<std::size_t>(end - out.data()));
  if (!is_utf8(out))
    out = to_utf8(out);
  return out;
}

bool stays_in_url(char c) noexcept {
  return ascii::is_alnum(c) || c == '-' || c == '_' || c == '.' || c == '*';
}

} // namespace

std::string url_decode(std::string_view text) {
  return decode(text, true);
}

std::string path_decode(std::string_view text) {
  return decode(text, false);
}

std::string url_encode(std::string_view text) {
  static constexpr char digits[] = "0123456789ABCDEF";
  std::string out;
  out.reserve(text.size() + text.size() / 4);
  for (const char c : text) {
    if (stays_in_url(c)) {
      out += c;
    } else if (c == ' ') {
      out += '+';
    } else {
      const auto byte = static_cast<unsigned char>(c);
      out += '%';
      out += digits[byte >> 4];
      out += digits[byte & 15];
    }
  }
  return out;
}

std::size_t params::count(std::string_view text) noexcept {
  return text.empty()
             ? 0
             : 1 + static_cast<std::size_t>(std::ranges::count(text, '&'));
}

result<void> params::parse(std::string_view text) {
  if (count(text) + values_.size() > count_max)
    return fail(errc::invalid_argument, "too many parameters");
  const bool ascii = is_ascii(text);
  // One block holds all that must be decoded: decoding never makes it longer.
  char* block = nullptr;
  const auto decoded = [&](std::string_view part) -> std::string_view {
    if (part.find_first_of("%+") == std::string_view::npos)
      return ascii ? part : readable(part);
    if (block == nullptr) {
      const auto from = static_cast<std::size_t>(part.data() - text.data());
      block = room(text.size() - from);
    }
    char* begin = block;
    block = decode_to(block, part, true);
    return readable({begin, static_cast<std::size_t>(block - begin)});
  };
  for (std::size_t begin = 0; begin < text.size();) {
    const auto end = std::min(text.find('&', begin), text.size());
    const auto pair = text.substr(begin, end - begin);
    begin = end + 1;
    if (pair.empty())
      continue;
    const auto equals = pair.find('=');
    const auto name = decoded(pair.substr(0, equals));
    values_.emplace_back(name, equals == std::string_view::npos
                                   ? std::string_view{}
                                   : decoded(pair.substr(equals + 1)));
  }
  return {};
}

void params::add(std::string_view name, std::string_view value) {
  values_.emplace_back(copied(name), copied(value));
}

void params::add_view(std::string_view name, std::string_view value) {
  values_.emplace_back(readable(copied(name)), readable(value));
}

void params::clear() noexcept {
  values_.clear();
  blocks_.clear();
}

std::optional<std::string_view>
params::find(std::string_view name) const noexcept {
  for (const auto& [n, v] : values_)
    if (n == name)
      return v;
  return std::nullopt;
}

std::string_view params::get(std::string_view name,
                             std::string_view fallback) const noexcept {
  return find(name).value_or(fallback);
}

std::string_view params::copied(std::string_view text) {
  char* block = room(text.size());
  text.copy(block, text.size());
  return {block, text.size()};
}

std::string_view params::readable(std::string_view text) {
  return is_utf8(text) ? text : copied(to_utf8(text));
}

char* params::room(std::size_t bytes) {
  blocks_.push_back(std::make_unique_for_overwrite<char[]>(bytes));
  return blocks_.back().get();
}

} // namespace muster::common
