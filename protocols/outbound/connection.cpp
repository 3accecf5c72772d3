#include "protocols/outbound/connection.hpp"

#include <algorithm>
#include <cerrno>
#include <deque>
#include <optional>

#include <unistd.h>

#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/ssl/error.hpp>
#include <boost/asio/ssl/stream.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/use_awaitable.hpp>

#include "actors/core/base/host_port.hpp"
#include "protocols/outbound/urls.hpp"

namespace muster::outbound {

namespace asio = boost::asio;
using asio::awaitable;
using asio::ip::tcp;
using boost::system::error_code;

namespace {

constexpr std::size_t read_bytes = 16U << 10U;
constexpr milliseconds attempt_delay_min{25};
constexpr milliseconds attempt_delay_max{250};
constexpr std::size_t open_attempts_max = 8;
constexpr milliseconds lookup_poll_min{1};
constexpr milliseconds lookup_poll_max{100};

auto storing_error(error_code& into) {
  return asio::redirect_error(asio::use_awaitable, into);
}

bool is_ip_literal(const std::string& host) {
  error_code invalid;
  asio::ip::make_address(host, invalid);
  return !invalid;
}

bool is_local_shortage(error_code ec) {
  return ec.category() == boost::system::system_category()
         && (ec.value() == EMFILE || ec.value() == ENFILE
             || ec.value() == ENOBUFS || ec.value() == ENOMEM
             || ec.value() == EAGAIN);
}

/// Alternates between IPv6 and IPv4, starting with the first one's family.
ip_addresses interleaved(const ip_addresses& all) {
  ip_addresses preferred;
  ip_addresses others;
  for (const auto& ip : all)
    (ip.contains(':') == all.front().contains(':') ? preferred : others)
        .push_back(ip);
  ip_addresses out;
  for (std::size_t i = 0; out.size() < all.size(); ++i)
    for (const auto* family : {&preferred, &others})
      if (i < family->size())
        out.push_back((*family)[i]);
  return out;
}

/// False if OpenSSL does not accept the name.
bool expect_server(SSL* session, const std::string& name) {
  auto* rules = SSL_get0_param(session);
  X509_VERIFY_PARAM_set_hostflags(rules, X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS);
  if (is_ip_literal(name))
    return X509_VERIFY_PARAM_set1_ip_asc(rules, name.c_str()) == 1;
  // Neither certificates nor SNI have the dot of an absolute name.
  const auto bare = name.substr(0, name.find_last_not_of('.') + 1);
  return parse_host(bare) && SSL_set1_host(session, bare.c_str()) == 1
         && SSL_set_tlsext_host_name(session, bare.c_str()) == 1;
}

std::optional<result<ip_addresses>> poll_lookup(const name_look_up& pending) {
  auto found = pending.wait_until({});
  if (!found && found.error().code == errc::deadline_exceeded)
    return std::nullopt;
  return found;
}

/// The attempts of one `connect`. Their handlers may run after it has ended.
struct connect_race {
  std::deque<tcp::socket> sockets;
  std::size_t failures = 0;
  std::optional<std::size_t> winner;
  error_code error; ///< the first one, unless a later one is a local shortage
  std::size_t failed_index = 0;

  void record(std::size_t index, error_code ec) {
    // A server that resets the connection has accepted it before.
    if (!ec || ec == asio::error::connection_reset
        || ec == asio::error::broken_pipe) {
      if (!winner && sockets[index].is_open())
        winner = index;
      else
        ++failures;
      return;
    }
    ++failures;
    if (ec != asio::error::operation_aborted
        && (!error || is_local_shortage(ec))) {
      error = ec;
      failed_index = index;
    }
  }

  void close(std::size_t index) {
    error_code ignored;
    sockets[index].close(ignored);
  }
};

} // namespace

struct connection::state : std::enable_shared_from_this<state> {
  explicit state(const asio::any_io_executor& executor)
      : deadline(executor), wakeup(executor), socket(executor) {}

  void close() {
    error_code ignored;
    socket.close(ignored);
    for (std::size_t i = 0; race && i < race->sockets.size(); ++i)
      race->close(i);
    race.reset();
  }

  void end(failure::kind why) {
    if (!ended)
      ended = why;
    close();
    wakeup.cancel();
    deadline.cancel();
  }

  void start_attempt(const std::string& ip, std::uint16_t port) {
    const auto index = race->sockets.size();
    auto& attempt = race->sockets.emplace_back(socket.get_executor());
    if (index >= open_attempts_max)
      race->close(index - open_attempts_max);
    error_code invalid;
    const auto parsed = asio::ip::make_address(ip, invalid);
    if (invalid)
      return race->record(index, invalid);
    attempt.async_connect({parsed, port}, [weak = weak_from_this(), own = race,
                                           index](error_code ec) {
      own->record(index, ec);
      if (const auto self = weak.lock(); self && self->race == own)
        self->wakeup.cancel();
    });
  }

