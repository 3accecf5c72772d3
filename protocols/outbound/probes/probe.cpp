#include "protocols/outbound/probes/probe.hpp"

#include <algorithm>
#include <array>
#include <cerrno>

#include <boost/asio/ip/udp.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "protocols/outbound/client.hpp"
#include "protocols/outbound/probes/deadline.hpp"
#include "protocols/outbound/probes/protocols.hpp"
#include "protocols/outbound/urls.hpp"

namespace muster::outbound::probes {

namespace {

namespace asio = boost::asio;
using asio::awaitable;

constexpr std::size_t probed_addresses_max = 4;

report failed_with(failure why) {
  return {.error = std::move(why)};
}

failure udp_failure(boost::system::error_code ec, bool was_connected,
                    std::string address) {
  const bool is_shortage = ec.value() == EMFILE || ec.value() == ENFILE
                           || ec.value() == ENOBUFS || ec.value() == ENOMEM;
  const auto otherwise =
      was_connected ? failure::kind::closed : failure::kind::connect;
  return {is_shortage ? failure::kind::no_resources : otherwise, ec.message(),
          ec.value(), std::move(address), was_connected};
}

awaitable<report> send_datagram(const udp& what, const ip_addresses& addresses,
                                std::uint16_t port, milliseconds timeout,
                                const std::stop_token& stop) {
  const auto executor = co_await asio::this_coro::executor;
  asio::ip::udp::socket socket(executor);
  boost::system::error_code ec;
  std::string address;
  for (const auto& ip : addresses) {
    address = authority(ip, port);
    socket.close(ec);
    const auto parsed = asio::ip::make_address(ip, ec);
    if (!ec)
      socket.connect({parsed, port}, ec);
    if (!ec)
      break;
  }
  if (ec)
    co_return failed_with(udp_failure(ec, false, address));
  const deadline limit(executor, timeout, stop, [&socket] {
    boost::system::error_code ignored;
    socket.close(ignored);
  });
  auto token = asio::redirect_error(asio::use_awaitable, ec);
  std::array<char, 1> first_byte{};
  co_await socket.async_send(asio::buffer(what.payload), token);
  if (!ec)
    co_await socket.async_receive(asio::buffer(first_byte), token);
  if (limit.ended() == failure::kind::cancelled)
    co_return failed_with({failure::kind::cancelled, "canceled"});
  if (ec && !limit.ended())
    co_return failed_with(udp_failure(ec, true, address));
  co_return report();
}

awaitable<report> send_request(const request& what, const http& how,
                               const std::stop_token& stop) {
  outbound::request sent{.url = {what.uses_tls, what.host, what.port, how.path,
                                 how.query, how.credentials},
                         .method = how.method,
                         .headers = how.headers,
                         .body = how.body,
                         .marker = "check"};
  call_options options{.timeout = what.timeout,
                       .tls = what.tls,
                       .addresses = what.addresses,
                       .proxies = nullptr,
                       .redirects = how.follow_redirects
                                        ? redirect_policy::any
                                        : redirect_policy::never,
                       .stop = stop};
  const auto executor = co_await asio::this_coro::executor;
  http_stream stream(executor, std::move(sent), std::move(options));
  const auto opened = co_await stream.open();
  report out{.status = stream.head().status, .reason = stream.head().reason};
  if (!opened)
    out.error = opened.error();
  while (opened && out.body.size() < how.body_bytes_max) {
    const auto size = co_await stream.read(out.body);
    if (!size || *size == 0)
      break;
  }
  out.body.resize(std::min(out.body.size(), how.body_bytes_max));
  co_return out;
}

awaitable<report> probe_once(const request& what, const std::stop_token& stop) {
  if (const auto* how = std::get_if<http>(&what.protocol))
    co_return co_await send_request(what, *how, stop);
  const auto ends_at = system_clock().steady() + what.timeout;
  const auto executor = co_await asio::this_coro::executor;
  connection link(executor, what.timeout, stop);
  const auto found =
      co_await link.resolve(what.host, what.port, what.addresses);
  if (!found)
    co_return failed_with(found.error());
  const auto left = ends_at - system_clock().steady();
  if (const auto* how = std::get_if<udp>(&what.protocol))
    co_return co_await send_datagram(*how, *found, what.port, left, stop);
  if (const auto* how = std::get_if<mysql>(&what.protocol))
    co_return co_await query_mysql(*how, found->front(), what.port, left, stop);

  const bool is_tcp = std::holds_alternative<tcp>(what.protocol);
  auto done = co_await link.connect(*found, what.port);
  if (done && what.uses_tls) {
    auto tls = what.tls;
    tls.alpn = std::string(is_tcp ? "" : "h2");
    done = co_await link.start_tls(what.host, tls);
  }
  if (!done)
    co_return failed_with(done.error());
  if (is_tcp)
    co_return report();
  if (const auto* how = std::get_if<grpc>(&what.protocol))
    co_return co_await call_health(link, *how, what.uses_tls);
  co_return co_await ping(link);
}

/// Of several unhealthy addresses, the one with the lowest rank is reported: it
/// says the most about the target.
int rank_of(const report& got) {
  if (!got.error)
    return 0;
  if (is_local_problem(*got.error))
    return 2;
  return got.error->system_error == ECONNREFUSED ? 1 : 0;
}

awaitable<outcome<ip_addresses>> addresses_of(const request& what,
                                              const std::stop_token& stop) {
  const auto executor = co_await asio::this_coro::executor;
  connection link(executor, what.timeout, stop);
  auto found = co_await link.resolve(what.host, what.port, what.addresses);
  if (!found && found.error().what == failure::kind::timeout) {
    found.error().what = failure::kind::lookup;
    found.error().system_error = ETIMEDOUT;
  }
  co_return found;
}

} // namespace

bool is_local_problem(const failure& why) {
  return why.what == failure::kind::no_resources
         || why.system_error == EADDRNOTAVAIL
         || why.system_error == EAFNOSUPPORT;
}

awaitable<report> run(request request, std::stop_token stop) {
  if (!request.is_healthy)
    co_return co_await probe_once(request, stop);
  auto found = co_await addresses_of(request, stop);
  if (!found)
    co_return failed_with(found.error());
  found->resize(std::min(found->size(), probed_addresses_max));
  std::optional<report> best;
  for (const auto& ip : *found) {
    request.addresses.lookup = [&ip](const std::string&) {
      return result<ip_addresses>(ip_addresses(1, ip));
    };
    auto got = co_await probe_once(request, stop);
    if (stop.stop_requested() || request.is_healthy(got))
      co_return got;
    if (!best || rank_of(got) <= rank_of(*best))
      best = std::move(got);
  }
  co_return std::move(*best);
}

} // namespace muster::outbound::probes
