#include "actors/support/settings/values.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>

#include <sys/un.h>

#include "actors/core/base/ip_address.hpp"
#include "actors/core/base/ascii.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"

namespace muster::values {
namespace {

using ascii::is_digit;

bool is_path_char(char c) {
  return ascii::is_alnum(c) || c == '/' || c == '_' || c == '-' || c == '.';
}

} // namespace

std::vector<std::string> items(std::string_view list) {
  std::vector<std::string> out;
  for (const auto each : split(list, ','))
    if (const auto one = ascii::trim_space(each); !one.empty())
      out.emplace_back(one);
  return out;
}

std::optional<bool> flag(std::string_view text) {
  static constexpr std::array<std::string_view, 4> yes{"true", "yes", "on",
                                                       "1"};
  static constexpr std::array<std::string_view, 4> no{"false", "no", "off",
                                                      "0"};
  const auto word = ascii::lower(text);
  if (std::ranges::find(yes, word) != yes.end())
    return true;
  if (std::ranges::find(no, word) != no.end())
    return false;
  return std::nullopt;
}

std::optional<std::uint64_t> size(std::string_view text) {
  const auto digits = static_cast<std::size_t>(
    std::ranges::find_if_not(text, is_digit) - text.begin());
  const auto count = parse_number<std::uint64_t>(text.substr(0, digits));
  if (!count)
    return std::nullopt;
  auto unit = ascii::lower(ascii::trim_space(text.substr(digits)));
  if (unit.ends_with('b'))
    unit.pop_back();
  static constexpr std::string_view units = "kmg";
  unsigned shift = 0;
  if (!unit.empty()) {
    const auto at = units.find(unit);
    if (unit.size() != 1 || at == std::string_view::npos)
      return std::nullopt;
    shift = 10 * (static_cast<unsigned>(at) + 1);
  }
  if (*count > std::numeric_limits<std::uint64_t>::max() >> shift)
    return std::nullopt;
  return *count << shift;
}

std::optional<std::string> ip_address(std::string_view text) {
  std::string address(text);
  if (ascii::lower(text) == "localhost")
    return "127.0.0.1";
  if (muster::ip_address::parse(text))
    return address;
  return std::nullopt;
}

std::optional<std::string> path_prefix(std::string_view text) {
  if (!std::ranges::all_of(text, is_path_char)
      || text.find("//") != std::string_view::npos)
    return std::nullopt;
  while (text.ends_with('/'))
    text.remove_suffix(1);
  if (text.empty() || text.starts_with('/'))
    return std::string(text);
  return "/" + std::string(text);
}

std::optional<std::string> uuid(std::string_view text) {
  auto out = ascii::lower(text);
  auto shape = out;
  std::ranges::replace_if(
      shape,
      [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); },
      '0');
  if (shape != "00000000-0000-0000-0000-000000000000")
    return std::nullopt;
  return out;
}

std::optional<std::string> socket_path(std::string_view text) {
  if (constexpr std::string_view scheme = "unix://"; text.starts_with(scheme))
    text.remove_prefix(scheme.size());
  if (text.empty() || text.size() >= sizeof(sockaddr_un::sun_path)
      || text.contains('\0'))
    return std::nullopt;
  return std::string(text);
}

std::optional<std::uint32_t> file_mode(std::string_view text) {
  std::uint32_t out = 0;
  const auto* const end = text.data() + text.size();
  const auto read = std::from_chars(text.data(), end, out, 8);
  if (read.ec != std::errc{} || read.ptr != end || out > 0777)
    return std::nullopt;
  return out;
}

} // namespace muster::values
