#include "protocols/apis/federation/link/channel.hpp"

#include <chrono>
#include <utility>

#include <boost/asio/ssl/context.hpp>
#include <unistd.h>

#include "actors/support/tls/certificates.hpp"
#include "protocols/apis/federation/link/frames.hpp"

namespace muster::federation {

namespace {
namespace framing {

constexpr std::size_t stranger_bytes_max = std::size_t{16} << 10U;
constexpr std::size_t message_bytes_max = 2 * entry_bytes_max;
constexpr std::size_t piece_bytes = std::size_t{64} << 10U;
constexpr milliseconds connect_time{3'000};
constexpr milliseconds stranger_time{10'000};
/// A follower stops reading while it stores what it has received.
constexpr milliseconds write_time{120'000};
constexpr milliseconds no_deadline = std::chrono::hours{24};

std::unexpected<error> broken(const outbound::failure& why) {
  return fail(errc::unavailable, why.address + ": " + why.detail);
}

/// Each thread keeps the last one, because parsing a key is slow.
result<outbound::trust_store_ptr> context_of(const wire::Site& own) {
  namespace ssl = boost::asio::ssl;
  thread_local std::pair<std::string, outbound::trust_store_ptr> kept;
  if (kept.second && kept.first == own.certificate())
    return kept.second;
  const auto identity = tls::identity_from_pem(own.certificate(), own.key());
  MUSTER_TRY(identity);
  auto context = std::make_shared<ssl::context>(ssl::context::tls);
  auto* native = context->native_handle();
  if (SSL_CTX_set_min_proto_version(native, TLS1_3_VERSION) != 1
      || SSL_CTX_set_num_tickets(native, 0) != 1
      || SSL_CTX_use_certificate(native, identity->certificate.get()) != 1
      || SSL_CTX_use_PrivateKey(native, identity->key.get()) != 1)
    return fail(errc::internal, "OpenSSL rejects the cluster's certificate");
  // The handshake proves that the peer has the key. The caller compares the
  // certificate afterwards.
  SSL_CTX_set_verify(native, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT,
                     [](int, X509_STORE_CTX*) { return 1; });
  kept = {own.certificate(),
          std::make_shared<const outbound::trust_store>(std::move(context))};
  return kept.second;
}

} // namespace framing
} // namespace

channel::channel(const boost::asio::any_io_executor& executor,
                 const std::stop_token& stop)
    : link_(executor, framing::stranger_time, stop) {}

void channel::allow(milliseconds time) {
  if (is_trusted_)
    link_.expires_after(time);
}

result<void> channel::note_peer() {
  const auto* shown = link_.peer_certificate();
  if (shown == nullptr)
    return fail(errc::unauthenticated, "the other side has no certificate");
  auto text = tls::to_pem(*shown);
  MUSTER_TRY(text);
  peer_ = std::move(*text);
  return {};
}

async<void> channel::connect(const std::string& address, const wire::Site& own,
                             const std::string& certificate) {
  const auto where = parse_host_port(address);
  const auto context = framing::context_of(own);
  if (!where || !context)
    co_return context ? fail(errc::invalid_argument, "an address is malformed")
                      : std::unexpected(context.error());
  const outbound::address_options any;
  const outbound::tls_options how{.trusted = *context, .skip_verify = true};
  link_.expires_after(framing::connect_time);
  const auto ips = co_await link_.resolve(where->host, where->port, any);
  if (!ips)
    co_return framing::broken(ips.error());
  const auto began = system_clock().steady();
  auto done = co_await link_.connect(*ips, where->port);
  round_trip_ = system_clock().steady() - began;
  link_.expires_after(silence_max);
  if (done)
    done = co_await link_.start_tls(where->host, how);
  if (!done)
    co_return framing::broken(done.error());
  if (!note_peer() || peer_ != certificate)
    co_return fail(errc::unavailable,
                   address + " has the certificate of another cluster");
  trust();
  co_return result<void>{};
}

async<void> channel::accept(int socket, const wire::Site& own) {
  const auto context = framing::context_of(own);
  if (!context) {
    ::close(socket);
    co_return std::unexpected(context.error());
  }
  const auto done = co_await link_.accept_tls(socket, **context);
  if (!done)
    co_return framing::broken(done.error());
  co_return note_peer();
}

async<void> channel::send(const google::protobuf::MessageLite& message) {
  const auto frame = to_frame(message);
  for (std::size_t at = 0; at < frame.size(); at += framing::piece_bytes) {
    allow(framing::write_time);
    const auto piece = std::string_view(frame).substr(at, framing::piece_bytes);
    if (const auto done = co_await link_.write(piece); !done)
      co_return framing::broken(done.error());
  }
  allow(framing::no_deadline);
  co_return result<void>{};
}

async<void> channel::receive(google::protobuf::MessageLite& into,
                             milliseconds silence) {
  using namespace framing;
  for (;;) {
    const auto is_taken = take_frame(
        input_, is_trusted_ ? message_bytes_max : stranger_bytes_max, into);
    MUSTER_CO_TRY(is_taken);
    if (*is_taken)
      break;
    allow(silence);
    const auto size = co_await link_.read(input_);
    if (!size || *size == 0)
      co_return broken(
          size ? link_.failed({}, "the connection was closed").error()
               : size.error());
  }
  allow(no_deadline);
  co_return result<void>{};
}

result<wire::Site> make_site(const std::string& name, wall_time now) {
  // The other side ignores the dates, because it compares the certificate.
  const auto until = now + std::chrono::days{36'500};
  const auto made = tls::issue({name}, {now, until}, nullptr);
  MUSTER_TRY(made);
  const auto certificate = tls::to_pem(*made->certificate);
  const auto key = tls::to_pem(*made->key);
  if (!certificate || !key)
    return std::unexpected(certificate ? key.error() : certificate.error());
  wire::Site out;
  out.set_name(name);
  out.set_certificate(*certificate);
  out.set_key(*key);
  return out;
}

} // namespace muster::federation
