#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "actors/core/base/clock.hpp"
#include "actors/core/base/http_url.hpp"
#include "protocols/outbound/options.hpp"
#include "protocols/outbound/proxy.hpp"

namespace muster::breakers {
class breaker;
} // namespace muster::breakers

/// The requests and responses of the HTTP client. Value types, without Asio.
namespace muster::outbound {

using header_list = std::vector<std::pair<std::string, std::string>>;

/// The first value of a header, whatever the case of its name; null if absent.
const std::string* find_header(const header_list& headers,
                               std::string_view name);

struct request {
  http_url url; ///< its credentials are sent as Basic authentication
  std::string method = "GET";
  /// These replace the default Host, User-Agent and Authorization. Headers that
  /// control framing, such as Content-Length and Connection, are ignored.
  header_list headers = {};
  std::string body = {};
  /// Set it whenever an API caller chose the URL. It is sent as the value of
  /// `outbound_header`, so that Muster's own listeners refuse the request.
  std::string marker = {};

  /// Replaces the headers of that name, whatever their case.
  void set_header(std::string name, std::string value);
};

enum class redirect_policy : std::uint8_t {
  never,
  /// Follows every redirect that Go's client follows.
  any,
  /// Like `any`, for requests that carry or fetch secrets, keys or data. It
  /// fails instead of going from HTTPS to HTTP, or from loopback to HTTP on the
  /// network. It returns a redirect that would turn the request into a GET.
  safe,
};

/// What the caller needs of a response's body.
enum class body_use : std::uint8_t {
  /// All of it, with proof that it is complete.
  whole,
  /// All of it, in a format such as JSON whose parser detects truncation. As in
  /// Go, a body without a length may then end without TLS's close_notify.
  self_delimiting,
  /// The status decides, and `fetch` returns a body that fails as empty.
  optional,
  /// The status decides, and the body is not read.
  none,
};

struct call_options {
  /// From the name lookup to the last byte, including all redirects.
  milliseconds timeout{5'000};
  /// Counts the bytes after gzip decoding. It does not apply to `http_stream`.
  std::size_t body_bytes_max = 1U << 20U;
  tls_options tls = {};
  /// Applies to every redirect, and to the target behind a proxy.
  address_options addresses = {};
  /// Must outlive the call. Null: never use a proxy.
  const proxy_rules* proxies = &proxy_rules::from_environment();
  redirect_policy redirects = redirect_policy::never;
  /// For a request without `addresses.allows`, this filters the addresses of
  /// other hosts that a redirect names. Null: no other host is allowed.
  std::function<bool(const std::string& ip)> redirect_allows = {};
  body_use body = body_use::whole;
  std::stop_token stop = {};
  /// Guards `fetch`, and records whether the server was reached. Null: none.
  std::shared_ptr<breakers::breaker> breaker = {};
};

struct response {
  unsigned status = 0;
  std::string reason = {};
  header_list headers = {};
  std::string body = {};

  /// Empty if absent.
  std::string header(std::string_view name) const {
    const auto* value = find_header(headers, name);
    return value != nullptr ? *value : std::string();
  }
};

} // namespace muster::outbound
