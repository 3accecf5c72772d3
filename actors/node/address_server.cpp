#include "actors/node/address_server.hpp"

#include <chrono>
#include <string>
#include <utility>

#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <spdlog/spdlog.h>

#include "actors/node/settings/text_file.hpp"
#include "protocols/outbound/blocking.hpp"

namespace muster {

namespace {

constexpr auto pause_between = std::chrono::seconds(1);
constexpr unsigned http_ok = 200;

result<std::vector<member_address>> ask_once(const settings& s) {
  const auto& from = s.cluster;
  // Like the members that it lists, it is reached without a proxy.
  auto got = outbound::fetch_blocking(
      {.url = {.is_secure = false,
               .host = from.address_server_domain,
               .port = from.address_server_port,
               .path = from.address_server_url.empty()
                           ? "/"
                           : from.address_server_url}},
      {.timeout = milliseconds{3'000},
       .body_bytes_max = 256U << 10U,
       .proxies = nullptr});
  if (!got)
    return std::unexpected(got.error());
  if (got->status != http_ok)
    return fail(errc::unavailable,
                "it responded with status " + std::to_string(got->status));
  const auto text = source::decode_text(std::move(got->body));
  if (!text)
    return fail(errc::invalid_argument, "its list " + text.error().message);
  auto list = parse_member_list(*text);
  if (!list)
    return fail(errc::invalid_argument,
                "invalid list: " + list.error().message);
  if (list->empty())
    return fail(errc::failed_precondition, "its list is empty");
  return list;
}

void pause() {
  boost::asio::io_context io;
  boost::asio::steady_timer timer(io, pause_between);
  timer.wait();
}

} // namespace

result<std::optional<std::vector<member_address>>>
address_server_members(const settings& s) {
  const auto whom = "http://" + s.cluster.address_server_domain + ':'
                    + std::to_string(s.cluster.address_server_port)
                    + s.cluster.address_server_url;
  for (std::uint32_t number = 1;; ++number) {
    auto list = ask_once(s);
    if (list)
      return std::optional{std::move(*list)};
    const auto& why = list.error().message;
    if (number >= s.cluster.address_server_tries)
      return fail(errc::unavailable,
                  "cannot get the member list from the address server " + whom
                      + " (core.member.lookup.type=address-server, "
                      + "address.server.domain, .port, .url): " + why);
    spdlog::warn("address server {}: {}; attempt {} of {}", whom, why, number,
                 s.cluster.address_server_tries);
    pause();
  }
}

} // namespace muster
