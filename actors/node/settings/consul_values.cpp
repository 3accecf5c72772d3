#include "actors/node/settings/consul_values.hpp"

#include <algorithm>
#include <charconv>

#include <sys/un.h>

#include "actors/core/base/utf8.hpp"
#include "actors/settings/values.hpp"

namespace muster::values {

namespace {

bool is_node_meta_key(std::string_view key) {
  constexpr std::size_t key_bytes_max = 128;
  return !key.empty() && key.size() <= key_bytes_max
         && !key.starts_with("consul-")
         && lower(key).find_first_not_of(
                "abcdefghijklmnopqrstuvwxyz0123456789_-")
                == std::string::npos;
}

} // namespace

std::optional<std::string> uuid(std::string_view text) {
  auto out = lower(text);
  auto shape = out;
  std::ranges::replace_if(
      shape,
      [](char c) { return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'f'); },
      '0');
  if (shape != "00000000-0000-0000-0000-000000000000")
    return std::nullopt;
  return out;
}

std::optional<std::map<std::string, std::string>>
node_meta(std::string_view text) {
  constexpr std::size_t pairs_max = 64;
  constexpr std::size_t value_bytes_max = 512;
  std::map<std::string, std::string> out;
  for (const auto pair : split(text, ',')) {
    if (trim(pair).empty())
      continue;
    const auto at = pair.find_first_of("=:");
    if (at == std::string_view::npos)
      return std::nullopt;
    const auto key = trim(pair.substr(0, at));
    const auto value = trim(pair.substr(at + 1));
    if (!is_node_meta_key(key) || value.size() > value_bytes_max
        || !is_utf8(value) || !out.emplace(key, value).second
        || out.size() > pairs_max)
      return std::nullopt;
  }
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
