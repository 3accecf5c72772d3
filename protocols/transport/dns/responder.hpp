#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/transport/dns/message.hpp"
#include "protocols/transport/dns/zone.hpp"

namespace muster::dns {

enum class transport : std::uint8_t { datagram, stream };

/// A server's zones. The first one that covers a name is used.
using zone_list = std::vector<std::shared_ptr<const zone>>;

/// A query that needs an upstream server.
struct upstream_query {
  std::unique_ptr<request> from;
  transport by = transport::datagram;
  /// The partial reply, with the names to resolve. If it is unset, the whole
  /// query is forwarded.
  std::optional<reply> begun = {};
};

/// The outcome of processing a message.
struct response {
  /// Empty if nothing is sent now. Valid until the responder's next call.
  std::string_view bytes = {};
  outcome code = outcome::done;
  std::string_view product = "none"; ///< the owner of the queried name
  std::unique_ptr<upstream_query> open = {};
};

/// Turns a request into a response without blocking. Not thread-safe.
class responder {
public:
  /// `recursion` says whether upstream servers exist. `seed` determines the
  /// order of answers.
  responder(zone_list zones, bool recursion, std::uint64_t seed)
      : zones_(std::move(zones)), writer_(recursion), recursion_(recursion),
        order_(seed) {}

  /// `now` is in Unix seconds. `closed` means that the node serves no clients.
  response respond(std::string_view message, transport by, std::uint32_t now,
                   bool closed = false,
                   const std::optional<ip_address>& sender = {});
  /// Completes an open question with the upstream records, if there are any.
  std::string_view finish(upstream_query from, std::vector<record> found);
  std::string_view fail(const upstream_query& from) {
    return writer_.write(*from.from, outcome::failed);
  }

private:
  response decide(std::unique_ptr<request> req, transport by, std::uint32_t now,
                  const std::optional<ip_address>& sender);
  std::string_view write(const request& to, transport by, reply response);

  const zone_list zones_;
  reply_writer writer_;
  const bool recursion_;
  random_engine order_;
};

} // namespace muster::dns
