#include "protocols/apis/consul/v1/base/values.hpp"

#include <algorithm>
#include <array>
#include <bit>

#include <google/protobuf/util/time_util.h>

#include "actors/core/base/hex.hpp"
#include "actors/core/base/text.hpp"
#include "actors/support/accounts/random.hpp"
#include "protocols/base/text/words.hpp"

namespace muster::consul::v1 {

namespace {

constexpr std::uint64_t second_ns = 1'000'000'000;
constexpr std::size_t uuid_size = 36;
constexpr std::array<std::size_t, 4> uuid_dashes{8, 13, 18, 23};

/// `unit` is a power of ten.
std::string with_fraction(std::uint64_t ns, std::uint64_t unit) {
  auto fraction = std::to_string(unit + ns % unit).substr(1);
  fraction.erase(fraction.find_last_not_of('0') + 1);
  return std::to_string(ns / unit) + (fraction.empty() ? "" : ".") + fraction;
}

std::string as_uuid(std::string_view bytes) {
  auto out = to_hex(bytes.substr(0, 16));
  for (const auto at : uuid_dashes)
    out.insert(at, 1, '-');
  return out;
}

} // namespace

std::string duration_text(nanoseconds span) {
  const auto bits = static_cast<std::uint64_t>(span.count());
  const auto ns = span.count() < 0 ? -bits : bits;
  std::string out = span.count() < 0 ? "-" : "";
  if (ns != 0 && ns < second_ns)
    return out
           + (ns < 1'000       ? std::to_string(ns) + "ns"
              : ns < 1'000'000 ? with_fraction(ns, 1'000) + "µs"
                               : with_fraction(ns, 1'000'000) + "ms");
  const auto minutes = ns / second_ns / 60;
  if (minutes >= 60)
    out += std::to_string(minutes / 60) + 'h';
  if (minutes > 0)
    out += std::to_string(minutes % 60) + 'm';
  return out + with_fraction(ns % (60 * second_ns), second_ns) + 's';
}

std::optional<std::uint64_t> read_time(std::string_view text) {
  using google::protobuf::util::TimeUtil;
  google::protobuf::Timestamp read;
  if (!TimeUtil::FromString(std::string(text), &read))
    return std::nullopt;
  return std::max<std::int64_t>(TimeUtil::TimestampToMilliseconds(read), 0);
}

std::string generate_uuid() {
  return as_uuid(accounts::random_bytes(16));
}

std::string uuid_of(std::string_view text) {
  return as_uuid(sha256(text));
}

std::string_view uuid_fault(std::string_view text) {
  if (text.size() != uuid_size)
    return "uuid string is wrong length";
  for (std::size_t at = 0; at < uuid_size; ++at) {
    const std::string_view allowed = std::ranges::count(uuid_dashes, at) != 0
                                         ? "-"
                                         : "0123456789abcdefABCDEF";
    if (!allowed.contains(text[at]))
      return "uuid is improperly formatted";
  }
  return {};
}

result<std::string>
interpolate(std::string_view text,
            const std::function<std::optional<std::string>(std::string_view)>&
                value_of) {
  constexpr std::size_t bytes_max = 4'096;
  std::string out;
  for (auto at = text.find("${"); at != text.npos; at = text.find("${")) {
    const auto end = text.find('}', at);
    if (end == text.npos)
      return fail(errc::invalid_argument, "${ has no closing }");
    const auto name = common::trim(text.substr(at + 2, end - at - 2));
    const auto value = value_of(name);
    if (!value)
      return fail(errc::invalid_argument,
                  "unknown variable accessed: " + std::string(name));
    if (out.append(text.substr(0, at)).append(*value).size() > bytes_max)
      return fail(errc::invalid_argument,
                  "the interpolated text exceeds 4096 bytes");
    text.remove_prefix(end + 1);
  }
  return out.append(text);
}

} // namespace muster::consul::v1
