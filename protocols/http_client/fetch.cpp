#include "protocols/http_client/fetch.hpp"

#include <algorithm>
#include <optional>
#include <vector>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/address.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/core/tcp_stream.hpp>
#include <boost/beast/http.hpp>

#include "actors/resolver/look_up.hpp"

namespace muster::http_client {

namespace {

namespace asio = boost::asio;
namespace beast = boost::beast;
using asio::ip::tcp;

constexpr std::size_t read_bytes = 64U << 10;
constexpr std::size_t head_bytes_max = 16U << 10;
constexpr unsigned http_1_1 = 11;

std::string authority_of(const request& what) {
  const bool v6 = what.host.find(':') != std::string::npos;
  return (v6 ? '[' + what.host + ']' : what.host) + ':'
         + std::to_string(what.port);
}

/// The usual port is left out, as by browsers: servers compare this text.
std::string host_header(const request& what) {
  auto out = authority_of(what);
  if (what.port == (what.trusted ? 443 : 80))
    out.erase(out.rfind(':'));
  return out;
}

using plain_stream = beast::tcp_stream;
using tls_stream = asio::ssl::stream<beast::tcp_stream>;

/// Who the server has to be. False: OpenSSL does not take the name.
bool expect(SSL* at, const std::string& host) {
  auto* rules = SSL_get0_param(at);
  X509_VERIFY_PARAM_set_hostflags(rules, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  boost::system::error_code is_name;
  asio::ip::make_address(host, is_name);
  if (!is_name)
    return X509_VERIFY_PARAM_set1_ip_asc(rules, host.c_str()) == 1;
  return SSL_set1_host(at, host.c_str()) == 1
         && SSL_set_tlsext_host_name(at, host.c_str()) == 1;
}

/// One request on an io_context of its own; each step starts the next.
template <class Stream>
class exchange {
public:
  /// `how`: what the stream is made with, beside the io_context.
  template <class... How>
  exchange(const request& what, const bounds& within, How&... how)
      : stream_(io_, how...) {
    parser_.body_limit(within.body_bytes_max);
    parser_.header_limit(head_bytes_max);
    // Beast reads as much as the buffer has room for, else 512 bytes at a time.
    buffer_.reserve(read_bytes);
    sent_.version(http_1_1);
    sent_.method_string(what.method);
    sent_.target(what.target);
    sent_.set(beast::http::field::host, host_header(what));
    sent_.set(beast::http::field::connection, "close");
    for (const auto& [name, value] : what.headers)
      sent_.set(name, value);
    sent_.body() = what.body;
    sent_.prepare_payload();
  }

  Stream& stream() noexcept { return stream_; }

  /// How it ended; none: the time was over first, or `stop` was.
  std::optional<beast::error_code> run(const std::vector<tcp::endpoint>& to,
                                       steady_time latest,
                                       const std::stop_token& stop) {
    connect(to);
    const std::stop_callback on_stop(stop, [this] { io_.stop(); });
    io_.run_until(latest);
    return ended_;
  }

  answer take() {
    auto got = parser_.release();
    return {got.result_int(), std::move(got.body()),
            std::string(got[beast::http::field::retry_after])};
  }

private:
  void connect(const std::vector<tcp::endpoint>& to) {
    beast::get_lowest_layer(stream_).async_connect(
        to, [this](beast::error_code ec, const auto&) {
          if (!go_on(ec))
            return;
          if constexpr (std::is_same_v<Stream, tls_stream>)
            stream_.async_handshake(tls_stream::client,
                                    [this](beast::error_code shaken) {
                                      if (go_on(shaken))
                                        write();
                                    });
          else
            write();
        });
  }
  void write() {
    beast::http::async_write(stream_, sent_,
                             [this](beast::error_code ec, std::size_t) {
                               if (go_on(ec))
                                 read();
                             });
  }
  void read() {
    beast::http::async_read(
        stream_, buffer_, parser_,
        [this](beast::error_code ec, std::size_t) { ended_ = ec; });
  }
  bool go_on(beast::error_code ec) {
    if (ec)
      ended_ = ec;
    return !ec;
  }

  asio::io_context io_;
  Stream stream_;
  beast::http::request<beast::http::string_body> sent_;
  beast::flat_buffer buffer_;
  beast::http::response_parser<beast::http::string_body> parser_;
  std::optional<beast::error_code> ended_;
};

bool is_of_http(beast::error_code ec) {
  return ec.category()
             == make_error_code(beast::http::error::body_limit).category()
         && ec != beast::http::error::end_of_stream
         && ec != beast::http::error::partial_message;
}

/// A look-up cannot be called off: who is to stop leaves it alone.
result<ip_addresses> addresses_of(const std::string& host, steady_time latest,
                                  const std::stop_token& stop) {
  constexpr milliseconds patience{200};
  const name_look_up asked(host);
  for (;;) {
    const auto now = system_clock().steady();
    const auto until =
        stop.stop_possible() ? std::min(latest, now + patience) : latest;
    auto found = asked.wait_until(until);
    if (found || found.error().code != errc::deadline_exceeded
        || until == latest || stop.stop_requested())
      return found;
  }
}

std::string why(beast::error_code ec, plain_stream&) {
  return ec.message();
}

std::string why(beast::error_code ec, tls_stream& at) {
  const auto verified = SSL_get_verify_result(at.native_handle());
  return verified == X509_V_OK
             ? ec.message()
             : std::string("certificate verification failed: ")
                   + X509_verify_cert_error_string(verified);
}

template <class Stream>
result<answer> finish(exchange<Stream>& one,
                      const std::vector<tcp::endpoint>& to, steady_time latest,
                      const std::stop_token& stop) {
  const auto ended = one.run(to, latest, stop);
  if (!ended)
    return fail(errc::deadline_exceeded, "timed out waiting for a response");
  if (*ended)
    return fail(is_of_http(*ended) ? errc::data_loss : errc::unavailable,
                why(*ended, one.stream()));
  return one.take();
}

result<answer> send(const request& what, const bounds& within,
                    const std::vector<tcp::endpoint>& to, steady_time latest,
                    const std::stop_token& stop) {
  if (!what.trusted) {
    exchange<plain_stream> one(what, within);
    return finish(one, to, latest, stop);
  }
  exchange<tls_stream> one(what, within, what.trusted->context());
  if (!expect(one.stream().native_handle(), what.host))
    return fail(errc::unavailable,
                "the host name is not valid for certificate verification");
  return finish(one, to, latest, stop);
}

} // namespace

result<answer> fetch(const request& what, const bounds& within,
                     const std::stop_token& stop) {
  const auto latest = system_clock().steady() + within.at_most;
  const auto told = [&](errc code, const std::string& text) {
    return stop.stop_requested()
               ? fail(errc::cancelled, authority_of(what) + ": canceled")
               : fail(code, authority_of(what) + ": " + text);
  };
  const auto addresses = addresses_of(what.host, latest, stop);
  if (!addresses)
    return told(addresses.error().code == errc::deadline_exceeded
                    ? errc::deadline_exceeded
                    : errc::unavailable,
                addresses.error().message);
  std::vector<tcp::endpoint> to;
  for (const auto& each : *addresses)
    if (!within.may_connect || within.may_connect(each))
      to.emplace_back(asio::ip::make_address(each), what.port);
  if (to.empty() && within.may_connect)
    return told(errc::permission_denied,
                "none of its addresses is in an allowed network");
  auto got = send(what, within, to, latest, stop);
  if (!got)
    return told(got.error().code,
                got.error().code == errc::deadline_exceeded
                    ? "no response within "
                          + std::to_string(within.at_most.count()) + " ms"
                    : got.error().message);
  return got;
}

} // namespace muster::http_client
