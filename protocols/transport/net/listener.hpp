#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/core/base/result.hpp"
#include "protocols/base/async/io_pool.hpp"
#include "protocols/transport/net/admission.hpp"
#include "protocols/transport/net/sockets.hpp"
#include "protocols/transport/net/unix_socket.hpp"

namespace muster::net {

/// Callbacks run on the thread `thread`, whose io_context owns the socket.
struct listener_events {
  std::function<void(std::size_t thread, tcp_socket socket,
                     admission::place place)>
      welcome;
  /// Called if there are too many connections. The socket is then closed.
  std::function<void(tcp_socket& socket)> refuse;
};

/// The accept loop that all ports use, with a socket on each thread of the pool
/// (SO_REUSEPORT). It recovers from a shortage of descriptors or memory.
///
/// `pool` must outlive it. Call `open`, `start` and `close` from one thread.
class listener {
public:
  /// Binds the port. Fails with `failed_precondition` if the address is in use
  /// or invalid. An IPv4 address accepts only IPv4; "::" accepts IPv4 and IPv6.
  static result<std::unique_ptr<listener>>
  open(common::io_pool& pool, const std::string& address, std::uint16_t port,
       std::shared_ptr<admission> connection_slots);
  /// The same for a Unix socket. Its connections are passed on as `tcp_socket`,
  /// without endpoints or TCP options, and with the address `unix_peer`.
  static result<std::unique_ptr<listener>>
  open_unix(common::io_pool& pool, const std::string& path, mode_t mode,
            const std::shared_ptr<admission>& connection_slots);
  ~listener();
  listener(const listener&) = delete;

  std::uint16_t port() const noexcept { return port_; }
  void start(listener_events events);
  /// Stops accepting; an accept in progress may still be delivered. Idempotent.
  void close();

private:
  class accept_loop;

  explicit listener(std::vector<std::shared_ptr<accept_loop>> accept_loops,
                    std::uint16_t port);

  std::vector<std::shared_ptr<accept_loop>> accept_loops_;
  std::uint16_t port_;
  std::unique_ptr<unix_socket> file_; ///< null for TCP
};

} // namespace muster::net
