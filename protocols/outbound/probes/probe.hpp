#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <utility> // Asio's awaitable.hpp needs it
#include <variant>

#include <boost/asio/awaitable.hpp>

#include "actors/core/base/clock.hpp"
#include "protocols/outbound/failure.hpp"
#include "protocols/outbound/message.hpp"
#include "protocols/outbound/options.hpp"

/// Health check probes. Requests and reports are value types.
namespace muster::outbound::probes {

/// Succeeds once the connection is established.
struct tcp {};

/// Sends one datagram. Silence is a success, because only a refusal shows that
/// nothing listens.
struct udp {
  std::string payload;
};

/// Reports the status, the reason phrase and the start of the body. Once the
/// head has arrived, an error in the body is ignored.
struct http {
  std::string method = "GET";
  std::string path = "/";
  std::string query = {};
  std::string credentials = {}; ///< `user:password`
  header_list headers = {};
  std::string body = {};
  bool follow_redirects = false;
  std::size_t body_bytes_max = 0;
};

/// Calls grpc.health.v1.Health/Check. Reports the gRPC status, its message as
/// the reason, and the name of the serving status as the body. The body is
/// empty if the response is invalid.
struct grpc {
  std::string authority;
  std::string service = {};
  header_list headers = {}; ///< with lowercase names
};

/// Succeeds once an HTTP/2 PING is acknowledged.
struct h2_ping {};

/// Logs in without TLS, and runs the statement unless it is empty. Reports
/// MySQL's error number as the status, and the second column of the last row
/// (the value, for SHOW VARIABLES) as the body. Reads at most 100 rows.
struct mysql {
  std::string user;
  std::string password;
  std::string statement;
};

struct report {
  /// Set if the exchange did not complete. An HTTP probe may still have the
  /// status of a response whose head was incomplete, or of a redirect.
  std::optional<failure> error = {};
  unsigned status = 0;
  std::string reason = {};
  std::string body = {};
};

struct request {
  std::string host;
  std::uint16_t port = 0;
  std::variant<tcp, udp, http, grpc, h2_ping, mysql> protocol = {};
  /// From the name lookup to the end of the exchange.
  milliseconds timeout{10'000};
  bool uses_tls = false; ///< ignored for UDP and MySQL
  tls_options tls = {};
  address_options addresses = {};
  /// If null, the address that accepts first is probed. Otherwise up to four
  /// addresses are probed in turn until this accepts a report; the lookup and
  /// each address then have the whole timeout, and a lookup that uses it up
  /// fails with `lookup` and ETIMEDOUT. Not for use with redirects.
  std::function<bool(const report&)> is_healthy = {};
};

/// Runs on the caller's executor, which must have a single thread. `stop` may
/// be triggered by any thread, and ends the probe with `cancelled`.
boost::asio::awaitable<report> run(request request, std::stop_token stop);

/// Whether the failure lies with this machine, which has run out of sockets or
/// ports or lacks the address family.
bool is_local_problem(const failure& why);

} // namespace muster::outbound::probes
