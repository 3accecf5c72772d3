#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <boost/asio/awaitable.hpp>
#include <boost/asio/ip/address.hpp>

#include "actors/core/base/clock.hpp"
#include "protocols/common/limits/limits.hpp"
#include "protocols/dns/message.hpp"
#include "protocols/dns/responder.hpp"

namespace muster::dns {

/// Another server.
struct resolver {
  boost::asio::ip::address address;
  std::uint16_t port = 53;
};

/// Asks other servers what no zone of this one covers: one after the other,
/// until one answers. Any thread.
class upstream {
public:
  struct settings {
    std::vector<resolver> servers = {};
    milliseconds timeout{2'000};  ///< of each
    std::size_t open_max = 1'000; ///< questions on their way at a time
    /// Numbers that nobody can guess; any thread. Set if there are servers.
    std::function<std::uint16_t()> draw = {};
  };
  explicit upstream(settings s)
      : settings_(std::move(s)), open_(settings_.open_max) {}

  bool is_there() const noexcept { return !settings_.servers.empty(); }

  /// The answer to a client's message as another server gave it, with the
  /// client's number; empty if there is none.
  boost::asio::awaitable<std::string> forward(std::string message,
                                              transport by);
  /// Records for a host, to be given for `ttl`; none if nobody knows.
  boost::asio::awaitable<std::vector<record>>
  look_up(name host, record_type type, record::time_to_live ttl);
  /// Adds the IPv4 addresses of `external_targets` to the additional section,
  /// as far as a few queries get. `to` must outlive the coroutine.
  boost::asio::awaitable<void> resolve_targets(reply& to);

private:
  const settings settings_;
  common::permits open_;
};

} // namespace muster::dns
