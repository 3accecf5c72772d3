#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/dns/message.hpp"
#include "protocols/dns/zone.hpp"

namespace muster::dns {

enum class transport : std::uint8_t { datagram, stream };

/// The zones of a server, the first that covers a name counts.
using zone_list = std::vector<std::shared_ptr<const zone>>;

/// A question that this server cannot answer alone.
struct open_question {
  std::unique_ptr<request> from;
  transport by = transport::datagram;
  /// What is known already, with the names to resolve; none: all is asked of
  /// others.
  std::optional<reply> begun = {};
};

/// What became of a message.
struct response {
  /// Nothing is sent, or not yet. Valid until the responder's next call.
  std::string_view bytes = {};
  outcome code = outcome::done;
  std::string_view product = "none"; ///< whose name was asked for
  std::unique_ptr<open_question> open = {};
};

/// From a message to its answer. Waits for nothing. One thread.
class responder {
public:
  /// `recursion`: there are others to ask. `seed` sets the order of answers.
  responder(zone_list zones, bool recursion, std::uint64_t seed)
      : zones_(std::move(zones)), writer_(recursion), recursion_(recursion),
        order_(seed) {}

  /// `now`: Unix time in seconds. `closed`: the node answers nobody.
  response respond(std::string_view message, transport by, std::uint32_t now,
                   bool closed = false,
                   const std::optional<ip_address>& sender = {});
  /// The end of an open question: the answers that others gave, if any.
  std::string_view finish(open_question from, std::vector<record> found);
  std::string_view fail(const open_question& from) {
    return writer_.write(*from.from, outcome::failed);
  }

private:
  response decide(std::unique_ptr<request> asked, transport by,
                  std::uint32_t now, const std::optional<ip_address>& sender);
  std::string_view write(const request& to, transport by, reply what);

  const zone_list zones_;
  answer_writer writer_;
  const bool recursion_;
  chance order_;
};

} // namespace muster::dns
