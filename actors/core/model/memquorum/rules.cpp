#include "actors/core/model/memquorum/rules.hpp"

#include <algorithm>
#include <string>

#include "actors/core/base/utf8.hpp"

namespace muster::model::memory {

std::int32_t java_hash(std::string_view text) noexcept {
  std::uint32_t hash = 0;
  const auto add = [&hash](std::uint32_t unit) { hash = hash * 31 + unit; };
  while (!text.empty()) {
    const auto one = first_code_point(text);
    text.remove_prefix(std::max<std::size_t>(one.length, 1));
    if (one.length == 0) {
      add(0xFFFD);
    } else if (one.value < 0x10000) {
      add(one.value);
    } else {
      add(0xD800 + ((one.value - 0x10000) >> 10));
      add(0xDC00 + (one.value & 0x3FF));
    }
  }
  return static_cast<std::int32_t>(hash);
}

std::uint32_t shard_of(std::string_view user, std::uint64_t shards) noexcept {
  const auto total = static_cast<std::int64_t>(shards);
  return static_cast<std::uint32_t>((java_hash(user) % total + total) % total);
}

owned_key split_key(std::string_view combined) noexcept {
  if (combined.empty())
    return {"default", "unknown"};
  constexpr std::string_view mark = "user:";
  auto rest = combined;
  if (rest.starts_with(mark) && rest.size() > mark.size()
      && rest[mark.size()] != ':')
    rest.remove_prefix(mark.size());
  const auto colon = rest.find(':');
  if (colon == 0 || colon == std::string_view::npos)
    return {rest, combined};
  const auto key = rest.substr(colon + 1);
  return {rest.substr(0, colon), key.empty() ? combined : key};
}

result<void> check_name(std::string_view subject, std::string_view name,
                        std::size_t bytes_max) {
  const auto refuse = [subject](const std::string& why) {
    return fail(errc::invalid_argument, std::string(subject) + why);
  };
  if (name.empty())
    return refuse(" is required");
  if (name.size() > bytes_max)
    return refuse(" is longer than " + std::to_string(bytes_max) + " bytes");
  if (!is_utf8(name))
    return refuse(" is not UTF-8");
  return {};
}

result<void> check_key(std::string_view user, std::string_view key) {
  MUSTER_TRY(check_name("userId", user));
  return check_name("key", key, key_bytes_max);
}

result<void> check_value(std::string_view value) {
  if (value.size() <= value_bytes_max)
    return {};
  return fail(errc::invalid_argument, "value is longer than "
                                          + std::to_string(value_bytes_max)
                                          + " bytes");
}

} // namespace muster::model::memory
