#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <sys/uio.h>

#include <openssl/types.h>

#include "protocols/transport/net/sockets.hpp"

namespace muster::net {

class tls_context;

/// The outcome of an I/O step, or what the socket must be ready for to retry.
enum class io_step : std::uint8_t {
  done,
  wants_read,
  wants_write,
  ended,  ///< the client has stopped sending
  broken, ///< the connection has failed
};

struct io_result {
  io_step step = io_step::done;
  std::size_t bytes = 0;
};

/// One client connection, with the same interface for plain text and TLS. No
/// call blocks. After `wants_read` or `wants_write`, the owner waits on
/// `socket()`, which it also uses to cancel and close.
///
/// Use it on one thread at a time. The process must ignore SIGPIPE, which
/// OpenSSL can cause.
class byte_stream {
public:
  explicit byte_stream(tcp_socket socket);
  ~byte_stream();
  byte_stream(byte_stream&&) noexcept;
  byte_stream& operator=(byte_stream&&) = delete;

  tcp_socket& socket() noexcept { return socket_; }

  /// Switches to TLS, before any read or write. Returns false if out of memory.
  bool begin_tls(const tls_context& with);
  bool is_tls() const noexcept { return ssl_ != nullptr; }
  /// Continues the handshake. It must return `done` before the calls below.
  io_step continue_handshake();
  /// Returns the protocol negotiated by ALPN, or "".
  std::string_view protocol() const;
  /// Returns the DNS names in the client's verified certificate, or null if it
  /// has presented none.
  std::shared_ptr<const std::vector<std::string>> certified_names() const;

  io_result read(char* into, std::size_t size);
  /// Writes as much as possible now. After `wants_write`, the next call must
  /// start with the same bytes, although they can have moved in memory.
  io_result write(std::span<const iovec> parts);
  /// Checks for a byte or the end of the stream, without consuming anything.
  io_step peek();
  /// Whether buffered data can be read even if the socket has none.
  bool has_pending() const;
  /// Returns how much the kernel has received, including the overhead of TLS.
  std::size_t unread_bytes();
  /// Shuts down the sending side. Reading is still possible.
  void end();
  /// Makes closing the socket send a reset and discard what is still unsent.
  void reset_on_close();

private:
  struct deleter {
    void operator()(SSL* what) const;
  };
  io_step classify_tls_result(int returned) const;
  io_result write_tls(std::span<const iovec> parts);

  tcp_socket socket_;
  std::unique_ptr<SSL, deleter> ssl_;
};

} // namespace muster::net
