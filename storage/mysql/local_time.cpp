#include "storage/mysql/local_time.hpp"

#include <ctime>

#include "actors/core/base/database_url.hpp"
#include "actors/core/base/split.hpp"
#include "actors/core/base/text.hpp"
#include "actors/core/model/state_view.hpp"

namespace muster::storage::mysql {

namespace {

/// Takes a name, or an offset as `posix_time_zone` writes it.
std::optional<absl::TimeZone> zone_named(const std::string& name) {
  constexpr unsigned hours_max = 23;
  if (!name.starts_with("UTC+") && !name.starts_with("UTC-")) {
    absl::TimeZone found;
    return absl::LoadTimeZone(name, &found) ? std::optional(found)
                                            : std::nullopt;
  }
  auto rest = std::string_view(name).substr(4);
  const auto hours = parse_number<unsigned>(take_until(rest, ':'));
  const auto minutes = parse_number<unsigned>(rest.empty() ? "0" : rest);
  if (!hours || !minutes || *hours > hours_max || *minutes >= 60)
    return std::nullopt;
  const auto seconds = static_cast<int>(*hours * 3'600 + *minutes * 60);
  return absl::FixedTimeZone(name[3] == '-' ? seconds : -seconds);
}

} // namespace

local_time::local_time(const std::string& zone) {
  if (zone.empty())
    return;
  zone_ = zone_named(posix_time_zone(zone));
  if (!zone_)
    throw state_error{{errc::invalid_argument, "unknown time zone " + zone}};
}

std::string local_time::unix_ms_of(const std::string& local) const {
  std::tm parts{};
  const char* rest = ::strptime(local.c_str(), "%Y-%m-%d %H:%M:%S", &parts);
  if (rest == nullptr)
    return {};
  parts.tm_isdst = -1;
  std::string fraction = *rest == '.' ? rest + 1 : "";
  fraction.resize(3, '0');
  const auto seconds =
      zone_ ? absl::ToTimeT(absl::FromTM(parts, *zone_)) : std::mktime(&parts);
  return std::to_string(seconds * 1000
                        + parse_number<int>(fraction).value_or(0));
}

std::string local_time::text_of(std::int64_t unix_ms) const {
  const auto time = absl::FromUnixMillis(unix_ms);
  const auto seconds = absl::ToTimeT(time);
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  return absl::FormatTime(
      "%Y-%m-%d %H:%M:%E3S", time,
      zone_.value_or(absl::FixedTimeZone(static_cast<int>(parts.tm_gmtoff))));
}

} // namespace muster::storage::mysql
