#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string_view>

#include <boost/asio/awaitable.hpp>

#include "protocols/base/limits/overload.hpp"
#include "protocols/transport/net/byte_stream.hpp"
#include "protocols/transport/net/tls_context.hpp"

namespace muster::net {

/// A listener's TLS configuration.
struct tls_policy {
  /// Null if the listener does not accept TLS.
  std::shared_ptr<const tls_context> context;
  /// Whether plain text is still accepted when there is a certificate.
  bool plain_too = true;
};

enum class greeted : std::uint8_t {
  open,       ///< the stream can be read and written
  over,       ///< it ended, was cancelled, or the handshake failed
  not_secure, ///< the client uses plain text, which is not allowed
};

/// Is told how long a handshake has waited for its turn.
using handshake_turn = std::function<void(const common::turn_delay&)>;

/// Detects TLS from a connection's first byte and performs the handshake, on a
/// busy loop in a turn of the client's `address`. The caller enforces a timeout
/// by cancelling or closing the socket. `on_turn` is called before the
/// handshake begins. A cancellation before that can be missed.
asio::awaitable<greeted> greet(byte_stream& with, std::string_view address,
                               const tls_policy& port_tls,
                               const handshake_turn& on_turn);

} // namespace muster::net
