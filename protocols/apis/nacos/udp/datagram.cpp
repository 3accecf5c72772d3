#include "protocols/apis/nacos/udp/datagram.hpp"

#include "actors/core/base/text.hpp"
#include "protocols/base/text/gzip.hpp"
#include "protocols/base/text/json.hpp"
#include "protocols/base/text/json_out.hpp"

namespace muster::nacos::udp {

namespace {

constexpr common::json_limits ack_limits{ack_bytes_max, 4, 16U << 10U};

} // namespace

std::optional<std::string> encode_push(std::string_view service_info,
                                       std::uint64_t id) {
  if (service_info.size() > text_bytes_max)
    return std::nullopt;
  std::string text;
  text.reserve(service_info.size() * 5 / 4 + 64);
  common::json_out(text)
      .object()
      .member("type", "dom")
      .member("data", service_info)
      .member("lastRefTime", id)
      .end();
  if (text.size() < plain_bytes_max)
    return text;
  return common::gzip_within(text, datagram_bytes_max);
}

std::optional<std::uint64_t> parse_ack(std::string_view datagram) {
  const auto parsed = common::parse_json(datagram, ack_limits);
  if (!parsed)
    return std::nullopt;
  const auto* type = (*parsed)->find("type");
  const auto* id = (*parsed)->find("lastRefTime");
  if (!type || !id || type->text() != "push-ack")
    return std::nullopt;
  return parse_number<std::uint64_t>(id->text());
}

} // namespace muster::nacos::udp
