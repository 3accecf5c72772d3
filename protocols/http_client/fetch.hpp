#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/result.hpp"
#include "protocols/http_client/trust_store.hpp"

namespace muster::http_client {

/// What is asked of whom. Texts are sent as they are: the caller has checked
/// them.
struct request {
  std::string host; ///< a name or an IP address, without brackets
  std::uint16_t port = 80;
  std::string method{"GET"};
  std::string target{"/"}; ///< path and query, percent-encoded
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string body = {};
  /// With TLS, and only if the server has a certificate of one of these CAs
  /// that names `host`. Null: without TLS.
  trust_store_ptr trusted = {};
};

struct bounds {
  milliseconds at_most{
      5'000}; ///< from the look-up of the name to the last byte
  std::size_t body_bytes_max = 1U << 20;
  /// Asked for each address of the host, and only those that it lets pass are
  /// connected to; `permission_denied` if none does. Null: all.
  std::function<bool(const std::string& ip)> may_connect = {};
};

struct answer {
  unsigned status = 0;
  std::string body;
  std::string retry_after = {}; ///< that header
};

/// Sends a request and waits for the answer, whatever its status: redirects are
/// not followed. Blocks, until `stop` at most; any thread. `deadline_exceeded`;
/// `unavailable` if the server cannot be reached, is not who it has to be, or
/// breaks off; `cancelled` by `stop`; `data_loss` if what comes is no HTTP or
/// too long. The texts begin with host and port, and hold nothing of what was
/// sent.
result<answer> fetch(const request& what, const bounds& within,
                     const std::stop_token& stop = {});

} // namespace muster::http_client