  std::unexpected<failure> failed(failure::kind kind, std::string detail,
                                  int system_error = 0) const {
    if (ended) {
      kind = *ended;
      system_error = 0;
      detail =
          kind == failure::kind::timeout
              ? "no response within " + std::to_string(timeout.count()) + " ms"
              : "canceled";
    }
    return std::unexpected(
        failure{kind, std::move(detail), system_error, address, is_connected});
  }

  std::unexpected<failure> failed(failure::kind kind, error_code ec) const {
    if (ec == asio::error::operation_aborted)
      return failed(failure::kind::cancelled, "canceled");
    const bool is_errno = ec.category() == boost::system::system_category();
    auto out = failed(kind, ec.message(), is_errno ? ec.value() : 0);
    out.error().lacks_close_notify =
        !ended && ec == asio::ssl::error::stream_truncated;
    return out;
  }

  asio::steady_timer deadline;
  asio::steady_timer wakeup; ///< cancelled to resume the waiting coroutine
  tcp::socket socket;
  std::optional<asio::ssl::stream<tcp::socket&>> tls;
  std::shared_ptr<connect_race> race;
  milliseconds timeout{};
  std::optional<failure::kind> ended;
  std::string address;
  bool is_connected = false;
};

connection::connection(const asio::any_io_executor& executor,
                       milliseconds timeout, const std::stop_token& stop)
    : state_(std::make_shared<state>(executor)),
      on_stop_(stop, [executor, weak = std::weak_ptr(state_)] {
        asio::post(executor, [weak] {
          if (const auto self = weak.lock())
            self->end(failure::kind::cancelled);
        });
      }) {
  if (stop.stop_requested())
    cancel();
  expires_after(timeout);
}

connection::~connection() {
  state_->close();
}

void connection::expires_after(milliseconds timeout) {
  // Keeps the timer's nanoseconds from overflowing.
  constexpr milliseconds longest = std::chrono::years{10};
  if (state_->ended)
    return;
  state_->timeout = timeout;
  state_->deadline.expires_after(std::min(timeout, longest));
  state_->deadline.async_wait([weak = std::weak_ptr(state_)](error_code ec) {
    const auto self = weak.lock();
    // The deadline may have moved while this handler was queued.
    if (!ec && self
        && self->deadline.expiry() <= asio::steady_timer::clock_type::now())
      self->end(failure::kind::timeout);
  });
}

bool connection::has_ended() const {
  return state_->ended.has_value();
}

void connection::cancel() {
  state_->end(failure::kind::cancelled);
}

std::unexpected<failure> connection::failed(failure::kind kind,
                                            std::string detail) const {
  return state_->failed(kind, std::move(detail));
}

awaitable<outcome<ip_addresses>>
connection::resolve(const std::string& host, std::uint16_t port,
                    const address_options& how) {
  auto& s = *state_;
  s.address = authority(host, port);
  s.is_connected = false;
  std::optional<name_look_up> pending;
  if (!how.lookup)
    pending.emplace(host);
  // Polling lets a lookup outlive this executor: it cannot be cancelled.
  std::optional<result<ip_addresses>> found;
  for (milliseconds waited{0}; !s.ended;) {
    found = pending ? poll_lookup(*pending) : how.lookup(host);
    if (found)
      break;
    const auto pause = std::clamp(waited / 4, lookup_poll_min, lookup_poll_max);
    waited += pause;
    s.wakeup.expires_after(pause);
    error_code ignored;
    co_await s.wakeup.async_wait(storing_error(ignored));
  }
  if (!found) {
    auto interrupted = s.failed(failure::kind::lookup, std::string());
    if (s.ended == failure::kind::timeout)
      interrupted.error().detail =
          "cannot resolve " + host + ": the DNS lookup timed out";
    co_return interrupted;
  }
  if (!*found)
    co_return s.failed(failure::kind::lookup, found->error().message);
  auto addresses = std::move(**found);
  if (addresses.empty())
    co_return s.failed(failure::kind::lookup, host + " has no address");
  s.address = authority(addresses.front(), port);
  if (how.allows)
    std::erase_if(addresses, std::not_fn(std::cref(how.allows)));
  if (addresses.empty())
    co_return s.failed(failure::kind::forbidden_address,
                       "none of its addresses is in an allowed network");
  co_return addresses;
}

awaitable<outcome<void>> connection::connect(const ip_addresses& addresses,
                                             std::uint16_t port) {
  using timer_clock = asio::steady_timer::clock_type;
  auto& s = *state_;
  s.close();
  s.tls.reset();
  s.is_connected = false;
  if (addresses.empty())
    co_return s.failed(failure::kind::lookup, "no address to connect to");
  const auto order = interleaved(addresses);
  s.address = authority(order.front(), port);
  const auto race = s.race = std::make_shared<connect_race>();
  const auto delay = std::clamp<timer_clock::duration>(
      (s.deadline.expiry() - timer_clock::now()) / std::ssize(order),
      attempt_delay_min, attempt_delay_max);
  // Each round follows a failed attempt or the delay.
  while (!s.ended && !race->winner && race->failures < order.size()) {
    if (race->sockets.size() < order.size())
      s.start_attempt(order[race->sockets.size()], port);
    if (race->failures == race->sockets.size())
      continue;
    s.wakeup.expires_at(race->sockets.size() < order.size()
                            ? timer_clock::now() + delay
                            : timer_clock::time_point::max());
    error_code ignored;
    co_await s.wakeup.async_wait(storing_error(ignored));
  }
  if (s.ended || !race->winner) {
    if (!s.ended)
      s.address = authority(order[race->failed_index], port);
    s.close();
    co_return s.failed(is_local_shortage(race->error)
                           ? failure::kind::no_resources
                           : failure::kind::connect,
                       race->error);
  }
  auto connected = std::move(race->sockets[*race->winner]);
  s.close();
  s.socket = std::move(connected);
  s.address = authority(order[*race->winner], port);
  s.is_connected = true;
  error_code ignored;
  s.socket.set_option(tcp::no_delay(true), ignored);
  co_return outcome<void>();
}

awaitable<outcome<void>> connection::connect(const std::string& host,
                                             std::uint16_t port,
                                             const address_options& how) {
  const auto addresses = co_await resolve(host, port, how);
  MUSTER_CO_TRY(addresses);
  co_return co_await connect(*addresses, port);
}

awaitable<outcome<void>> connection::start_tls(const std::string& host,
                                               const tls_options& how) {
  auto& s = *state_;
  auto trusted = how.trusted;
  if (!trusted) {
    const auto& fallback = trust_store::of_system();
    if (!fallback)
      co_return s.failed(failure::kind::tls, fallback.error().message);
    trusted = *fallback;
  }
  auto* session = s.tls.emplace(s.socket, trusted->context()).native_handle();
  if (how.skip_verify)
    SSL_set_verify(session, SSL_VERIFY_NONE, nullptr);
  if (!expect_server(session, how.server_name.empty() ? host : how.server_name))
    co_return s.failed(failure::kind::tls, "invalid server name");
  if (!how.alpn.empty()) {
    const auto list = static_cast<char>(how.alpn.size()) + how.alpn;
    SSL_set_alpn_protos(session,
                        reinterpret_cast<const unsigned char*>(list.data()),
                        static_cast<unsigned>(list.size()));
  }
  error_code ec;
  co_await s.tls->async_handshake(asio::ssl::stream_base::client,
                                  storing_error(ec));
  if (!ec)
    co_return outcome<void>();
  const auto verified = SSL_get_verify_result(session);
  if (!how.skip_verify && verified != X509_V_OK)
    co_return s.failed(failure::kind::certificate,
                       X509_verify_cert_error_string(verified));
  co_return s.failed(failure::kind::tls, ec);
}

awaitable<outcome<void>> connection::accept_tls(int socket,
                                                const trust_store& with) {
  auto& s = *state_;
  error_code ec;
  s.socket.assign(tcp::v6(), socket, ec);
  if (ec) {
    ::close(socket);
    co_return s.failed(failure::kind::no_resources, ec);
  }
  if (s.ended)
    co_return s.failed(failure::kind::cancelled, std::string());
  s.is_connected = true;
  s.socket.set_option(tcp::no_delay(true), ec);
  s.tls.emplace(s.socket, with.context());
  co_await s.tls->async_handshake(asio::ssl::stream_base::server,
                                  storing_error(ec));
  if (ec)
    co_return s.failed(failure::kind::tls, ec);
  co_return outcome<void>();
}

const X509* connection::peer_certificate() const {
  return state_->tls ? SSL_get0_peer_certificate(state_->tls->native_handle())
                     : nullptr;
}

awaitable<outcome<void>> connection::write(std::string_view bytes) {
  auto& s = *state_;
  while (!bytes.empty()) {
    error_code ec;
    const asio::const_buffer unsent(bytes.data(), bytes.size());
    std::size_t sent = 0;
    if (s.tls)
      sent = co_await s.tls->async_write_some(unsent, storing_error(ec));
    else
      sent = co_await s.socket.async_write_some(unsent, storing_error(ec));
    if (ec)
      co_return s.failed(failure::kind::closed, ec);
    bytes.remove_prefix(sent);
  }
  co_return outcome<void>();
}

awaitable<outcome<std::size_t>> connection::read(std::string& into) {
  auto& s = *state_;
  const auto before = into.size();
  into.resize(before + read_bytes);
  const asio::mutable_buffer space(into.data() + before, read_bytes);
  error_code ec;
  std::size_t received = 0;
  if (s.tls)
    received = co_await s.tls->async_read_some(space, storing_error(ec));
  else
    received = co_await s.socket.async_read_some(space, storing_error(ec));
  into.resize(before + received);
  if (s.ended || (ec && ec != asio::error::eof))
    co_return s.failed(failure::kind::closed, ec);
  co_return received;
}

} // namespace muster::outbound
