#include "protocols/outbound/client.hpp"

#include <cerrno>
#include <exception>
#include <optional>
#include <utility>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/this_coro.hpp>

#include "actors/core/base/error_reason.hpp"
#include "actors/support/breakers/breaker.hpp"
#include "protocols/outbound/blocking.hpp"
#include "protocols/outbound/request_writer.hpp"
#include "protocols/outbound/urls.hpp"

namespace muster::outbound {

using boost::asio::awaitable;

namespace {

constexpr unsigned redirects_max = 10;
constexpr milliseconds idle_connection_timeout{15'000};

errc code_of(failure::kind what) {
  switch (what) {
  case failure::kind::invalid_request:
    return errc::invalid_argument;
  case failure::kind::forbidden_address:
    return errc::permission_denied;
  case failure::kind::malformed:
  case failure::kind::too_large:
  case failure::kind::redirect:
    return errc::data_loss;
  case failure::kind::timeout:
    return errc::deadline_exceeded;
  case failure::kind::cancelled:
    return errc::cancelled;
  default:
    return errc::unavailable;
  }
}

/// A connection that is closed in response to a request does not count:
/// firewalls do that to input which they dislike, and a caller may choose it.
bool is_unreachable(failure::kind what) {
  using enum failure::kind;
  return what == lookup || what == connect || what == proxy || what == tls
         || what == certificate || what == timeout;
}

error_reason reason_of(const failure& why) {
  if (why.system_error == ECONNREFUSED)
    return error_reason::connection_refused;
  // A server rejects the client's certificate with one of several TLS alerts,
  // which can arrive after the handshake. OpenSSL's text names them all so.
  return why.what == failure::kind::certificate
                 || why.detail.contains("certificate")
             ? error_reason::certificate_rejected
             : error_reason::none;
}

std::unexpected<error> error_of(const failure& why, const http_url& url) {
  auto text = authority(url.host, url.port).append(": ");
  if (why.what == failure::kind::certificate)
    text += "certificate verification failed: ";
  return fail(code_of(why.what), text.append(why.detail), reason_of(why));
}

awaitable<outcome<void>> read_body(http_stream& from, std::size_t bytes_max,
                                   std::string& into) {
  while (into.size() <= bytes_max) {
    const auto size = co_await from.read(into);
    MUSTER_CO_TRY(size);
    if (*size == 0)
      co_return outcome<void>();
  }
  const failure too_large{failure::kind::too_large, "body limit exceeded"};
  co_return std::unexpected(too_large);
}

} // namespace

http_stream::http_stream(const boost::asio::any_io_executor& executor,
                         request request, call_options how)
    : request_(std::move(request)), options_(std::move(how)),
      first_host_(request_.url.host),
      link_(executor, options_.timeout, options_.stop) {}

awaitable<outcome<void>> http_stream::open() {
  MUSTER_CO_TRY(validate(request_));
  for (unsigned redirects = 1;; ++redirects) {
    auto done = co_await exchange();
    if (!done || !follows_redirect(options_.redirects, request_, head()))
      co_return done;
    if (redirects == redirects_max)
      co_return link_.failed(failure::kind::redirect,
                             "stopped after 10 redirects");
    done = apply_redirect(options_.redirects, request_, head(), first_host_);
    if (!done)
      co_return link_.failed(done.error().what, done.error().detail);
    if (request_.url.host != first_host_ && !allowed_addresses().allows)
      co_return link_.failed(failure::kind::redirect, "refused a redirect from "
                                                          + first_host_
                                                          + " to another host");
  }
}

address_options http_stream::allowed_addresses() const {
  auto out = options_.addresses;
  if (!out.allows && request_.url.host != first_host_)
    out.allows = options_.redirect_allows;
  return out;
}

awaitable<outcome<void>> http_stream::exchange() {
  const auto proxy = co_await connect();
  MUSTER_CO_TRY(proxy);
  if (request_.url.is_secure) {
    auto secured = co_await link_.start_tls(request_.url.host, options_.tls);
    MUSTER_CO_TRY(secured);
  }
  const auto* addressed = *proxy ? &**proxy : nullptr;
  co_return co_await send(addressed);
}

awaitable<outcome<void>> http_stream::send(const http_url* proxy) {
  const auto bytes =
      request_head(request_, proxy, keeps_alive_).append(request_.body);
  auto sent = co_await link_.write(bytes);
  // A server may respond and close before it has read the whole request.
  // Without a use for the body, even its framing headers do not matter.
  std::string_view method = request_.method;
  if (options_.body == body_use::none)
    method = "HEAD";
  auto received = co_await read_head(method);
  if (!received && !sent)
    co_return sent;
  co_return received;
}

awaitable<outcome<std::optional<http_url>>> http_stream::connect() {
  const auto& to = request_.url;
  std::optional<http_url> proxy;
  if (options_.proxies != nullptr) {
    auto chosen = options_.proxies->proxy_for(to);
    if (!chosen)
      co_return link_.failed(failure::kind::proxy, chosen.error().message);
    proxy = std::move(*chosen);
  }
  // A proxy could resolve the name to an address that the filter refuses. So a
  // filtered request resolves it here, and gives the proxy only the addresses.
  ip_addresses hosts(1, to.host);
  const auto allowed = allowed_addresses();
  if (!proxy || allowed.allows) {
    auto found = co_await link_.resolve(to.host, to.port, allowed);
    MUSTER_CO_TRY(found);
    hosts = std::move(*found);
  }
  const auto way = proxy ? choose_route(request_, hosts) : route::direct;
  outcome<void> connected;
  if (way == route::direct)
    connected = co_await link_.connect(hosts, to.port);
  else if (way == route::tunnel)
    connected = co_await open_tunnel(*proxy, hosts);
  else
    connected = co_await connect_to_proxy(*proxy);
  if (way != route::forward)
    proxy.reset();
  MUSTER_CO_TRY(connected);
  co_return proxy;
}

awaitable<outcome<void>> http_stream::connect_to_proxy(const http_url& proxy) {
  // The operator chose the proxy, so the caller's filter does not apply to it.
  const address_options unfiltered;
  auto connected = co_await link_.connect(proxy.host, proxy.port, unfiltered);
  if (!connected)
    connected.error().detail = "proxy " + authority(proxy.host, proxy.port)
                               + ": " + connected.error().detail;
  co_return connected;
}

awaitable<outcome<void>> http_stream::open_tunnel(const http_url& proxy,
                                                  const ip_addresses& hosts) {
  for (const auto& host : hosts) {
    const auto bytes =
        tunnel_request(authority(host, request_.url.port), proxy);
    auto done = co_await connect_to_proxy(proxy);
    if (done)
      done = co_await link_.write(bytes);
    if (done)
      done = co_await read_head("CONNECT");
    if (!done || head().status / 100 == 2)
      co_return done;
  }
  co_return link_.failed(failure::kind::proxy,
                         "proxy " + authority(proxy.host, proxy.port)
                             + " refused the tunnel with HTTP status "
                             + std::to_string(head().status));
}

awaitable<outcome<void>> http_stream::read_head(std::string_view method) {
  parser_ = response_parser(method, decodes_gzip(request_));
  input_.clear();
  std::string no_body;
  while (!parser_.has_head()) {
    auto received = co_await receive();
    MUSTER_CO_TRY(received);
    if (const auto parsed = parser_.parse(input_, no_body); !parsed)
      co_return link_.failed(parsed.error().what, parsed.error().detail);
  }
  co_return outcome<void>();
}

awaitable<outcome<void>> http_stream::receive() {
  const auto size = co_await link_.read(input_);
  // RFC 9112, 9.8: an attacker can cause this end, so it proves nothing.
  const bool accepts_end = !size && size.error().lacks_close_notify
                           && options_.body != body_use::whole;
  if (!size && !accepts_end)
    co_return std::unexpected(size.error());
  if (size.value_or(0) == 0)
    if (const auto complete = parser_.finish(); !complete)
      co_return link_.failed(complete.error().what, complete.error().detail);
  co_return outcome<void>();
}

awaitable<outcome<std::size_t>> http_stream::read(std::string& into) {
  const auto before = into.size();
  for (;;) {
    if (const auto parsed = parser_.parse(input_, into); !parsed)
      co_return link_.failed(parsed.error().what, parsed.error().detail);
    if (into.size() > before || parser_.is_done())
      co_return into.size() - before;
    const auto received = co_await receive();
    MUSTER_CO_TRY(received);
  }
}

awaitable<result<response>> fetch(request request, call_options how) {
  const auto limit = how.body_bytes_max;
  const bool is_body_optional = how.body == body_use::optional;
  const auto breaker = how.breaker;
  if (breaker)
    MUSTER_CO_TRY(breaker->admit());
  const auto executor = co_await boost::asio::this_coro::executor;
  http_stream stream(executor, std::move(request), std::move(how));
  const auto opened = co_await stream.open();
  if (!opened) {
    auto why = error_of(opened.error(), stream.url());
    if (breaker && is_unreachable(opened.error().what))
      breaker->unreachable(why.error());
    co_return why;
  }
  if (breaker)
    breaker->reached();
  auto out = stream.head();
  const auto read = co_await read_body(stream, limit, out.body);
  if (read)
    co_return out;
  if (is_body_optional)
    co_return stream.head();
  co_return error_of(read.error(), stream.url());
}

connection_pool::connection_pool(call_options how, std::size_t idle_max)
    : options_(std::move(how)), idle_max_(idle_max) {
  options_.proxies = nullptr;
  options_.redirects = redirect_policy::never;
}

awaitable<result<response>> connection_pool::fetch(request request,
                                                   milliseconds timeout,
                                                   std::stop_token stop) {
  auto done = validate(request);
  std::unique_ptr<http_stream> stream;
  const auto follow_stop = [&stream, &stop] {
    if (stream && stop.stop_requested())
      stream->cancel();
  };
  const std::stop_callback on_stop(stop, follow_stop);
  if (done && !idle_.empty()) {
    stream = std::move(idle_.back());
    idle_.pop_back();
    stream->request_ = request;
    stream->expires_after(timeout);
    const bool has_expired = stream->link_.has_ended();
    follow_stop();
    done = co_await stream->send(nullptr);
    // The other connections have been idle for even longer.
    if (!done && !stop.stop_requested())
      idle_.clear();
    if (!done && (has_expired || done.error().what == failure::kind::closed))
      stream.reset();
  }
  if (!stream) {
    const auto executor = co_await boost::asio::this_coro::executor;
    stream = std::make_unique<http_stream>(executor, request, options_);
    stream->keeps_alive_ = true;
    stream->expires_after(timeout);
    follow_stop();
    done = co_await stream->open();
  }
  auto out = stream->head();
  if (done)
    done = co_await read_body(*stream, options_.body_bytes_max, out.body);
  if (!done)
    co_return error_of(done.error(), request.url);
  if (idle_.size() < idle_max_ && stream->input_.empty()
      && !ascii::equal_ignoring_case(out.header("Connection"), "close")) {
    stream->expires_after(idle_connection_timeout);
    idle_.push_back(std::move(stream));
  }
  co_return out;
}

result<response> fetch_blocking(request request, call_options how) {
  boost::asio::io_context io(1);
  result<response> out;
  boost::asio::co_spawn(
      io, fetch(std::move(request), std::move(how)),
      [&out](const std::exception_ptr& thrown, result<response> got) {
        if (thrown)
          std::rethrow_exception(thrown);
        out = std::move(got);
      });
  io.run();
  return out;
}

} // namespace muster::outbound
