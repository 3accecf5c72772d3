#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/address.hpp>

#include "actors/core/base/clock.hpp"
#include "protocols/base/limits/limits.hpp"
#include "protocols/transport/dns/message.hpp"
#include "protocols/transport/dns/responder.hpp"

namespace muster::dns {

/// An upstream DNS server.
struct resolver {
  boost::asio::ip::address address;
  std::uint16_t port = 53;
};

/// Forwards queries that no local zone covers, trying the servers in order
/// until one answers. It can be used on any thread.
class upstream {
public:
  struct settings {
    std::vector<resolver> servers = {};
    milliseconds timeout{2'000};  ///< per server
    std::size_t open_max = 1'000; ///< concurrent queries
    /// Generates unpredictable query IDs, on any thread. Required if there are
    /// servers.
    std::function<std::uint16_t()> draw = {};
  };
  explicit upstream(settings s)
      : settings_(std::move(s)), open_(settings_.open_max) {}

  bool has_servers() const noexcept { return !settings_.servers.empty(); }

  /// Returns the upstream response to a client's message, with the client's ID,
  /// or "" if there is none.
  boost::asio::awaitable<std::string> forward(std::string message,
                                              transport by);
  /// Returns a host's records with the TTL `ttl`; none if the host is unknown.
  boost::asio::awaitable<std::vector<record>>
  look_up(name host, record_type type, record::time_to_live ttl);
  /// Adds the IPv4 addresses of `external_targets` to the additional section,
  /// using a limited number of queries. `to` must outlive the coroutine.
  boost::asio::awaitable<void> resolve_targets(reply& to);

private:
  const settings settings_;
  common::permits open_;
};

} // namespace muster::dns
