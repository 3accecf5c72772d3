#include "protocols/transport/net/byte_stream.hpp"

#include <cerrno>

#include <sys/socket.h>

#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509v3.h>

#include "protocols/transport/net/tls_context.hpp"

namespace muster::net {

namespace {

/// Interprets `errno` after `recv` or a similar call returned -1.
io_step refused(io_step blocked) {
  return errno == EAGAIN || errno == EWOULDBLOCK || errno == EINTR
             ? blocked
             : io_step::broken;
}

} // namespace

void byte_stream::deleter::operator()(SSL* what) const {
  SSL_free(what);
}

byte_stream::byte_stream(tcp_socket socket) : socket_(std::move(socket)) {}
byte_stream::~byte_stream() = default;
byte_stream::byte_stream(byte_stream&&) noexcept = default;

bool byte_stream::begin_tls(const tls_context& with) {
  ssl_.reset(SSL_new(with.current().get()));
  if (!ssl_ || SSL_set_fd(ssl_.get(), socket_.native_handle()) != 1) {
    ssl_.reset();
    return false;
  }
  SSL_set_accept_state(ssl_.get());
  return true;
}

io_step byte_stream::classify_tls_result(int returned) const {
  if (returned > 0)
    return io_step::done;
  switch (SSL_get_error(ssl_.get(), returned)) {
  case SSL_ERROR_WANT_READ:
    return io_step::wants_read;
  case SSL_ERROR_WANT_WRITE:
    return io_step::wants_write;
  case SSL_ERROR_ZERO_RETURN:
    return io_step::ended;
  default:
    return io_step::broken;
  }
}

io_step byte_stream::continue_handshake() {
  ERR_clear_error();
  return classify_tls_result(SSL_do_handshake(ssl_.get()));
}

std::string_view byte_stream::protocol() const {
  const unsigned char* name = nullptr;
  unsigned size = 0;
  if (ssl_)
    SSL_get0_alpn_selected(ssl_.get(), &name, &size);
  return {reinterpret_cast<const char*>(name), size};
}

std::shared_ptr<const std::vector<std::string>>
byte_stream::certified_names() const {
  const auto* certificate =
      ssl_ ? SSL_get0_peer_certificate(ssl_.get()) : nullptr;
  if (certificate == nullptr || SSL_get_verify_result(ssl_.get()) != X509_V_OK)
    return nullptr;
  const std::unique_ptr<GENERAL_NAMES, decltype(&GENERAL_NAMES_free)> names(
      static_cast<GENERAL_NAMES*>(X509_get_ext_d2i(
          certificate, NID_subject_alt_name, nullptr, nullptr)),
      &GENERAL_NAMES_free);
  auto out = std::make_shared<std::vector<std::string>>();
  for (int at = 0; at < sk_GENERAL_NAME_num(names.get()); ++at) {
    int type = 0;
    const auto* text = static_cast<const ASN1_STRING*>(
        GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names.get(), at), &type));
    if (type == GEN_DNS)
      out->emplace_back(
          reinterpret_cast<const char*>(ASN1_STRING_get0_data(text)),
          static_cast<std::size_t>(ASN1_STRING_length(text)));
  }
  return out;
}

void byte_stream::reset_on_close() {
  // Asio's destructor would undo this option if it were set through Asio.
  const ::linger reset{1, 0};
  ::setsockopt(socket_.native_handle(), SOL_SOCKET, SO_LINGER, &reset,
               sizeof reset);
}

std::size_t byte_stream::unread_bytes() {
  boost::system::error_code ignored;
  return socket_.available(ignored);
}

io_result byte_stream::read(char* into, std::size_t size) {
  if (ssl_) {
    std::size_t got = 0;
    ERR_clear_error();
    const auto step =
        classify_tls_result(SSL_read_ex(ssl_.get(), into, size, &got));
    return {step, got};
  }
  const auto n = ::recv(socket_.native_handle(), into, size, MSG_DONTWAIT);
  if (n > 0)
    return {io_step::done, static_cast<std::size_t>(n)};
  return {n == 0 ? io_step::ended : refused(io_step::wants_read), 0};
}

io_result byte_stream::write(std::span<const iovec> parts) {
  if (ssl_)
    return write_tls(parts);
  msghdr message{};
  message.msg_iov = const_cast<iovec*>(parts.data());
  message.msg_iovlen = parts.size();
  for (;;) {
    const auto n = ::sendmsg(socket_.native_handle(), &message,
                             MSG_NOSIGNAL | MSG_DONTWAIT);
    if (n >= 0)
      return {io_step::done, static_cast<std::size_t>(n)};
    if (errno != EINTR)
      return {refused(io_step::wants_write), 0};
  }
}

io_result byte_stream::write_tls(std::span<const iovec> parts) {
  std::size_t all = 0;
  for (const auto& part : parts) {
    const auto* at = static_cast<const char*>(part.iov_base);
    for (auto left = part.iov_len; left > 0;) {
      std::size_t put = 0;
      ERR_clear_error();
      const auto step =
          classify_tls_result(SSL_write_ex(ssl_.get(), at, left, &put));
      if (step != io_step::done)
        return {all > 0 ? io_step::done : step, all};
      at += put;
      left -= put;
      all += put;
    }
  }
  return {io_step::done, all};
}

io_step byte_stream::peek() {
  char byte = 0;
  if (ssl_) {
    std::size_t got = 0;
    ERR_clear_error();
    return classify_tls_result(SSL_peek_ex(ssl_.get(), &byte, 1, &got));
  }
  const auto n =
      ::recv(socket_.native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT);
  if (n > 0)
    return io_step::done;
  return n == 0 ? io_step::ended : refused(io_step::wants_read);
}

bool byte_stream::has_pending() const {
  return ssl_ && SSL_has_pending(ssl_.get()) == 1;
}

void byte_stream::end() {
  if (ssl_ && SSL_is_init_finished(ssl_.get()) == 1) {
    ERR_clear_error();
    SSL_shutdown(ssl_.get());
  }
  boost::system::error_code ignored;
  socket_.shutdown(tcp_socket::shutdown_send, ignored);
}

} // namespace muster::net
