#pragma once

#include <cstdint>
#include <expected>
#include <string>

#include "actors/core/base/result.hpp"

namespace muster::outbound {

/// Why an outbound call failed, in enough detail for a caller that has error
/// texts of its own. It never contains anything that was sent. Value type.
struct failure {
  enum class kind : std::uint8_t {
    invalid_request,   ///< nothing was sent
    lookup,            ///< the name has no address
    forbidden_address, ///< the address filter refused every address
    connect,
    no_resources, ///< this process is out of sockets, ports or memory
    proxy,        ///< the proxy is unusable or refused the tunnel
    tls,
    certificate, ///< `detail` is OpenSSL's reason
    closed,      ///< the connection ended early or broke
    malformed,
    too_large,
    redirect, ///< too many redirects, or an invalid or unsafe Location
    timeout,
    cancelled,
  };

  kind what = kind::closed;
  std::string detail;
  int system_error = 0; ///< errno, if there is one
  /// `ip:port` of the address that failed; `host:port` before the lookup ended.
  std::string address = {};
  bool was_connected = false; ///< the TCP connection had been established
  /// The server closed the TCP connection without ending TLS first.
  bool lacks_close_notify = false;
};

template <class T>
using outcome = std::expected<T, failure>;

} // namespace muster::outbound
